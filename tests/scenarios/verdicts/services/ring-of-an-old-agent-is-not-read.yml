exit_code: 2
functions:
  changes: not_tested
  connections: unknown on 192.0.2.31 192.0.2.32 192.0.2.33
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: seen_working on compute1 gw1 gw2
gaps: 1
incomplete_hosts:
  192.0.2.31: partial
  192.0.2.32: partial
  192.0.2.33: partial
not_checked:
  192.0.2.31 192.0.2.32 192.0.2.33:
    cassandra: ring
notes: agent.flows.replayed
outcome: incomplete
unconfirmed:
- meta.host.answered@192.0.2.31
- meta.host.answered@192.0.2.32
- meta.host.answered@192.0.2.33
vms:
  fine: 4
warnings:
- meta.host.answered@192.0.2.31
- meta.host.answered@192.0.2.32
- meta.host.answered@192.0.2.33
