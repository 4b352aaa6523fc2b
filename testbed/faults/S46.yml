---
id: S46
title: The router that a gateway peers with does not answer ARP
hosts: {G: gateway}
expect: {outcome: faults, causes: [bgp.neigh@G], never: [bgp.session, bgp.prefixes], cards: 1}
simulator:
  - {host: G, set: speakers.0.peers.0.answers, to: false}
lab:
  hosts: {G: gw1}
  expect: {causes: [bgp.neigh@G#203.0.113.2, bgp.neigh@gw2#203.0.113.2]}
  inject:
    - {on: fabric, run: ip link set rtr1-eth1 down}
  undo:
    - {on: fabric, run: ip link set rtr1-eth1 up}
    - {on: gw1, run: "read -r short rest </etc/lab-bgp; vtysh -N $short -c 'clear ip bgp *'"}
    - {on: gw2, run: "read -r short rest </etc/lab-bgp; vtysh -N $short -c 'clear ip bgp *'"}
  evidence:
    - on: gw1
      item: bgp.neighbours
      healthy: '^203\.0\.113\.2 .*(REACHABLE|STALE|DELAY|PROBE)'
    - on: gw2
      item: bgp.neighbours
      healthy: '^203\.0\.113\.2 .*(REACHABLE|STALE|DELAY|PROBE)'
    - on: gw1
      item: bgp.summary
      healthy: '^203\.0\.113\.2 +(\S+ +){8}\d'
      broken: '^203\.0\.113\.2 +(\S+ +){8}(Idle|Connect|Active)'
  within_seconds: 180
  proof_shows: 'FAILED|INCOMPLETE'
