---
id: S41
title: The API server is stopped
hosts: {P: api}
expect: {outcome: faults, causes: [api.process@P], never: [api.http, api.cli, topology.sync]}
simulator:
  - {host: P, set: api.running, to: false}
lab:
  hosts: {P: api1}
  inject:
    - {on: api1, run: /opt/lab/service api stop}
  undo:
    - {on: api1, run: /opt/lab/service api start}
  evidence:
    - on: api1
      item: agent.processes
      healthy: 'ClusterNode|catalina'
    - on: api1
      item: api.http
      healthy: '^HTTP/1\.\d (200|401)'
  proof_shows: '^stopped$'
