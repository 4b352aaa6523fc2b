causes:
- certainty: inferred
  findings:
  - underlay.ping.server@node1>node3#172.16.0.12
  - underlay.ping.server@node2>node3#172.16.0.12
  - underlay.ping.server@node3>node1#172.16.0.11
  - underlay.ping.server@node3>node2#172.16.1.11
  grouped_by: host
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: not_tested
not_checked:
  node2:
    overlay: datapath.messages flow.drops flow.output_port
    underlay: access.selinux kernel.log kernel.messages
  node3:
    underlay: link.speed
notes: overlay.tunnel.tested
outcome: faults
vms:
  fine: 3
  not_running: 1
