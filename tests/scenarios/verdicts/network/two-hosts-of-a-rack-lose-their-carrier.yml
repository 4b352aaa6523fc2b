causes:
- breaks: tunnels
  certainty: direct evidence
  findings:
  - underlay.link.carrier@compute3#eth1
  lost_by_ports:
    tunnels: 6706d49f
  symptoms:
    underlay.route.default: compute3
- breaks: tunnels
  certainty: direct evidence
  findings:
  - underlay.link.carrier@compute4#eth1
  lost_by_ports:
    tunnels: ab93359d
  symptoms:
    underlay.route.default: compute4
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_offered
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute3 compute4
not_checked:
  api1:
    api: log.errors
  zk2:
    zookeeper: latency
outcome: faults
vms:
  affected: 2
  fine: 4
