---
id: S73
title: Debug logging has filled an agent's disk
hosts: {A: compute}
expect: {outcome: faults, causes: [agent.log.level@A], cards: 1}
simulator:
  - {host: A, set: agent.log_level, to: TRACE}
  - {host: A, set: filesystems./var/log.used_ratio, to: 1.0}
