exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: unknown on gw2
  tunnels: seen_working on compute1 gw1
gaps: 1
incomplete_hosts:
  192.0.2.32: partial
  192.0.2.33: partial
not_checked:
  gw2:
    bgp: session
notes: agent.flows.replayed overlay.tunnel.tested
outcome: incomplete
unconfirmed:
- meta.host.answered@192.0.2.32
- meta.host.answered@192.0.2.33
vms:
  fine: 4
warnings:
- bgp.redundancy@
- meta.host.answered@192.0.2.32
- meta.host.answered@192.0.2.33
