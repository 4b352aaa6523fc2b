causes:
- certainty: direct evidence
  findings:
  - underlay.kernel.messages@node2
  symptoms:
    nsdb.zookeeper.connect: node1 node2 node3
    zookeeper.followers: fleet
    zookeeper.log.errors: node1 node3
    zookeeper.mode: node2
    zookeeper.process: node2
    zookeeper.quorum: fleet
    zookeeper.ruok: node2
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
    overlay: flow.drops flow.output_port
  node3:
    underlay: link.speed
notes: overlay.tunnel.tested
outcome: faults
vms:
  fine: 4
  not_running: 1
