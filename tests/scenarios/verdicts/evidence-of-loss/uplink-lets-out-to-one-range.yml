causes:
- breaks: outside
  certainty: direct evidence
  findings:
  - bgp.uplink.admission@gw1#eth1
  lost_by_ports:
    outside: 1f2cb945 34b26d47 7c3c4f8a 9809f1ef
exit_code: 2
functions:
  changes: not_tested
  connections: seen_working on compute1 gw1
  dhcp: not_tested
  metadata: not_offered
  outside: broken on gw1
  tunnels: seen_working on compute1 gw1
not_checked:
  fleet:
    topology: sync
notes: agent.flows.replayed overlay.flow.drops
outcome: faults
vms:
  affected: 4
warnings:
- api.auth@controller
