causes:
- breaks: tunnels
  certainty: direct evidence
  findings:
  - overlay.zone.member@compute2
  lost_by_ports:
    tunnels: 17dc89db 2adfe0a8 3c94392f 8ad28c87 9e4b9193 db4f5c87 dfded20e
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute2
gaps: 1
not_checked:
  compute1:
    overlay: datapath.messages flow.drops flow.output_port
    underlay: access.apparmor kernel.log kernel.messages
  compute2:
    overlay: mtu.dhcp
    underlay: link.speed
notes: overlay.tunnel.tested
outcome: faults
vms:
  affected: 7
  fine: 5
  not_running: 1
