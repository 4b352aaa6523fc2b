causes:
- certainty: direct evidence
  findings:
  - zookeeper.config.ensemble@node1
  only_capacity: true
  symptoms:
    underlay.identity.unique: node1 node2
    zookeeper.followers: fleet
    zookeeper.mode: node1
    zookeeper.quorum: fleet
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
  fine: 4
  not_running: 1
