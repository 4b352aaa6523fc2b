exit_code: 0
functions:
  changes: not_tested
  connections: seen_working on compute1 gw1
  dhcp: not_tested
  metadata: not_offered
  outside: seen_working on gw1 gw2
  tunnels: seen_working on compute1 gw1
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
notes: agent.flows.replayed agent.packets.processed
outcome: healthy
unconfirmed:
- meta.host.answered@192.0.2.33
- meta.host.answered@compute1
- meta.host.answered@gw1
- meta.host.answered@gw2
vms:
  fine: 4
warnings:
- api.auth@controller
- meta.host.answered@192.0.2.33
- meta.host.answered@compute1
- meta.host.answered@gw1
- meta.host.answered@gw2
