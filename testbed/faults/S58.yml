---
id: S58
title: A host sends tunnel packets to the wrong host
hosts: {A: compute, B: compute, C: compute}
expect: {outcome: faults, causes: [overlay.tunnel.destination@A], never: [underlay.ping.peer, overlay.tunnel.traffic, underlay.firewall.ports], cards: 1}
simulator:
  - {host: A, mislead: [$B, $C]}
lab:
  hosts: {A: compute1, B: compute3, C: compute4}
  tunnels: kernel
  expect: {causes: [overlay.tunnel.destination@compute1>compute4]}
  inject:
    - on: compute1
      run: bridge fdb del fa:16:3e:00:00:2b dev tnvxlan-overlay dst 172.16.2.43 && bridge fdb append fa:16:3e:00:00:2b dev tnvxlan-overlay dst 172.16.2.44
    # What carries nothing is not tested.
    - {on: compute, run: /opt/lab/service overlay talk}
  undo:
    - {on: compute, run: /opt/lab/service overlay hush}
    - on: compute1
      run: bridge fdb del fa:16:3e:00:00:2b dev tnvxlan-overlay dst 172.16.2.44 && bridge fdb append fa:16:3e:00:00:2b dev tnvxlan-overlay dst 172.16.2.43
  evidence:
    - on: compute1
      run: ip netns exec vm0 ping -n -q -c 2 -W 1 10.0.0.43
      healthy: ' 0% packet loss'
      broken: ' 100% packet loss'
  settle_seconds: 15
  proof_shows: '> 172\.16\.2\.44\.6677.*\n.*> 10\.0\.0\.43'
