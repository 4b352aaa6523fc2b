exit_code: 2
functions:
  balancers: not_tested
  changes: unknown on compute1
  connections: unknown on compute1
  dhcp: unknown on compute1
  metadata: unknown on compute1
  outside: not_tested
  tunnels: unknown on compute1
gaps: 3
incomplete_hosts:
  compute1: partial
not_checked:
  compute1:
    agent: flows.topology packets.processed
    overlay: datapath.base_ports datapath.bound_ports datapath.exists datapath.flows
      datapath.lost datapath.plugging flow.drops flow.output_port tunnel.dropped tunnel.errors
      tunnel.traffic
    underlay: conflict.datapath conflict.ovs_vswitchd
    vm: tap.datapath
  gw1:
    overlay: tunnel.delivery tunnel.destination
notes: agent.flows.replayed overlay.tunnel.tested
outcome: incomplete
unconfirmed:
- meta.host.answered@compute1
vms:
  fine: 3
  unknown: 3
warnings:
- meta.host.answered@compute1
