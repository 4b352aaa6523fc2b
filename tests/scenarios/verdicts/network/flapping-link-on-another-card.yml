causes:
- breaks: tunnels
  certainty: direct evidence
  findings:
  - underlay.link.flaps@compute02#eth1
  lost_by_ports:
    tunnels: 17081496 58433096 843a6375 cfdf0e9a
  symptoms:
    underlay.ping.quality: compute02 compute03 compute04 gw1 gw2
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute02
outcome: faults
vms:
  affected: 4
  fine: 25
