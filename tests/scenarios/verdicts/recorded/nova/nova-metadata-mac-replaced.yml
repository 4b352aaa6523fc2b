causes:
- breaks: metadata
  certainty: possible
  findings:
  - agent.metadata.proxy@compute1
  lost_by_ports:
    metadata: ea60cddb
  may_follow_from: agent.process.uptime
  quotes: agent.log.errors
- breaks: metadata
  certainty: possible
  findings:
  - agent.metadata.proxy@gw1
  lost_by_ports:
    metadata: 4904bb54
  may_follow_from: agent.process.uptime
  quotes: agent.log.errors
exit_code: 2
functions:
  changes: not_tested
  connections: unknown on compute1 gw1
  dhcp: unknown on compute1 gw1
  metadata: broken on compute1 gw1
  outside: unknown on gw1
  tunnels: unknown on compute1 gw1
gaps: 7
incomplete_hosts:
  compute1: partial
  gw1: partial
not_checked:
  compute1 gw1:
    agent: packets.processed process.uptime
  fleet:
    bgp: redundancy
  gw1:
    agent: config.files host_id.unique jvm.memory log.files tools.left
    bgp: config listen log.errors namespace neigh ns.link peer.address prefixes process
      routes.advertised routes.default session session.stable
    vm: guest.state
notes: overlay.tunnel.tested
outcome: faults
unconfirmed:
- meta.host.answered@compute1
- meta.host.answered@gw1
vms:
  affected: 2
warnings:
- meta.host.answered@compute1
- meta.host.answered@gw1
