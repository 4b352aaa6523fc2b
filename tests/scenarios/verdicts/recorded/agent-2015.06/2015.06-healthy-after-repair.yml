exit_code: 0
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: seen_working on compute1 gw1
not_checked:
  fleet:
    topology: load_balancers
  nsdb1:
    underlay: kernel.log kernel.messages
outcome: healthy
vms:
  fine: 4
warnings:
- agent.process.uptime@gw1
- api.auth@nsdb1
