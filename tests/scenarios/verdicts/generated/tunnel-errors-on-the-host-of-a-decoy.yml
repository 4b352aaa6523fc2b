causes:
- breaks: tunnels
  certainty: inferred
  findings:
  - overlay.tunnel.errors@compute04#tngre-overlay
  lost_by_ports:
    tunnels: 005cc8aa 00b8d3ec 17defddc 224c928b 67d63223
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute04
not_checked:
  cas1:
    underlay: link.speed
  compute01:
    overlay: flow.drops flow.output_port
  compute03 compute04 compute05 gw1 gw2:
    overlay: tunnel.delivery tunnel.destination tunnel.large
  gw2:
    overlay: datapath.messages
    underlay: access.selinux kernel.log kernel.messages
  zk2:
    underlay: time.offset
notes: overlay.tunnel.tested
outcome: faults
vms:
  affected: 5
  fine: 10
  not_running: 1
warnings:
- overlay.tunnel.traffic@compute04#tngre-overlay
