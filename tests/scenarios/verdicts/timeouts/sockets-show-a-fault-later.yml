causes:
- breaks: metadata
  certainty: direct evidence
  findings:
  - agent.metadata.proxy@compute1
  lost_by_ports:
    metadata: 458a3563 9a56d4f9 fa8ea9d7
exit_code: 2
functions:
  balancers: not_tested
  changes: not_tested
  connections: seen_working on compute1
  dhcp: not_tested
  metadata: broken on compute1
  outside: not_tested
  tunnels: seen_working on compute1 gw1
incomplete_hosts:
  compute1: partial
notes: agent.flows.replayed
outcome: faults
unconfirmed:
- meta.host.answered@compute1
vms:
  affected: 3
  fine: 3
warnings:
- meta.host.answered@compute1
