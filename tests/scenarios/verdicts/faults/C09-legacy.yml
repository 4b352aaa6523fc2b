causes:
- breaks: tunnels
  certainty: direct evidence
  findings:
  - overlay.zone.member@compute04
  lost_by_ports:
    tunnels: 522070e0 5d7fe680 651f9ce5 77060f44 cdd7fbd8 f45eed6e
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute04
gaps: 1
not_checked:
  api1 cas2:
    underlay: time.offset
  cas3:
    underlay: access.selinux
  cas3 compute03:
    underlay: kernel.log kernel.messages
  compute01:
    overlay: flow.drops flow.output_port
  compute03:
    overlay: datapath.messages
    underlay: access.apparmor
  compute03 compute04:
    underlay: link.speed
  compute04:
    overlay: mtu.dhcp
notes: overlay.tunnel.tested
outcome: faults
vms:
  affected: 6
  fine: 27
  not_running: 1
