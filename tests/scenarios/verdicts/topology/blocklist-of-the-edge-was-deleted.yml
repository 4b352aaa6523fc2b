causes:
- breaks: connections
  certainty: direct evidence
  findings:
  - topology.sg.chains@
  lost_by_ports:
    connections: 07cd73ac 190fa8dc 48e41516 6d4c8553 a92a5839 c60e63a6 ca27e4c0 d0d51d9b
exit_code: 2
functions:
  balancers: not_tested
  changes: left_out
  connections: broken
  dhcp: left_out
  metadata: not_offered
  outside: left_out
  tunnels: left_out
not_checked:
  fleet:
    topology: sync
outcome: faults
vms:
  affected: 8
