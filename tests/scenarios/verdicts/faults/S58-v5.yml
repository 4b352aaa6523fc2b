causes:
- breaks: tunnels
  certainty: direct evidence
  findings:
  - overlay.tunnel.destination@compute2>compute1#172.16.0.12
  lost_by_ports:
    tunnels: 37ba5b84 abcd936d f7a0cf6b
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute2
not_checked:
  compute2:
    underlay: link.speed
  node3:
    overlay: datapath.messages
    underlay: access.selinux kernel.log kernel.messages
outcome: faults
vms:
  affected: 3
  fine: 10
  not_running: 1
