---
id: S47
title: The router that a gateway peers with announces nothing
# The other gateway still has routes. In the lab both lose them, which is a fault.
hosts: {G: gateway, H: gateway}
expect: {outcome: healthy, warnings: [bgp.prefixes@G], never: [bgp.routes.default]}
simulator:
  - {host: G, set: speakers.0.peers.0.advertises, to: 0}
lab:
  hosts: {G: gw1, H: gw2}
  expect: {causes: [bgp.prefixes@G#203.0.113.2, bgp.prefixes@H#203.0.113.2], warnings: []}
  inject:
    - on: rtr1
      run: vtysh -c 'configure terminal' -c 'router bgp 64512' -c 'address-family ipv4 unicast' -c 'no network 0.0.0.0/0' -c 'no network 192.0.2.0/24'
  undo:
    - on: rtr1
      run: vtysh -c 'configure terminal' -c 'router bgp 64512' -c 'address-family ipv4 unicast' -c 'network 0.0.0.0/0' -c 'network 192.0.2.0/24'
  evidence:
    - on: gw1
      item: bgp.routes
      healthy: '^ *\*>? +0\.0\.0\.0/0 '
    - on: gw2
      item: bgp.routes
      healthy: '^ *\*>? +0\.0\.0\.0/0 '
  proof_shows: '"prefixes_received": 0'
