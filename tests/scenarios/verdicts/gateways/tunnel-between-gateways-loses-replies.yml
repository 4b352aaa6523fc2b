causes:
- breaks: outside tunnels
  certainty: inferred
  findings:
  - overlay.tunnel.delivery@gw2>gw1#192.0.2.21
  lost_by_ports:
    outside tunnels: 9941e421
exit_code: 2
functions:
  changes: not_tested
  connections: seen_working on compute1 gw1
  dhcp: not_tested
  metadata: not_offered
  outside: broken on gw1
  tunnels: broken on gw1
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
  affected: 1
  fine: 3
warnings:
- api.auth@controller
- meta.host.answered@192.0.2.33
- meta.host.answered@compute1
- meta.host.answered@gw1
- meta.host.answered@gw2
