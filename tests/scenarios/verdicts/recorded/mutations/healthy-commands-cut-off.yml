exit_code: 2
functions:
  changes: unknown on compute1 gw1
  connections: unknown on compute1 gw1
  dhcp: unknown on compute1 gw1
  metadata: not_offered
  outside: unknown on gw1
  tunnels: unknown on compute1 gw1
gaps: 3
incomplete_hosts:
  compute1: partial
  controller: partial
  gw1: partial
not_checked:
  compute1:
    agent: config.files host_id.unique tools.left
  compute1 controller gw1:
    agent: log.level
  compute1 gw1:
    agent: config.zk_hosts flows.topology jvm.memory log.errors log.files metadata.requests
      packets.processed process.midolman process.started process.stopping process.uptime
      process.wdog version.fleet
    nsdb: events.expired zookeeper.connect zookeeper.session
    overlay: datapath.flows datapath.lost datapath.messages datapath.upcalls flow.drops
      flow.output_port tunnel.dropped tunnel.errors tunnel.traffic tunnel.udp_port
    underlay: access.apparmor access.selinux ipsec.policy kernel.conntrack kernel.log
      kernel.messages kernel.ovs_loaded kernel.ovs_matches link.aggregation link.bond
      link.failover link.flaps link.speed mtu.route name.resolves port.conflict process.state
      resource.disk resource.memory route.default route.peers route.unusual time.offset
      time.synced
    vm: guest.state
    zookeeper: clients_present
  controller:
    api: same_cloud
  fleet:
    agent: connections.replies flows.replayed
    bgp: redundancy uplink.admission uplink.delivery
    overlay: flow_state.delivery
    topology: sync
  gw1:
    bgp: config listen log.errors namespace neigh ns.link peer.address prefixes process
      routes.advertised routes.default session session.stable
    overlay: datapath.base_ports datapath.bound_ports datapath.exists datapath.plugging
    underlay: conflict.datapath conflict.ovs_vswitchd firewall.ports link.lro_off
      link.queue time.sources
    vm: tap.datapath
notes: overlay.tunnel.tested
outcome: incomplete
unconfirmed:
- meta.host.answered@compute1
- meta.host.answered@controller
- meta.host.answered@gw1
vms:
  unknown: 4
warnings:
- api.auth@controller
- meta.host.answered@compute1
- meta.host.answered@controller
- meta.host.answered@gw1
- underlay.time.sources@controller
