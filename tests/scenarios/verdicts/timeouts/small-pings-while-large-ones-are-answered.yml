exit_code: 0
functions:
  balancers: not_tested
  changes: not_tested
  connections: seen_working on compute1
  dhcp: not_tested
  metadata: not_tested
  outside: not_tested
  tunnels: seen_working on compute1 gw1
incomplete_hosts:
  compute1: partial
not_checked:
  compute1:
    underlay: ping.duplicates ping.peer ping.quality
notes: agent.flows.replayed
outcome: healthy
unconfirmed:
- meta.host.answered@compute1
vms:
  fine: 6
warnings:
- meta.host.answered@compute1
