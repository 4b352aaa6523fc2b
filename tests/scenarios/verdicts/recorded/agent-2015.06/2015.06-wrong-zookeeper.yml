causes:
- breaks: changes connections dhcp outside tunnels
  certainty: direct evidence
  findings:
  - agent.config.zk_hosts@gw1
  lost_by_ports:
    changes connections dhcp outside tunnels: 35e08a34 a02cac13
    outside: 9fbc344f cfe13a5b
  quotes: agent.log.errors
  symptoms:
    agent.bindings.port_active: gw1
    agent.process.started: gw1
    nsdb.zookeeper.connect: gw1
    nsdb.zookeeper.session: gw1
    overlay.datapath.base_ports: gw1
    overlay.datapath.bound_ports: gw1
    overlay.datapath.exists: gw1
    overlay.datapath.plugging: gw1
    overlay.host.alive: gw1
    underlay.neigh.peers: gw1
    vm.tap.datapath: gw1
exit_code: 2
functions:
  changes: broken on gw1
  connections: broken on gw1
  dhcp: broken on gw1
  metadata: not_offered
  outside: broken on gw1
  tunnels: broken on gw1
gaps: 3
incomplete_hosts:
  gw1: partial
not_checked:
  fleet:
    topology: load_balancers
  gw1:
    agent: log.level
    overlay: datapath.flows flow.drops flow.output_port mtu.dhcp tunnel.udp_port
    underlay: link.lro_off
  nsdb1:
    nsdb: zookeeper.connect
    underlay: kernel.log kernel.messages
notes: overlay.tunnel.tested
outcome: faults
unconfirmed:
- meta.host.answered@gw1
unexplained:
- agent.log.errors@compute1
vms:
  affected: 4
warnings:
- api.auth@nsdb1
- meta.host.answered@gw1
- underlay.packets.discarded@gw1#IpOutDiscards
