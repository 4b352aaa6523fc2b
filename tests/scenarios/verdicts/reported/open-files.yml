causes:
- breaks: changes connections
  certainty: inferred
  findings:
  - nsdb.zookeeper.session@compute01
  lost_by_ports:
    changes connections: 35ba4785 366bef66 4b1df920 71f34216 93504c56 d24101fc ead5db63
exit_code: 2
functions:
  changes: broken on compute01
  connections: broken on compute01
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
