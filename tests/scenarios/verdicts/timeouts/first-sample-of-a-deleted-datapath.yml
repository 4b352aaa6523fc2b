causes:
- breaks: changes connections dhcp metadata outside tunnels
  certainty: inferred
  findings:
  - overlay.datapath.exists@hv1
  lost_by_ports:
    changes connections dhcp metadata outside tunnels: 12186fe8 9bd68af0
  symptoms:
    agent.metadata.proxy: hv1
    overlay.datapath.base_ports: hv1
    overlay.datapath.bound_ports: hv1
    overlay.datapath.plugging: hv1
    vm.tap.datapath: hv1
exit_code: 2
functions:
  changes: broken on hv1
  connections: broken on hv1
  dhcp: broken on hv1
  metadata: broken on hv1
  outside: broken on hv1
  tunnels: broken on hv1
gaps: 3
incomplete_hosts:
  hv1: partial
not_checked:
  db1 db2 db3:
    underlay: kernel.log kernel.messages
  fleet:
    topology: containers load_balancers vpns
  hv1:
    agent: packets.processed
    overlay: datapath.flows datapath.lost flow.drops flow.output_port tunnel.dropped
      tunnel.errors tunnel.traffic
notes: overlay.tunnel.tested
outcome: faults
unconfirmed:
- meta.host.answered@hv1
vms:
  affected: 2
  fine: 3
warnings:
- api.auth@db1
- meta.host.answered@hv1
