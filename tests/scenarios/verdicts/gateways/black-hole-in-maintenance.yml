causes:
- breaks: outside
  certainty: possible
  findings:
  - bgp.uplink.delivery@gw2#eth1
  lost_by_ports:
    outside: 4b593387 9941e421 a82677da c25d40f7
  may_follow_from: underlay.route.peers
exit_code: 2
functions:
  changes: not_tested
  connections: unknown on compute1
  dhcp: not_tested
  metadata: not_offered
  outside: broken on gw2
  tunnels: unknown on compute1
gaps: 2
incomplete_hosts:
  192.0.2.31: partial
  192.0.2.32: partial
  192.0.2.33: partial
  compute1: partial
  gw1: partial
  gw2: partial
not_checked:
  192.0.2.31 192.0.2.32 192.0.2.33:
    cassandra: ring
  compute1:
    underlay: link.arp link.standalone mtu.route route.default route.peers route.unusual
  compute1 gw1 gw2:
    underlay: port.conflict
  gw1:
    nsdb: zookeeper.session
  gw1 gw2:
    bgp: listen
notes: agent.flows.replayed
out_of_service: gw2
outcome: faults
unconfirmed:
- meta.host.answered@192.0.2.31
- meta.host.answered@192.0.2.32
- meta.host.answered@192.0.2.33
- meta.host.answered@compute1
- meta.host.answered@gw1
- meta.host.answered@gw2
vms:
  affected: 4
warnings:
- meta.host.answered@192.0.2.31
- meta.host.answered@192.0.2.32
- meta.host.answered@192.0.2.33
- meta.host.answered@compute1
- meta.host.answered@gw1
- meta.host.answered@gw2
