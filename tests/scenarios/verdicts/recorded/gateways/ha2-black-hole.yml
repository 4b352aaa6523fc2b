causes:
- breaks: outside
  certainty: inferred
  findings:
  - bgp.uplink.delivery@gw2#eth1
  lost_by_ports:
    outside: 4b593387 9941e421 a82677da c25d40f7
exit_code: 2
functions:
  changes: not_tested
  connections: seen_working on compute1
  dhcp: not_tested
  metadata: not_offered
  outside: broken on gw2
  tunnels: seen_working on compute1 gw1
not_checked:
  fleet:
    topology: sync
notes: agent.flows.replayed
outcome: faults
vms:
  affected: 4
warnings:
- api.auth@controller
