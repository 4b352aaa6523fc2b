exit_code: 0
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: seen_working on compute1 gw1
incomplete_hosts:
  gw1: partial
not_checked:
  fleet:
    topology: load_balancers
  gw1:
    bgp: listen
    underlay: port.conflict
  nsdb1:
    underlay: kernel.log kernel.messages
outcome: healthy
unconfirmed:
- meta.host.answered@gw1
vms:
  fine: 4
warnings:
- api.auth@nsdb1
- meta.host.answered@gw1
