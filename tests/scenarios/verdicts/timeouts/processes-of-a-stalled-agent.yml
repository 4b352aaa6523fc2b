causes:
- breaks: connections dhcp metadata outside tunnels
  certainty: possible
  findings:
  - agent.packets.processed@compute1
  lost_by_ports:
    connections dhcp metadata outside tunnels: de9a0842 f8b888d7
  may_follow_from: agent.process.stopping
exit_code: 2
functions:
  changes: unknown on compute1
  connections: broken on compute1
  dhcp: broken on compute1
  metadata: broken on compute1
  outside: broken on compute1
  tunnels: broken on compute1
gaps: 1
incomplete_hosts:
  compute1: partial
not_checked:
  compute1:
    agent: log.files process.midolman process.started process.stopping process.wdog
    underlay: process.state
    zookeeper: clients_present
notes: overlay.tunnel.tested
outcome: faults
unconfirmed:
- meta.host.answered@compute1
vms:
  affected: 2
  fine: 2
warnings:
- agent.metadata.requests@compute1#metadata_rejected
- agent.metadata.requests@gw1#metadata_rejected
- meta.host.answered@compute1
