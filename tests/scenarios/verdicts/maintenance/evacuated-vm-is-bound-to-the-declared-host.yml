causes:
- breaks: connections dhcp tunnels
  certainty: direct evidence
  findings:
  - topology.port.bound@compute01#tapead5db63-20
  lost_by_ports:
    connections dhcp tunnels: ead5db63
exit_code: 2
functions:
  changes: not_tested
  connections: broken on compute01
  dhcp: broken on compute01
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute01
incomplete_hosts:
  compute04: not_reached
notes: overlay.tunnel.tested
out_of_service: compute04
outcome: faults
vms:
  affected: 1
  fine: 21
