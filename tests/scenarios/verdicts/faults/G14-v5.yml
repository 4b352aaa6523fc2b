causes:
- breaks: outside tunnels
  certainty: inferred
  findings:
  - overlay.tunnel.delivery@node2>gw1#172.16.1.12
  lost_by_ports:
    outside tunnels: 69b313f4
exit_code: 2
functions:
  changes: not_tested
  connections: seen_working on compute1 node3
  dhcp: not_tested
  metadata: not_offered
  outside: broken on node2
  tunnels: broken on node2
not_checked:
  fleet:
    topology: sync
  node2:
    overlay: datapath.messages
    underlay: access.apparmor kernel.log kernel.messages
  node3:
    underlay: link.speed
notes: agent.flows.replayed overlay.tunnel.tested
outcome: faults
vms:
  affected: 1
  fine: 40
