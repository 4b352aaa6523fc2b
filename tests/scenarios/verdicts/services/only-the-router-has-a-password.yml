causes:
- certainty: inferred
  findings:
  - bgp.session@gw2#198.51.100.5
  only_capacity: true
  quotes: bgp.log.errors underlay.kernel.log
  symptoms:
    bgp.redundancy: fleet
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: seen_working on compute1 gw1
incomplete_hosts:
  192.0.2.32: partial
  192.0.2.33: partial
notes: agent.flows.replayed overlay.tunnel.tested
outcome: faults
unconfirmed:
- meta.host.answered@192.0.2.32
- meta.host.answered@192.0.2.33
vms:
  fine: 4
warnings:
- meta.host.answered@192.0.2.32
- meta.host.answered@192.0.2.33
