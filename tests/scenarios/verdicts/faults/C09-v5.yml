causes:
- breaks: tunnels
  certainty: direct evidence
  findings:
  - overlay.zone.member@compute06
  lost_by_ports:
    tunnels: 258ae398 6752d94a a46daf4f a83a0f98 ac1007dc d4c7cca1 fa582365
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute06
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
  compute06:
    overlay: mtu.dhcp
notes: overlay.tunnel.tested
outcome: faults
vms:
  affected: 7
  fine: 29
  not_running: 1
