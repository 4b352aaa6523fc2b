causes:
- breaks: outside tunnels
  certainty: direct evidence
  findings:
  - underlay.firewall.ports@gw1#tunnel
  lost_by_ports:
    outside tunnels: 35e08a34 9fbc344f a02cac13 cfe13a5b
  symptoms:
    overlay.tunnel.delivery: compute1
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: broken on gw1
  tunnels: broken on gw1
gaps: 1
not_checked:
  compute1:
    overlay: tunnel.balance
  fleet:
    topology: load_balancers
  nsdb1:
    underlay: kernel.log kernel.messages
outcome: faults
vms:
  affected: 4
warnings:
- api.auth@nsdb1
