---
id: S69
title: An agent is swapped out, and its watchdog keeps killing it
hosts: {A: compute}
expect: {outcome: faults, causes: [underlay.resource.memory@A], cards: 1}
simulator:
  - {host: A, set: machine.available_ratio, to: 0.02}
  - {host: A, set: machine.swapped_kb.agent, to: 1500000}
  - {host: A, set: agent.restarts, to: [[2500, 137], [1900, 137], [1300, 137], [700, 137], [200, 137]]}
  - {host: A, set: agent.uptime_s, to: 199}
  - {host: A, set: agent.watchdog, to: true}
