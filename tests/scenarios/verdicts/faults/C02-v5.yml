causes:
- breaks: tunnels
  certainty: direct evidence
  findings:
  - underlay.firewall.ports@compute05#tunnel
  lost_by_ports:
    tunnels: 0cdb4b15 18f28bee 2c0498f0 71e2dd79 842d3da9 902ddef2 9c0c8427 c0fed2b6
  symptoms:
    overlay.tunnel.traffic: compute05
- certainty: direct evidence
  findings:
  - bgp.config@gw2#bgp-a915e18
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
  tunnels: broken on compute05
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
  affected: 8
  fine: 28
  not_running: 1
