---
id: S44
title: A gateway expects the wrong AS number from its peer
hosts: {G: gateway}
expect: {outcome: faults, causes: [bgp.config@G], never: [bgp.session, bgp.prefixes, underlay.ping.peer]}
simulator:
  - {host: G, set: speakers.0.peers.0.remote_as, to: 64999}
  - {host: G, set: speakers.0.peers.0.listed_as, to: $G.speakers.0.peers.0.actual_as}
lab:
  hosts: {G: gw1}
  inject:
    - on: gw1
      run: read -r short rest </etc/lab-bgp; vtysh -N $short -c 'configure terminal' -c 'router bgp 64513' -c 'neighbor 203.0.113.2 remote-as 64999'
  undo:
    - on: gw1
      run: >-
        read -r short rest </etc/lab-bgp; vtysh -N $short -c 'configure terminal' -c 'router bgp 64513' -c 'neighbor 203.0.113.2 remote-as 64512';
        vtysh -N $short -c 'clear ip bgp *'
  evidence:
    - on: gw1
      item: bgp.config
      healthy: 'neighbor 203\.0\.113\.2 remote-as 64512$'
      broken: 'neighbor 203\.0\.113\.2 remote-as 64999$'
    - on: gw1
      item: bgp.sessions
      healthy: 'BGP state = Established'
      broken: 'BGP state = (?!Established)[\s\S]*Bad Peer AS'
  proof_shows: '"remote_as": 64999'
