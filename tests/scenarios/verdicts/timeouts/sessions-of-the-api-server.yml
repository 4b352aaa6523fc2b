exit_code: 2
functions:
  balancers: not_tested
  changes: not_tested
  connections: seen_working on compute1
  dhcp: not_tested
  metadata: not_tested
  outside: not_tested
  tunnels: seen_working on compute1 gw1
gaps: 1
incomplete_hosts:
  controller: partial
not_checked:
  controller:
    nsdb: zookeeper.session
notes: agent.flows.replayed
outcome: incomplete
unconfirmed:
- meta.host.answered@controller
vms:
  fine: 6
warnings:
- meta.host.answered@controller
