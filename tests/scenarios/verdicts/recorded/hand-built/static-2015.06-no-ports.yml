causes:
- certainty: inferred
  findings:
  - agent.log.errors@compute1#cassandra_unreachable
  - agent.log.errors@gw1#cassandra_unreachable
  grouped_by: message
  quotes: agent.log.errors underlay.kernel.log
exit_code: 2
functions:
  changes: not_tested
  connections: unknown
  dhcp: not_tested
  metadata: not_offered
  outside: unknown
  tunnels: not_tested
gaps: 1
not_checked:
  fleet:
    topology: promises
notes: agent.flows.replayed overlay.tunnel.tested
outcome: faults
vms:
  fine: 3
warnings:
- api.auth@controller
- topology.dead_ends@ x2
