---
id: S49
title: The uplink of a gateway is no longer bound to its virtual port
hosts: {G: gateway, H: gateway}
expect: {outcome: faults, causes: [bgp.uplink.plugged@G], never: [bgp.namespace, bgp.session]}
simulator:
  - {host: G, set: speakers.0.bound, to: false}
  - {host: G, set: speakers.0.plugged, to: false}
lab:
  hosts: {G: gw1}
  inject:
    - {on: gw1, run: /opt/lab/nsdb drop bindings interface=eth2 host_id=$(sed -n s/^host_uuid=//p /etc/midonet_host_id.properties)}
  undo:
    - {on: gw1, run: "/opt/lab/nsdb restore; sleep 5; read -r short rest </etc/lab-bgp; vtysh -N $short -c 'clear ip bgp *'"}
  evidence:
    - on: api1
      run: midonet-cli -e 'list router' | awk '{print "router", $2, "list port"}' | midonet-cli
      healthy: ' plugged yes .* address 203\.0\.113\.31 '
      broken: ' plugged no .* address 203\.0\.113\.31 '
    - on: gw1
      item: bgp.summary
      healthy: '^203\.0\.113\.2 +(\S+ +){8}\d'
      broken: '^203\.0\.113\.2 +(\S+ +){8}(Idle|Connect|Active)'
  proof_shows: '"active": false'
