exit_code: 0
functions:
  balancers: not_tested
  changes: not_tested
  connections: seen_working on compute1
  dhcp: not_tested
  metadata: not_tested
  outside: not_tested
  tunnels: seen_working on compute1 gw1
notes: agent.flows.replayed agent.log.errors underlay.ping.quality
outcome: healthy
provisional:
- agent.log.errors@gw1#minions_exited
vms:
  fine: 5
  not_running: 1
warnings:
- vm.port.leftover@gw1#tapc9d32325-ac
