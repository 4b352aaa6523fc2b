---
id: S04b
title: A compute host has a blackhole route to one tunnel peer
hosts: {A: compute}
expect: {causes: [underlay.route.peers@A]}
lab:
  hosts: {A: compute2}
  inject:
    - {on: compute2, run: ip route add blackhole 172.16.2.44/32}
  undo:
    - {on: compute2, run: ip route del blackhole 172.16.2.44/32}
  evidence:
    - on: compute2
      run: ping -n -q -c 1 -W 2 172.16.2.44
      healthy: ' 0% packet loss'
      broken: Invalid argument
  proof_shows: '^blackhole 172\.16\.2\.44'
