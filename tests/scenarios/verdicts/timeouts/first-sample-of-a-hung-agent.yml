exit_code: 2
functions:
  changes: not_tested
  connections: unknown on compute1
  dhcp: unknown on compute1
  metadata: unknown on compute1
  outside: not_tested
  tunnels: unknown on compute1
gaps: 1
incomplete_hosts:
  compute1: partial
not_checked:
  compute1:
    agent: packets.processed
    overlay: datapath.lost flow.drops flow.output_port tunnel.dropped tunnel.errors
      tunnel.traffic
notes: overlay.tunnel.tested
outcome: incomplete
unconfirmed:
- meta.host.answered@compute1
vms:
  fine: 4
  unknown: 3
warnings:
- agent.metadata.requests@compute1#metadata_rejected
- agent.metadata.requests@gw1#metadata_rejected
- meta.host.answered@compute1
- underlay.packets.discarded@compute1#htbDrops
