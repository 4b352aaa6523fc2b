causes:
- breaks: outside tunnels
  certainty: inferred
  findings:
  - underlay.link.drops@compute1#eth0
  lost_by_ports:
    outside tunnels: 458a3563 9a56d4f9 fa8ea9d7
exit_code: 2
functions:
  balancers: not_tested
  changes: not_tested
  connections: seen_working on compute1
  dhcp: not_tested
  metadata: not_tested
  outside: broken on compute1
  tunnels: broken on compute1
notes: agent.flows.replayed
outcome: faults
vms:
  affected: 3
  fine: 3
