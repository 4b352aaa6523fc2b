causes:
- breaks: tunnels
  certainty: inferred
  findings:
  - underlay.ping.quality@compute01>compute05#172.16.1.15
  - underlay.ping.quality@compute01>gw1#172.16.1.13
  - underlay.ping.quality@compute01>gw2#172.16.2.13
  - underlay.ping.quality@compute05>compute01#172.16.0.14
  - underlay.ping.quality@gw1>compute01#172.16.0.14
  - underlay.ping.quality@gw2>compute01#172.16.0.14
  grouped_by: host
  lost_by_ports:
    tunnels: 35ba4785 366bef66 4b1df920 71f34216 93504c56 d24101fc ead5db63
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute01
not_checked:
  api1 compute02:
    underlay: time.offset
  compute03:
    underlay: link.speed
  compute04:
    overlay: datapath.messages
    underlay: access.apparmor kernel.log kernel.messages
  gw2:
    overlay: flow.drops flow.output_port
notes: overlay.tunnel.tested underlay.ping.quality
outcome: faults
vms:
  affected: 7
  fine: 22
  not_running: 1
