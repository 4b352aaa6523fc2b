causes:
- breaks: outside
  certainty: inferred
  findings:
  - underlay.link.drops@gw1#eth1
  lost_by_ports:
    outside: 13b4ab58 458a3563 489150ca 9a56d4f9 c9d32325 fa8ea9d7
exit_code: 2
functions:
  balancers: not_tested
  changes: not_tested
  connections: seen_working on compute1
  dhcp: not_tested
  metadata: not_tested
  outside: broken on gw1
  tunnels: seen_working on compute1 gw1
notes: agent.flows.replayed
outcome: faults
vms:
  affected: 6
