causes:
- breaks: connections
  certainty: direct evidence
  findings:
  - topology.sg.chains@
  lost_by_ports:
    connections: 13b4ab58 489150ca 9a56d4f9 fa8ea9d7
exit_code: 2
functions:
  balancers: not_tested
  changes: not_tested
  connections: broken
  dhcp: not_tested
  metadata: not_tested
  outside: not_tested
  tunnels: seen_working on compute1 gw1
ignored_waivers: meta.waiver.unused
notes: agent.flows.replayed
outcome: faults
vms:
  affected: 4
  fine: 2
