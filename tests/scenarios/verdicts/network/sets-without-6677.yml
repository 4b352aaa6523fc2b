causes:
- breaks: tunnels
  certainty: direct evidence
  findings:
  - underlay.firewall.ports@compute1#tunnel
  lost_by_ports:
    tunnels: 15a6e4c0 71b85d63 7edb3fab d42dedac e06089b3
  symptoms:
    overlay.tunnel.traffic: compute1
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute1
not_checked:
  compute1:
    overlay: datapath.messages flow.drops flow.output_port
    underlay: access.apparmor kernel.log kernel.messages
  compute2:
    underlay: link.speed
notes: overlay.tunnel.tested
outcome: faults
vms:
  affected: 5
  fine: 8
  not_running: 1
