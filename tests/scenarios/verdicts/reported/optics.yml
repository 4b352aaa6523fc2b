causes:
- breaks: tunnels
  certainty: inferred
  findings:
  - underlay.link.errors@compute05#eth1
  lost_by_ports:
    tunnels: 0cdb4b15 18f28bee 2c0498f0 71e2dd79 842d3da9 902ddef2 9c0c8427 c0fed2b6
  symptoms:
    underlay.ping.quality: compute01 compute03 compute04 compute05 gw2
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute05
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
  affected: 8
  fine: 21
  not_running: 1
