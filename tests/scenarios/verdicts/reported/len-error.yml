causes:
- breaks: changes connections
  certainty: inferred
  findings:
  - zookeeper.log.errors@zk1#zookeeper_frame_too_long
  lost_by_ports:
    changes connections: 04889b98 1df40663 35a3d8b1 92ab5649 9997c22a 9e60ea97 f5d5e090
  symptoms:
    nsdb.zookeeper.session: compute04
exit_code: 2
functions:
  changes: broken on compute04
  connections: broken on compute04
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: not_tested
not_checked:
  api1 compute02:
    underlay: time.offset
  compute03:
    underlay: link.speed
  compute04:
    overlay: datapath.messages
    underlay: access.apparmor kernel.log kernel.messages
  gw2:
    overlay: flow.drops flow.output_port
notes: overlay.tunnel.tested
outcome: faults
vms:
  affected: 7
  fine: 22
  not_running: 1
