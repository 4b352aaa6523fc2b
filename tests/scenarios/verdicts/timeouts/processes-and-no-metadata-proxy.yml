exit_code: 2
functions:
  balancers: not_tested
  changes: unknown on compute1
  connections: unknown on compute1
  dhcp: unknown on compute1
  metadata: unknown on compute1
  outside: not_tested
  tunnels: unknown on compute1
gaps: 2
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
