---
id: S45
title: The interface in the BGP namespace of a gateway is down
hosts: {G: gateway}
expect: {outcome: faults, causes: [bgp.ns.link@G], never: [bgp.neigh, bgp.session]}
simulator:
  - {host: G, set: speakers.0.link_up, to: false}
lab:
  hosts: {G: gw1}
  inject:
    - on: gw1
      run: read -r short namespace rest </etc/lab-bgp; ip -n $namespace link set ${short}_m down
  undo:
    - on: gw1
      run: read -r short namespace rest </etc/lab-bgp; ip -n $namespace link set ${short}_m up; vtysh -N $short -c 'clear ip bgp *'
  evidence:
    - on: gw1
      item: bgp.links
      healthy: '_m@\S+ <([^>]*,)?UP[,>]'
    - on: gw1
      item: bgp.summary
      healthy: '^203\.0\.113\.2 +(\S+ +){8}\d'
      broken: '^203\.0\.113\.2 +(\S+ +){8}(Idle|Connect|Active)'
  proof_shows: '_m@\w+: <BROADCAST,MULTICAST>'
