causes:
- breaks: outside tunnels
  certainty: direct evidence
  findings:
  - underlay.route.peers@compute1>gw1#192.0.2.21
  lost_by_ports:
    outside tunnels: 9fbc344f cfe13a5b
  symptoms:
    overlay.tunnel.delivery: compute1
    overlay.tunnel.errors: compute1
    underlay.ping.peer: compute1
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: broken on compute1
  tunnels: broken on compute1
not_checked:
  fleet:
    topology: load_balancers
  nsdb1:
    underlay: kernel.log kernel.messages
outcome: faults
vms:
  affected: 2
  fine: 2
warnings:
- api.auth@nsdb1
