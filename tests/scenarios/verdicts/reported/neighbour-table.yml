causes:
- breaks: tunnels
  certainty: inferred
  findings:
  - underlay.kernel.messages@compute02
  lost_by_ports:
    tunnels: 17081496 58433096 cfdf0e9a
  quotes: underlay.kernel.log
  symptoms:
    underlay.ping.quality: compute02 compute03 compute04 gw1 gw2
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute02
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
  affected: 3
  fine: 26
  not_running: 1
