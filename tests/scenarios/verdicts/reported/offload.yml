causes:
- breaks: tunnels
  certainty: inferred
  findings:
  - overlay.tunnel.delivery@compute05>compute01#172.16.0.14
  - overlay.tunnel.delivery@compute05>compute02#172.16.1.14
  - overlay.tunnel.delivery@compute05>compute03#172.16.2.14
  - overlay.tunnel.delivery@compute05>gw1#172.16.1.13
  grouped_by: host
  lost_by_ports:
    tunnels: 0cdb4b15 18f28bee 2c0498f0 71e2dd79 842d3da9 902ddef2 9c0c8427 c0fed2b6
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
  compute01 compute02 compute03 compute05 gw1:
    overlay: tunnel.delivery tunnel.destination tunnel.large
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
