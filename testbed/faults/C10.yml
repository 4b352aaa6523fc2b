---
id: C10
title: The uplink of one of several gateways is switched off
hosts: {A: gateway, B: gateway}
expect: {outcome: faults, causes: [underlay.link.admin_up@A#eth2], never: [bgp.session, bgp.redundancy], cards: 1}
simulator:
  - {fault: S02, with: {A: A}}
lab:
  hosts: {A: gw1}
  parts: [S02]
