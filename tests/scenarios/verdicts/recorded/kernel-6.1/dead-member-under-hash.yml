causes:
- breaks: tunnels
  certainty: inferred
  findings:
  - underlay.ping.peer@compute1>compute2#172.16.2.42
  - underlay.ping.peer@compute2>compute1#172.16.1.41
  - underlay.ping.peer@gw1>compute1#172.16.1.41
  grouped_by: multipath
  lost_by_ports:
    tunnels: 45905c6d
exit_code: 2
functions:
  changes: unknown on compute1 compute2 gw1
  connections: unknown on compute1 compute2 gw1
  dhcp: unknown on compute1 compute2 gw1
  metadata: not_offered
  outside: unknown on gw1
  tunnels: broken on compute1
gaps: 17
incomplete_hosts:
  gw1: partial
not_checked:
  api1:
    api: config.files log.errors
  api1 compute1 compute2 gw1 zk1:
    meta: evidence.age
    underlay: access.apparmor access.selinux name.resolves resource.disk time.offset
      time.sources time.synced time.timezone
  compute1 compute2:
    overlay: tunnel.traffic
    vm: tap.datapath
  compute1 compute2 gw1:
    agent: config.files jvm.memory log.files packets.processed tools.left version.fleet
    overlay: datapath.base_ports datapath.bound_ports datapath.exists datapath.flows
      datapath.lost datapath.plugging flow.drops flow.output_port tunnel.dropped tunnel.errors
      tunnel.udp_port
    underlay: conflict.datapath conflict.ovs_vswitchd kernel.ovs_loaded kernel.ovs_matches
      port.conflict
  fleet:
    bgp: redundancy
    topology: load_balancers
  gw1:
    agent: config.zk_hosts host_id.unique log.errors log.level metadata.requests process.midolman
      process.started process.stopping process.uptime process.wdog
    bgp: config listen log.errors namespace neigh ns.link peer.address prefixes process
      routes.advertised routes.default session session.stable
    nsdb: events.expired zookeeper.session
    overlay: datapath.messages
    underlay: firewall.ports kernel.conntrack kernel.log kernel.messages link.aggregation
      link.bond link.failover link.flaps link.lro_off link.speed mtu.route process.state
      resource.memory route.default route.peers route.unusual
    zookeeper: clients_present
  zk1:
    zookeeper: config.files disk
notes: overlay.tunnel.tested
outcome: faults
unconfirmed:
- meta.host.answered@gw1
vms:
  affected: 1
  unknown: 1
warnings:
- meta.host.answered@gw1
- underlay.link.bond@compute2#bond0
