causes:
- breaks: outside
  certainty: inferred
  findings:
  - bgp.uplink.delivery@gw1#eth1
  lost_by_ports:
    outside: 4b593387 9941e421 a82677da c25d40f7
exit_code: 2
functions:
  changes: not_tested
  connections: seen_working on compute1 gw1
  dhcp: not_tested
  metadata: not_offered
  outside: broken on gw1
  tunnels: seen_working on compute1 gw1 gw2
incomplete_hosts:
  192.0.2.33: partial
  compute1: partial
  gw1: partial
  gw2: partial
not_checked:
  fleet:
    topology: sync
  gw1 gw2:
    bgp: listen
    underlay: port.conflict
notes: agent.flows.replayed
outcome: faults
unconfirmed:
- meta.host.answered@192.0.2.33
- meta.host.answered@compute1
- meta.host.answered@gw1
- meta.host.answered@gw2
vms:
  affected: 4
warnings:
- api.auth@controller
- meta.host.answered@192.0.2.33
- meta.host.answered@compute1
- meta.host.answered@gw1
- meta.host.answered@gw2
