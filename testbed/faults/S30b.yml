---
id: S30b
title: An agent logs at debug level
hosts: {A: compute}
expect: {outcome: healthy, warnings: [agent.log.level@A]}
simulator:
  - {host: A, set: agent.log_level, to: DEBUG}
