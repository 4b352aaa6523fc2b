---
id: S26b
title: An agent runs an older release than the others
hosts: {A: compute}
generation: v5
expect: {outcome: faults, causes: [agent.version.fleet@A]}
simulator:
  - {host: A, set: agent.version, to: 5.0.3}
