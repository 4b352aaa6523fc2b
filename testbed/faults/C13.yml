---
id: C13
title: A stopped API server and a missing tap
hosts: {P: api, A: compute}
# NSDB tells that the tap is wanted, even without the API.
expect:
  outcome: faults
  causes: [api.process@P, vm.tap.name@A]
  never: [api.http, topology.router.state, topology.port.admin, overlay.zone.exists, overlay.zone.member]
  cards: 2
simulator:
  - {fault: S41, with: {P: P}}
  - {fault: S52, with: {A: A}}
lab:
  hosts: {P: api1, A: compute1}
  parts: [S41, S52]
