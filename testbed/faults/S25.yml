---
id: S25
title: The agent of a compute host is stopped
hosts: {A: compute}
expect: {outcome: faults, causes: [agent.process.midolman@A], never: [overlay.host.alive, agent.bindings.port_active, nsdb.zookeeper.session]}
simulator:
  - {host: A, set: agent.running, to: false}
  - {host: A, set: agent.watchdog, to: false}
lab:
  hosts: {A: compute2}
  inject:
    - {on: compute2, run: /opt/lab/service midolman stop}
  undo:
    - {on: compute2, run: /opt/lab/service midolman start}
  evidence:
    - on: compute2
      item: agent.processes
      healthy: 'org\.midonet\.midolman\.Midolman'
    - on: api1
      run: midonet-cli -e 'list host'
      healthy: ' name compute2 alive true '
      broken: ' name compute2 alive false '
  proof_shows: '^stopped$'
