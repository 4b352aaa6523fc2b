causes:
- breaks: tunnels
  certainty: direct evidence
  findings:
  - underlay.link.queue@compute03#eth1
  lost_by_ports:
    tunnels: 015a9177 85890064 eef3d6f6
  symptoms:
    underlay.ping.quality: compute02 compute03 compute04 compute05 gw1 gw2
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
