causes:
- breaks: outside
  certainty: direct evidence
  findings:
  - underlay.link.admin_up@gw1#eth2
  lost_by_ports:
    outside: 9d59ce12
  symptoms:
    bgp.neigh: gw1
    bgp.redundancy: fleet
    bgp.session: gw1
    bgp.uplink.plugged: gw1
    underlay.link.oper_up: gw1
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: broken on gw1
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
  affected: 1
  fine: 35
  not_running: 1
