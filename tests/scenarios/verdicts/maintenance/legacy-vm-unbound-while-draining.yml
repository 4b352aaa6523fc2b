causes:
- breaks: connections dhcp tunnels
  certainty: direct evidence
  findings:
  - topology.port.bound@compute1#tap9485eb1b-84
  lost_by_ports:
    connections dhcp tunnels: 9485eb1b
exit_code: 2
functions:
  changes: not_tested
  connections: broken on compute1
  dhcp: broken on compute1
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute1
gaps: 1
not_checked:
  compute1:
    overlay: datapath.messages flow.drops flow.output_port
    underlay: access.apparmor kernel.log kernel.messages
  compute2:
    underlay: link.speed
notes: overlay.tunnel.tested
out_of_service: compute1
outcome: faults
vms:
  affected: 1
  fine: 11
  not_running: 1
