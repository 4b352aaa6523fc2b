exit_code: 2
functions:
  balancers: not_tested
  changes: not_tested
  connections: seen_working on compute1
  dhcp: not_tested
  metadata: unknown on compute1
  outside: not_tested
  tunnels: seen_working on compute1 gw1
gaps: 1
incomplete_hosts:
  compute1: partial
not_checked:
  compute1:
    agent: log.files metadata.proxy process.midolman process.started process.stopping
      process.wdog
    underlay: process.state
    zookeeper: clients_present
notes: agent.flows.replayed
outcome: incomplete
unconfirmed:
- meta.host.answered@compute1
vms:
  fine: 3
  unknown: 3
warnings:
- meta.host.answered@compute1
