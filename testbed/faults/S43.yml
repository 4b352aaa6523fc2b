---
id: S43
title: The BGP daemon of a gateway is killed
hosts: {G: gateway}
expect: {outcome: faults, causes: [bgp.process@G], never: [bgp.listen, bgp.session, bgp.prefixes]}
simulator:
  - {host: G, set: speakers.0.daemon, to: false}
lab:
  hosts: {G: gw1}
  inject:
    # An agent of 5.x would restart it.
    - {on: gw1, run: ". /etc/lab.env; [ $GENERATION = legacy ] || chmod -x /usr/lib/frr/bgpd; pkill -9 -x bgpd"}
  undo:
    - {on: gw1, run: chmod +x /usr/lib/frr/bgpd; /opt/lab/service bgp start}
  evidence:
    - on: gw1
      item: bgp.namespaces
      healthy: '/bgpd '
    - on: rtr1
      run: vtysh -c 'show ip bgp summary'
      healthy: '^203\.0\.113\.31 +(\S+ +){8}\d'
      broken: '^203\.0\.113\.31 +(\S+ +){8}(Idle|Connect|Active)'
  proof_shows: '^stopped$'
