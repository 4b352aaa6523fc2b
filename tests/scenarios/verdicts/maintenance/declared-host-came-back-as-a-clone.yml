causes:
- breaks: connections dhcp outside tunnels
  certainty: direct evidence
  findings:
  - agent.host_id.unique@compute02
  - agent.host_id.unique@compute04
  grouped_by: object
  lost_by_ports:
    connections dhcp tunnels: 17081496 58433096 843a6375 cfdf0e9a
  quotes: agent.log.errors
  symptoms:
    agent.process.uptime: compute04
    overlay.tunnel.delivery: compute04
    overlay.tunnel.destination: compute02 gw1
    underlay.identity.unique: compute02 compute04
exit_code: 2
functions:
  changes: not_tested
  connections: broken on compute02 compute04
  dhcp: broken on compute02 compute04
  metadata: not_offered
  outside: broken on gw1
  tunnels: broken on compute02 compute04 gw1
gaps: 4
not_checked:
  compute02:
    topology: port.bound
  compute02 compute04:
    overlay: mtu.dhcp zone.shared
out_of_service: compute04
outcome: faults
vms:
  affected: 4
  fine: 18
