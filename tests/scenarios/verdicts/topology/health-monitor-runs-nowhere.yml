causes:
- breaks: balancers
  certainty: direct evidence
  findings:
  - topology.containers@
  symptoms:
    topology.load_balancers: fleet
exit_code: 2
functions:
  balancers: broken
  changes: left_out
  connections: left_out
  dhcp: left_out
  metadata: not_offered
  outside: left_out
  tunnels: left_out
not_checked:
  fleet:
    topology: sync
outcome: faults
vms:
  unknown: 8
