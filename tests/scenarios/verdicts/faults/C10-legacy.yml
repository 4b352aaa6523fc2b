causes:
- certainty: direct evidence
  findings:
  - underlay.link.admin_up@gw2#eth2
  only_capacity: true
  symptoms:
    bgp.neigh: gw2
    bgp.redundancy: fleet
    bgp.session: gw2
    bgp.uplink.plugged: gw2
    underlay.link.oper_up: gw2
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: not_tested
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
notes: overlay.tunnel.tested
outcome: faults
vms:
  fine: 33
  not_running: 1
