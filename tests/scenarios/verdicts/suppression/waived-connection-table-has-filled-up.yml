causes:
- breaks: connections tunnels
  certainty: direct evidence
  findings:
  - underlay.kernel.conntrack@compute02
  lost_by_ports:
    connections tunnels: 17081496 58433096 843a6375 cfdf0e9a
  quotes: underlay.kernel.log
  symptoms:
    underlay.ping.quality: compute02 compute03 compute04 gw1 gw2
exit_code: 2
functions:
  changes: not_tested
  connections: broken on compute02
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute02
ignored_waivers: meta.waiver.exceeded
outcome: faults
vms:
  affected: 4
  fine: 25
waived:
- underlay.resource.disk@compute02#/var/log
waived_causes:
- certainty: direct evidence
  findings:
  - underlay.resource.disk@compute02#/var/log
