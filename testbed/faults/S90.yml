---
id: S90
title: A compute host sends its packets with a TTL of 1
hosts: {A: compute}
expect: {causes: ["underlay.ping.peer@*"]}
lab:
  hosts: {A: compute2}
  inject:
    - {on: compute2, run: sysctl -w net.ipv4.ip_default_ttl=1}
  undo:
    - {on: compute2, run: sysctl -w net.ipv4.ip_default_ttl=64}
  evidence:
    - {on: compute2, item: underlay.resources, broken: 'ip_default_ttl:1$'}
  proof_shows: ' 100% packet loss'
