causes:
- breaks: outside tunnels
  certainty: direct evidence
  findings:
  - underlay.addr.unique@gw1>gw2#52:54:00:00:00:21
  - underlay.addr.unique@gw2>gw1#52:54:00:00:00:21
  grouped_by: object
  lost_by_ports:
    outside tunnels: 4b593387 9941e421 a82677da c25d40f7
  symptoms:
    underlay.identity.unique: gw1 gw2
    underlay.ping.peer: compute1 gw2
    underlay.ping.quality: compute1 gw1 gw2
exit_code: 2
functions:
  changes: not_tested
  connections: seen_working on compute1
  dhcp: not_tested
  metadata: not_offered
  outside: broken on gw1 gw2
  tunnels: broken on gw1 gw2
incomplete_hosts:
  compute1: partial
  gw1: partial
  gw2: partial
not_checked:
  compute1 gw1 gw2:
    underlay: port.conflict
  gw1 gw2:
    bgp: listen
notes: agent.flows.replayed
outcome: faults
unconfirmed:
- meta.host.answered@compute1
- meta.host.answered@gw1
- meta.host.answered@gw2
vms:
  affected: 4
warnings:
- meta.host.answered@compute1
- meta.host.answered@gw1
- meta.host.answered@gw2
