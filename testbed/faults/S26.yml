---
id: S26
title: The agent on a compute host keeps exiting with status 114
hosts: {A: compute}
expect: {outcome: faults, causes: [agent.process.uptime@A], never: [overlay.host.alive, agent.process.midolman, bgp.session]}
simulator:
  - host: A
    set: agent.restarts
    to: [[3000, 114], [2500, 114], [2000, 114], [1500, 114], [1000, 114], [500, 114], [4, 114]]
  # So lately that it has no session yet.
  - {host: A, set: agent.uptime_s, to: 3}
  - {host: A, set: agent.watchdog, to: true}
lab:
  hosts: {A: compute2}
  # The stand-in has no packet workers that could die; it is made to end as if it had.
  inject:
    - on: compute2
      run: >-
        cp /opt/lab/midolman /opt/lab/midolman.kept; printf '#!/bin/sh\nsleep 4\nexit 114\n' >/opt/lab/failing;
        sed -i '1a import os, sys; os.execv("/bin/sh", ["/usr/bin/java", "/opt/lab/failing", *sys.argv[1:]])' /opt/lab/midolman;
        /opt/lab/service midolman stop; /opt/lab/service midolman start
  undo:
    - on: compute2
      run: >-
        mv /opt/lab/midolman.kept /opt/lab/midolman; rm -f /opt/lab/failing; /opt/lab/service midolman stop; /opt/lab/service midolman start
  evidence:
    - on: compute2
      item: agent.watchdog_log
      broken: '(status 114\n[\s\S]*){6}'
    - on: api1
      run: midonet-cli -e 'list host'
      healthy: ' name compute2 alive true '
      broken: ' name compute2 alive false '
  within_seconds: 120
  proof_shows: '\b114\b'
