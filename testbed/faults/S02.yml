---
id: S02
title: The uplink of a gateway is switched off
hosts: {A: gateway}
expect: {outcome: faults, causes: [underlay.link.admin_up@A#eth2], never: [underlay.link.carrier, bgp.uplink.plugged, bgp.session]}
simulator:
  - {host: A, set: links.uplink.admin_up, to: false}
lab:
  hosts: {A: gw1}
  inject:
    - {on: gw1, run: ip link set eth2 down}
  undo:
    - {on: gw1, run: ip link set eth2 up}
    - {on: gw1, run: "read -r short rest </etc/lab-bgp; vtysh -N $short -c 'clear ip bgp *'"}
  evidence:
    - on: gw1
      item: underlay.ip_link
      healthy: '^\d+: eth2@\S+ <([^>]*,)?UP[,>]'
    - on: gw1
      item: bgp.summary
      healthy: '^203\.0\.113\.2 +(\S+ +){8}\d'
      broken: '^203\.0\.113\.2 +(\S+ +){8}(Idle|Connect|Active)'
  proof_shows: '<BROADCAST,MULTICAST>.* state DOWN'
