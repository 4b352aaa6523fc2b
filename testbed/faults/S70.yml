---
id: S70
title: An agent keeps running out of memory
hosts: {A: compute}
expect: {outcome: faults, causes: [agent.jvm.memory@A], cards: 1}
simulator:
  - {host: A, set: agent.log, to: [[205, ERROR, Midolman, "Unhandled exception\njava.lang.OutOfMemoryError: Java heap space"]]}
  - {host: A, set: agent.restarts, to: [[2500, 137], [1900, 137], [1300, 137], [700, 137], [200, 137]]}
  - {host: A, set: agent.uptime_s, to: 199}
  - {host: A, set: agent.watchdog, to: true}
