---
id: S42
title: The API server has the wrong Keystone password
hosts: {P: api}
expect: {outcome: faults, causes: [api.auth@P], never: [api.http, topology.sync]}
simulator:
  - {host: P, set: api.accepts_login, to: false}
  - {host: P, append: api.log, value: [60, ERROR, KeystoneClient, "Keystone rejected the credentials of the service: 401 Unauthorized"]}
lab: {impossible: the lab has no Keystone}
