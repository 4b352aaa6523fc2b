causes:
- breaks: tunnels
  certainty: possible
  findings:
  - underlay.ping.quality@compute02>compute03#172.16.2.14
  - underlay.ping.quality@compute02>compute04#172.16.0.15
  - underlay.ping.quality@compute02>gw1#172.16.1.13
  - underlay.ping.quality@compute02>gw2#172.16.2.13
  - underlay.ping.quality@compute03>compute02#172.16.1.14
  - underlay.ping.quality@compute04>compute02#172.16.1.14
  - underlay.ping.quality@gw1>compute02#172.16.1.14
  - underlay.ping.quality@gw2>compute02#172.16.1.14
  grouped_by: suspect
  lost_by_ports:
    tunnels: 17081496 58433096 843a6375 cfdf0e9a
  may_follow_from: underlay.link.queue
exit_code: 2
functions:
  changes: not_tested
  connections: unknown on compute02
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute02
gaps: 1
not_checked:
  compute02:
    underlay: link.queue
outcome: faults
vms:
  affected: 4
  fine: 25
