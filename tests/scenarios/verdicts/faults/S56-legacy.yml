causes:
- breaks: tunnels
  certainty: inferred
  findings:
  - overlay.tunnel.delivery@compute01>compute02#172.16.2.13
  - overlay.tunnel.delivery@compute01>compute03#172.16.0.14
  - overlay.tunnel.delivery@compute01>gw1#172.16.2.12
  - overlay.tunnel.delivery@compute01>gw2#172.16.0.13
  - overlay.tunnel.delivery@compute04>compute02#172.16.2.13
  - overlay.tunnel.delivery@compute04>compute03#172.16.0.14
  - overlay.tunnel.delivery@compute04>gw1#172.16.2.12
  - overlay.tunnel.delivery@compute04>gw2#172.16.0.13
  grouped_by: path
  lost_by_ports:
    tunnels: 522070e0 5d7fe680 651f9ce5 77060f44 a25db82b b438d8d8 bf8377cf cdd7fbd8
      d8e56644 f45eed6e
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute01 compute04
not_checked:
  cas1:
    underlay: access.apparmor kernel.log kernel.messages time.offset
  gw1:
    underlay: link.lro_off link.speed
outcome: faults
vms:
  affected: 10
  fine: 14
  not_running: 1
