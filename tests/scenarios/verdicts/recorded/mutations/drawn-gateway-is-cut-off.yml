causes:
- breaks: changes connections dhcp outside tunnels
  certainty: possible
  findings:
  - overlay.host.alive@gw1
  lost_by_ports:
    changes connections dhcp outside tunnels: bbddbd57 d384a947
    outside: e694aa37 ea95a7d8
  may_follow_from: agent.config.zk_hosts agent.host_id.unique agent.process.midolman
    agent.process.stopping agent.process.uptime meta.host.answered nsdb.zookeeper.connect
    nsdb.zookeeper.session
  symptoms:
    connectivity.gateway.outside: compute1
exit_code: 2
functions:
  changes: broken on gw1
  connections: broken on gw1
  dhcp: broken on gw1
  metadata: not_offered
  outside: broken on gw1
  tunnels: broken on gw1
gaps: 1
incomplete_hosts:
  gw1: not_reached
not_checked:
  fleet:
    bgp: redundancy uplink.replies
    topology: sync
  gw1:
    agent: bindings.port_active config.files config.zk_hosts flows.topology host_id.unique
      jvm.memory log.errors log.files log.level metadata.nova metadata.proxy metadata.requests
      packets.processed process.midolman process.started process.stopping process.uptime
      process.wdog tools.left version.fleet
    bgp: config listen log.errors namespace neigh ns.link peer.address prefixes process
      routes.advertised routes.default session session.stable
    connectivity: agent.arp agent.dhcp agent.forwarding agent.port
    meta: evidence.age inventory.agent
    nsdb: events.expired zookeeper.connect zookeeper.session
    overlay: datapath.base_ports datapath.bound_ports datapath.exists datapath.flows
      datapath.lost datapath.messages datapath.upcalls flow.drops flow.output_port
      mtu.dhcp tunnel.dropped tunnel.errors tunnel.suspect tunnel.traffic tunnel.udp_port
    topology: port.bound
    underlay: access.apparmor access.selinux addr.mask addr.tunnel_ip addr.unique
      conflict.datapath conflict.ovs_vswitchd firewall.ports identity.unique ipsec.policy
      kernel.conntrack kernel.log kernel.messages kernel.ovs_loaded kernel.ovs_matches
      kernel.reassembly link.admin_up link.aggregation link.arp link.bond link.carrier
      link.drops link.errors link.failover link.filter link.flaps link.lro_off link.oper_up
      link.queue link.speed link.standalone mtu.consistent mtu.headroom mtu.path mtu.port
      mtu.route mtu.uplink name.resolves packets.discarded ping.duplicates ping.peer
      ping.quality port.conflict process.state resource.cpu resource.disk resource.iowait
      resource.load resource.memory resource.usable route.default route.peers route.rp_filter
      route.unusual time.fleet time.offset time.sources time.synced time.timezone
    vm: tap.datapath tap.mtu tap.name tap.up
    zookeeper: clients_present
notes: agent.flows.replayed connectivity.times overlay.tunnel.tested
outcome: faults
unconfirmed:
- meta.host.answered@gw1
vms:
  affected: 4
warnings:
- api.auth@controller
- underlay.time.synced@controller
