causes:
- breaks: tunnels
  certainty: inferred
  findings:
  - underlay.neigh.static@gw2>compute03#172.16.2.14
  lost_by_ports:
    tunnels: 015a9177 85890064 eef3d6f6
  symptoms:
    underlay.ping.peer: compute03 gw2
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
notes: overlay.tunnel.tested
outcome: faults
vms:
  affected: 3
  fine: 26
  not_running: 1
