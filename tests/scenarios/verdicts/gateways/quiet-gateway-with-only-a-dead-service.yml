exit_code: 2
functions:
  changes: not_tested
  connections: seen_working on compute1
  dhcp: not_tested
  metadata: not_offered
  outside: unknown on gw2
  tunnels: seen_working on compute1 gw1
gaps: 1
incomplete_hosts:
  192.0.2.33: partial
  compute1: partial
  gw1: partial
  gw2: partial
not_checked:
  fleet:
    topology: sync
  gw1 gw2:
    bgp: listen
    underlay: port.conflict
  gw2:
    bgp: uplink.delivery
notes: agent.flows.replayed agent.packets.processed overlay.tunnel.tested
outcome: incomplete
unconfirmed:
- meta.host.answered@192.0.2.33
- meta.host.answered@compute1
- meta.host.answered@gw1
- meta.host.answered@gw2
vms:
  unknown: 4
warnings:
- api.auth@controller
- meta.host.answered@192.0.2.33
- meta.host.answered@compute1
- meta.host.answered@gw1
- meta.host.answered@gw2
