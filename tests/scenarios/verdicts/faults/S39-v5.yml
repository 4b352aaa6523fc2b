causes:
- certainty: direct evidence
  findings:
  - cassandra.process@node1
  symptoms:
    cassandra.native_port: node1
    nsdb.cassandra.connect: node2 node3
exit_code: 2
functions:
  changes: not_tested
  connections: unknown on node1
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: not_tested
gaps: 1
not_checked:
  node1:
    cassandra: ring
  node2:
    overlay: datapath.messages flow.drops flow.output_port
    underlay: access.selinux kernel.log kernel.messages
  node3:
    underlay: link.speed
notes: overlay.tunnel.tested
outcome: faults
vms:
  fine: 4
  not_running: 1
