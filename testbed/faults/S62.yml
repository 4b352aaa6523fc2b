---
id: S62
title: The reverse path filter of a compute host drops traffic
hosts: {A: compute}
expect: {outcome: faults, causes: [underlay.route.rp_filter@A], cards: 1}
simulator:
  - {host: A, set: machine.reverse_path_drops, to: 900}
lab:
  hosts: {A: compute1}
  # The router delivers through the management network, and the host answers through the underlay.
  inject:
    - {on: spine1, run: ip route add 172.16.1.41 via 10.99.0.41}
    - {on: compute1, run: echo 1 >/proc/sys/net/ipv4/conf/all/rp_filter}
  undo:
    - {on: compute1, run: echo 0 >/proc/sys/net/ipv4/conf/all/rp_filter}
    - {on: spine1, run: ip route del 172.16.1.41}
  evidence:
    - on: compute1
      run: ping -n -q -c 2 -W 1 172.16.2.1
      healthy: ' 0% packet loss'
      broken: ' 100% packet loss'
  proof_shows: 'Filter +(\d+) [\s\S]*Filter +(?!\1 )\d'
