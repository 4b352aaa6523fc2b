causes:
- breaks: outside tunnels
  certainty: possible
  findings:
  - overlay.tunnel.delivery@compute1>gw1#192.0.2.21
  lost_by_ports:
    outside tunnels: 9fbc344f cfe13a5b
    tunnels: 35e08a34 a02cac13
  may_follow_from: ' underlay.firewall.ports'
exit_code: 2
functions:
  changes: not_tested
  connections: unknown on gw1
  dhcp: not_tested
  metadata: not_offered
  outside: broken on compute1
  tunnels: broken on compute1 gw1
gaps: 2
not_checked:
  compute1:
    overlay: tunnel.balance
  fleet:
    topology: load_balancers
  gw1:
    underlay: firewall.ports
  nsdb1:
    underlay: kernel.log kernel.messages
outcome: faults
vms:
  affected: 4
warnings:
- api.auth@nsdb1
