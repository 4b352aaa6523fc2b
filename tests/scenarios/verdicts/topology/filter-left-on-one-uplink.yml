causes:
- breaks: outside
  certainty: direct evidence
  findings:
  - topology.promises@
  lost_by_ports:
    outside: 48e41516 a92a5839 c60e63a6
exit_code: 2
functions:
  balancers: not_tested
  changes: unknown on compute1 compute2 gw1 gw2
  connections: unknown on compute1 compute2 gw1 gw2
  dhcp: unknown on compute1 compute2 gw1 gw2
  metadata: not_offered
  outside: broken
  tunnels: unknown on compute1 compute2 gw1 gw2
gaps: 6
not_checked:
  api1:
    api: config.files http log.errors process same_cloud writable
    underlay: link.admin_up link.carrier link.drops link.errors link.oper_up
  api1 compute1 compute2 gw1 gw2:
    agent: log.level
    meta: evidence.age
    nsdb: events.expired zookeeper.session
    underlay: access.apparmor access.selinux addr.mask addr.unique firewall.ports
      identity.unique kernel.conntrack kernel.log kernel.messages kernel.reassembly
      link.aggregation link.bond link.failover name.resolves packets.discarded process.state
      resource.cpu resource.disk resource.iowait resource.load resource.memory route.default
      route.rp_filter route.unusual time.fleet time.offset time.sources time.synced
      time.timezone
  api1 gw1 gw2:
    underlay: link.flaps link.speed
  compute1 compute2:
    overlay: mtu.dhcp tunnel.traffic
    vm: tap.datapath
  compute1 compute2 gw1 gw2:
    agent: config.files config.zk_hosts jvm.memory log.errors log.files packets.processed
      process.midolman process.started process.stopping process.uptime process.wdog
      tools.left version.fleet
    overlay: datapath.base_ports datapath.bound_ports datapath.exists datapath.flows
      datapath.lost datapath.messages flow.drops flow.output_port tunnel.dropped tunnel.errors
      tunnel.udp_port
    underlay: addr.tunnel_ip conflict.datapath conflict.ovs_vswitchd kernel.ovs_loaded
      kernel.ovs_matches mtu.consistent mtu.headroom port.conflict route.peers route.uplinks
  fleet:
    bgp: redundancy
    topology: sync
  gw1 gw2:
    bgp: config listen log.errors namespace neigh ns.link peer.address prefixes process
      routes.advertised routes.default session session.stable
    underlay: link.lro_off
notes: overlay.tunnel.tested
outcome: faults
vms:
  affected: 3
  unknown: 5
