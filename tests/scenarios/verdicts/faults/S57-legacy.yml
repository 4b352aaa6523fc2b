causes:
- breaks: tunnels
  certainty: inferred
  findings:
  - overlay.tunnel.delivery@compute1>node3#172.16.0.12
  lost_by_ports:
    tunnels: 17918749 9485eb1b c0c8e729 ef0f1be8
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute1 node3
not_checked:
  node2:
    overlay: datapath.messages
    underlay: access.apparmor kernel.log kernel.messages
  node3:
    underlay: link.speed
outcome: faults
vms:
  affected: 4
  fine: 1
  not_running: 1
