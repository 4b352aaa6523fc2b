causes:
- breaks: tunnels
  certainty: direct evidence
  findings:
  - underlay.firewall.ports@compute02#tunnel
  lost_by_ports:
    tunnels: 25071653 26b5822e 2ef7955b 90c9fbe3 a8c345ae b4fd7a89 bac16be2
  symptoms:
    overlay.tunnel.traffic: compute02
- certainty: direct evidence
  findings:
  - bgp.config@gw2#mbgp0_ns
  only_capacity: true
  quotes: bgp.log.errors
  symptoms:
    bgp.redundancy: fleet
    bgp.session: gw2
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute02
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
  affected: 7
  fine: 26
  not_running: 1
