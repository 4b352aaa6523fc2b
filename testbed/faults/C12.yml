---
id: C12
title: A stopped agent and an unused interface without a carrier
hosts: {A: compute}
expect: {outcome: faults, causes: [agent.process.midolman@A], never: [underlay.link.carrier, overlay.host.alive]}
simulator:
  - {fault: S25, with: {A: A}}
  - {host: A, add_link: eth3}
lab:
  hosts: {A: compute2}
  parts: [S25]
  inject:
    - {on: compute2, run: ip link add eth9 type veth peer name eth9-peer; ip link set eth9 up}
  undo:
    - {on: compute2, run: ip link del eth9}
  evidence:
    - on: compute2
      item: underlay.ip_link
      broken: '^\d+: eth9@\S+ <[^>]*\bNO-CARRIER\b'
