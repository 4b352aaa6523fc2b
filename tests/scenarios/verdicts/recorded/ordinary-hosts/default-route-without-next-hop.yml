causes:
- breaks: outside
  certainty: direct evidence
  findings:
  - topology.translation@
  lost_by_ports:
    outside: 1f2cb945 34b26d47 7c3c4f8a 9809f1ef
exit_code: 2
functions:
  changes: unknown on gw1
  connections: unknown on gw1
  dhcp: not_tested
  metadata: not_offered
  outside: broken
  tunnels: seen_working on compute1 gw1
gaps: 1
incomplete_hosts:
  gw1: partial
not_checked:
  fleet:
    topology: sync
  gw1:
    nsdb: events.expired zookeeper.session
notes: agent.flows.replayed
outcome: faults
unconfirmed:
- meta.host.answered@gw1
unexplained:
- agent.log.errors@compute1
- agent.log.errors@gw1
vms:
  affected: 4
warnings:
- api.auth@controller
- meta.host.answered@gw1
