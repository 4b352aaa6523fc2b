causes:
- breaks: outside tunnels
  certainty: direct evidence
  findings:
  - underlay.firewall.ports@hv2#tunnel
  lost_by_ports:
    outside tunnels: 12186fe8 4022b702 5370c7bc 9bd68af0 cb2b702d
  symptoms:
    overlay.tunnel.delivery: hv1
exit_code: 2
functions:
  changes: unknown on hv1
  connections: unknown on hv1
  dhcp: unknown on hv1
  metadata: unknown on hv1
  outside: broken on hv2
  tunnels: broken on hv2
gaps: 2
not_checked:
  db1 db2 db3:
    underlay: kernel.log kernel.messages
  fleet:
    topology: containers load_balancers vpns
  hv1:
    agent: log.errors metadata.requests
    overlay: tunnel.balance
outcome: faults
vms:
  affected: 5
warnings:
- api.auth@db1
