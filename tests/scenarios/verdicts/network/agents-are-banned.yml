causes:
- certainty: direct evidence
  findings:
  - underlay.firewall.ports@node1#zookeeper
  symptoms:
    nsdb.zookeeper.connect: compute1 compute2 gw1 node2 node3
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: not_tested
not_checked:
  compute1:
    overlay: datapath.messages flow.drops flow.output_port
    underlay: access.apparmor kernel.log kernel.messages
  compute2:
    underlay: link.speed
notes: overlay.tunnel.tested
outcome: faults
vms:
  fine: 13
  not_running: 1
