exit_code: 0
functions:
  balancers: not_tested
  changes: not_tested
  connections: not_tested on compute1
  dhcp: not_tested
  metadata: not_tested
  outside: not_tested
  tunnels: not_tested on compute1
incomplete_hosts:
  compute1: partial
not_checked:
  compute1:
    underlay: link.drops link.errors
notes: agent.flows.replayed
outcome: healthy
unconfirmed:
- meta.host.answered@compute1
vms:
  fine: 6
warnings:
- meta.host.answered@compute1
