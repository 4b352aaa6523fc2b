causes:
- breaks: outside
  certainty: direct evidence
  findings:
  - meta.host.answered@gw2
  symptoms:
    bgp.redundancy: fleet
    overlay.host.alive: gw2
    underlay.neigh.peers: compute03
    underlay.ping.peer: compute01 compute02 compute03 compute04 compute05 gw1
- breaks: outside
  certainty: inferred
  findings:
  - bgp.neigh@gw1#203.0.113.1
  symptoms:
    bgp.redundancy: fleet
    bgp.session: gw1
exit_code: 2
functions:
  changes: unknown on gw2
  connections: unknown on gw2
  dhcp: unknown on gw2
  metadata: not_offered
  outside: broken on gw1 gw2
  tunnels: unknown on gw2
gaps: 1
incomplete_hosts:
  gw2: not_reached
not_checked:
  fleet:
    bgp: uplink.replies
  gw2:
    agent: bindings.port_active config.files config.zk_hosts flows.topology host_id.unique
      jvm.memory log.errors log.files log.level metadata.requests packets.processed
      process.midolman process.started process.stopping process.uptime process.wdog
      tools.left version.fleet
    bgp: config listen log.errors namespace neigh ns.link peer.address prefixes process
      routes.advertised routes.default session session.stable
    meta: evidence.age inventory.agent
    nsdb: events.expired zookeeper.connect zookeeper.session
    overlay: datapath.base_ports datapath.bound_ports datapath.exists datapath.flows
      datapath.lost datapath.messages datapath.upcalls flow.drops flow.output_port
      tunnel.dropped tunnel.errors tunnel.suspect tunnel.udp_port
    topology: port.bound
    underlay: access.apparmor access.selinux addr.mask addr.tunnel_ip addr.unique
      conflict.datapath conflict.ovs_vswitchd firewall.ports identity.unique ipsec.policy
      kernel.conntrack kernel.log kernel.messages kernel.ovs_loaded kernel.ovs_matches
      kernel.reassembly link.admin_up link.aggregation link.arp link.bond link.carrier
      link.drops link.errors link.failover link.filter link.flaps link.lro_off link.oper_up
      link.queue link.speed link.standalone mtu.consistent mtu.headroom mtu.path mtu.port
      mtu.route mtu.uplink name.resolves packets.discarded ping.duplicates ping.peer
      port.conflict process.state resource.cpu resource.disk resource.iowait resource.load
      resource.memory resource.usable route.default route.peers route.rp_filter route.unusual
      time.fleet time.offset time.sources time.synced time.timezone
    vm: tap.mtu tap.name
    zookeeper: clients_present
notes: overlay.tunnel.tested
out_of_service: gw2
outcome: faults
vms:
  fine: 29
