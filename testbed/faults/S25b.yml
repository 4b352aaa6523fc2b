---
id: S25b
title: An agent's configuration is missing, and the agent has exited
hosts: {A: compute}
expect: {outcome: faults, causes: [agent.config.files@A], never: [agent.process.midolman, overlay.host.alive, agent.process.wdog]}
simulator:
  - {host: A, append: missing_files, value: /etc/midolman/midolman.conf}
  - {host: A, set: agent.running, to: false}
  - {host: A, set: agent.watchdog, to: false}
