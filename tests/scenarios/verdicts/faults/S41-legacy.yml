causes:
- breaks: changes
  certainty: direct evidence
  findings:
  - api.process@node1
  symptoms:
    api.http: node1
    nsdb.zookeeper.session: node1
exit_code: 2
functions:
  changes: broken on node1
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: unknown on node2 node3
gaps: 2
not_checked:
  fleet:
    overlay: vtep.connected vtep.flooding_proxy vtep.synced vtep.zone
  node1:
    api: same_cloud
  node2:
    overlay: datapath.messages flow.drops flow.output_port
    underlay: access.selinux kernel.log kernel.messages
  node2 node3:
    underlay: mtu.path ping.duplicates ping.peer
  node3:
    underlay: link.speed
notes: overlay.tunnel.tested
outcome: faults
vms:
  fine: 3
  not_running: 1
