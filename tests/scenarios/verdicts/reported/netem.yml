causes:
- breaks: tunnels
  certainty: inferred
  findings:
  - underlay.ping.quality@compute02>compute03#172.16.2.14
  - underlay.ping.quality@compute03>compute02#172.16.1.14
  - underlay.ping.quality@compute03>compute05#172.16.1.15
  - underlay.ping.quality@compute03>gw1#172.16.1.13
  - underlay.ping.quality@compute03>gw2#172.16.2.13
  - underlay.ping.quality@compute05>compute03#172.16.2.14
  - underlay.ping.quality@gw1>compute03#172.16.2.14
  - underlay.ping.quality@gw2>compute03#172.16.2.14
  grouped_by: host
  lost_by_ports:
    tunnels: 015a9177 85890064 eef3d6f6
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute03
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
notes: overlay.tunnel.tested underlay.ping.quality
outcome: faults
vms:
  affected: 3
  fine: 26
  not_running: 1
