causes:
- breaks: outside tunnels
  certainty: inferred
  findings:
  - underlay.ping.quality@compute1>gw2#192.0.2.22
  - underlay.ping.quality@gw2>compute1#192.0.2.11
  grouped_by: path
  lost_by_ports:
    outside tunnels: 4b593387 a82677da c25d40f7
exit_code: 2
functions:
  changes: not_tested
  connections: seen_working on compute1 gw1
  dhcp: not_tested
  metadata: not_offered
  outside: broken on compute1
  tunnels: broken on compute1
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
  affected: 3
  fine: 1
warnings:
- api.auth@controller
- meta.host.answered@192.0.2.33
- meta.host.answered@compute1
- meta.host.answered@gw1
- meta.host.answered@gw2
