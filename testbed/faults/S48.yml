---
id: S48
title: A gateway does not announce the floating IP network
hosts: {G: gateway}
expect: {outcome: faults, causes: [bgp.routes.advertised@G], never: [topology.fip, bgp.session]}
simulator:
  - {host: G, set: speakers.0.networks, to: []}
lab:
  hosts: {G: gw1}
  inject:
    - on: gw1
      run: >-
        read -r short rest </etc/lab-bgp; vtysh -N $short -c 'configure terminal' -c 'router bgp 64513' -c 'address-family ipv4 unicast'
        -c 'no network 198.51.100.0/24'
  undo:
    - on: gw1
      run: >-
        read -r short rest </etc/lab-bgp; vtysh -N $short -c 'configure terminal' -c 'router bgp 64513' -c 'address-family ipv4 unicast'
        -c 'network 198.51.100.0/24'
  evidence:
    - on: gw1
      item: bgp.routes
      healthy: '^ *\*> 198\.51\.100\.0/24 +0\.0\.0\.0 '
    - on: rtr1
      run: vtysh -c 'show ip bgp 198.51.100.0/24'
      healthy: 'from 203\.0\.113\.31 '
  proof_shows: '"m?bgp[^"]*",\s+\[\]'
