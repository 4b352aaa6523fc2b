causes:
- breaks: outside
  certainty: direct evidence
  findings:
  - topology.promises@
  lost_by_ports:
    outside: 0f1fb53c 13d98def 1a5f3013 299da1f2 6fc0c493 c264d94d
- breaks: connections dhcp metadata outside tunnels
  certainty: direct evidence
  findings:
  - topology.port.bound@compute1#tap3eafcc23-8c
  lost_by_ports:
    connections dhcp metadata outside tunnels: 3eafcc23
- breaks: connections
  certainty: direct evidence
  findings:
  - topology.translation@
  lost_by_ports:
    connections: c264d94d
- breaks: outside
  certainty: direct evidence
  findings:
  - topology.translation@
  lost_by_ports:
    outside: 299da1f2
- breaks: connections
  certainty: direct evidence
  findings:
  - topology.promises@
  lost_by_ports:
    connections: c264d94d
exit_code: 2
functions:
  changes: not_tested
  connections: broken on compute1
  dhcp: broken on compute1
  metadata: broken on compute1
  outside: broken on compute1
  tunnels: broken on compute1
outcome: faults
vms:
  affected: 7
warnings:
- topology.dead_ends@
- topology.port.vm_admin@gw1#tap6fc0c493-ea
- topology.sg.leftovers@
