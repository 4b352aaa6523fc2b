exit_code: 2
functions:
  changes: unknown on compute1 compute2 gw1
  connections: unknown on compute1 compute2 gw1
  dhcp: unknown on compute1 compute2 gw1
  metadata: unknown on compute1 compute2
  outside: unknown on gw1
  tunnels: unknown on compute1 compute2 gw1
gaps: 5
incomplete_hosts:
  compute1: not_reached
  compute2: not_reached
  gw1: not_reached
not_checked:
  compute1 compute2:
    agent: metadata.nova metadata.proxy
    overlay: mtu.dhcp tunnel.traffic
    vm: guest.state tap.datapath tap.up
  compute1 compute2 gw1:
    agent: bindings.port_active config.files config.zk_hosts flows.topology host_id.unique
      jvm.memory log.errors log.files metadata.requests packets.processed process.midolman
      process.started process.stopping process.uptime process.wdog tools.left version.fleet
    meta: inventory.agent
    overlay: datapath.base_ports datapath.bound_ports datapath.exists datapath.flows
      datapath.lost datapath.messages datapath.upcalls flow.drops flow.output_port
      tunnel.dropped tunnel.errors tunnel.udp_port
    topology: port.bound
    underlay: addr.tunnel_ip conflict.datapath conflict.ovs_vswitchd ipsec.policy
      kernel.ovs_loaded kernel.ovs_matches mtu.consistent mtu.headroom mtu.route port.conflict
      resource.usable route.peers route.uplinks
    vm: tap.name
    zookeeper: clients_present
  compute1 compute2 gw1 nsdb1:
    agent: log.level
    meta: evidence.age
    nsdb: events.expired zookeeper.session
    overlay: tunnel.suspect
    underlay: access.apparmor access.selinux addr.mask addr.unique firewall.ports
      identity.unique kernel.conntrack kernel.log kernel.messages kernel.reassembly
      link.admin_up link.aggregation link.arp link.bond link.carrier link.drops link.errors
      link.failover link.filter link.flaps link.oper_up link.queue link.speed link.standalone
      mtu.port name.resolves packets.discarded process.state resource.cpu resource.disk
      resource.iowait resource.load resource.memory route.default route.rp_filter
      route.unusual time.fleet time.offset time.sources time.synced time.timezone
    vm: tap.mtu
  fleet:
    agent: connections.replies flows.replayed
    bgp: redundancy uplink.admission uplink.delivery uplink.replies
    overlay: flow_state.delivery
    zookeeper: quorum separate
  gw1:
    bgp: config listen log.errors namespace neigh ns.link peer.address prefixes process
      routes.advertised routes.default session session.stable
    underlay: link.lro_off mtu.uplink
  nsdb1:
    api: config.files log.errors process same_cloud
    zookeeper: access config.ensemble config.files config.purge config.timeout connections
      disk latency log.errors mode open_files outstanding process replica.data replica.progress
      ruok
notes: overlay.tunnel.tested
outcome: faults
trace:
  decided_by: 26f2cbc5-90e4-5d5e-9d5c-930d14805910
  hosts: compute1
  kind: blocked
  outcome: broken
  simulated: blocked
unconfirmed:
- meta.host.answered@compute1
- meta.host.answered@compute2
- meta.host.answered@gw1
vms:
  unknown: 4
warnings:
- api.auth@nsdb1
