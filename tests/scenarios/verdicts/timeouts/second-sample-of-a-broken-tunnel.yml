exit_code: 2
functions:
  changes: not_tested
  connections: unknown on gw1
  dhcp: unknown on gw1
  metadata: not_offered
  outside: unknown on gw1
  tunnels: unknown on gw1
gaps: 1
incomplete_hosts:
  192.0.2.31: partial
  192.0.2.32: partial
  192.0.2.33: partial
  gw1: partial
  gw2: partial
not_checked:
  compute1:
    overlay: tunnel.delivery tunnel.destination
  gw1:
    agent: packets.processed
    overlay: datapath.lost flow.drops flow.output_port tunnel.dropped tunnel.errors
      tunnel.traffic
  gw2:
    bgp: listen
    underlay: port.conflict
notes: agent.flows.replayed overlay.tunnel.tested
outcome: incomplete
unconfirmed:
- meta.host.answered@192.0.2.31
- meta.host.answered@192.0.2.32
- meta.host.answered@192.0.2.33
- meta.host.answered@gw1
- meta.host.answered@gw2
vms:
  unknown: 4
warnings:
- meta.host.answered@192.0.2.31
- meta.host.answered@192.0.2.32
- meta.host.answered@192.0.2.33
- meta.host.answered@gw1
- meta.host.answered@gw2
