causes:
- breaks: tunnels
  certainty: inferred
  findings:
  - overlay.tunnel.delivery@node3>compute1#172.16.0.12
  lost_by_ports:
    tunnels: 15a6e4c0 203244a5 33920586 71b85d63 7edb3fab 8535bb01 b853327f d42dedac
      e06089b3
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute1 node3
ignored_waivers: meta.waiver.exceeded
not_checked:
  compute1:
    overlay: datapath.messages
    underlay: access.apparmor kernel.log kernel.messages
  compute2:
    underlay: link.speed
out_of_service: node3
outcome: faults
vms:
  affected: 9
  fine: 4
  not_running: 1
