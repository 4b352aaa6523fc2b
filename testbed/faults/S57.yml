---
id: S57
title: The network drops tunnel packets from one host to another
hosts: {A: compute, B: compute}
expect: {outcome: faults, causes: [overlay.tunnel.delivery@A], never: [underlay.ping.peer, overlay.tunnel.traffic, underlay.firewall.ports], cards: 1}
simulator:
  - {host: A, drop_tunnels: $B}
lab:
  hosts: {A: compute1, B: compute3}
  tunnels: kernel
  expect: {causes: [overlay.tunnel.delivery@compute1>compute3]}
  inject:
    - {on: spine1, run: iptables -I FORWARD -s 172.16.1.41 -d 172.16.2.43 -p udp --dport 6677 -j DROP}
    # What carries nothing is not tested.
    - {on: compute, run: /opt/lab/service overlay talk}
  undo:
    - {on: compute, run: /opt/lab/service overlay hush}
    - {on: spine1, run: iptables -D FORWARD -s 172.16.1.41 -d 172.16.2.43 -p udp --dport 6677 -j DROP}
  evidence:
    - on: compute1
      run: ip netns exec vm0 ping -n -q -c 2 -W 1 10.0.0.43
      healthy: ' 0% packet loss'
      broken: ' 100% packet loss'
  settle_seconds: 15
  proof_shows: '\A(?=[\s\S]*^5 packets captured)[\s\S]*^0 packets captured'
