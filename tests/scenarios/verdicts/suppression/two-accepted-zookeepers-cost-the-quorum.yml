causes:
- breaks: changes connections dhcp outside tunnels
  certainty: inferred
  findings:
  - meta.host.answered@zk1
  - zookeeper.process@zk3
  grouped_by: set
  quotes: agent.log.errors zookeeper.log.errors
  symptoms:
    agent.process.started: compute01 compute02 compute03 compute04 compute05 gw1 gw2
    agent.process.uptime: compute01 compute02 compute03 compute04 compute05 gw1 gw2
    bgp.process: gw1 gw2
    bgp.redundancy: fleet
    nsdb.zookeeper.connect: api1 compute01 compute02 compute03 compute04 compute05
      gw1 gw2
    nsdb.zookeeper.session: api1 compute01 compute02 compute03 compute04 compute05
      gw1 gw2
    underlay.neigh.peers: api1 compute01 compute04
    zookeeper.log.errors: zk2
    zookeeper.mode: zk2 zk3
    zookeeper.quorum: fleet
    zookeeper.ruok: zk3
exit_code: 2
functions:
  changes: broken on compute01 compute02 compute03 compute04 compute05 gw1 gw2
  connections: broken on compute01 compute02 compute03 compute04 compute05 gw1 gw2
  dhcp: broken on compute01 compute02 compute03 compute04 compute05 gw1 gw2
  metadata: not_offered
  outside: broken on gw1 gw2
  tunnels: broken on compute01 compute02 compute03 compute04 compute05 gw1 gw2
gaps: 12
ignored_waivers: meta.waiver.exceeded
incomplete_hosts:
  zk1: not_reached
not_checked:
  api1:
    api: auth http same_cloud writable
  api1 compute01 compute02 compute03 compute04 compute05 gw1 gw2:
    agent: log.level
  compute01 compute02 compute03 compute04 compute05:
    overlay: mtu.dhcp
  compute01 compute02 compute03 compute04 compute05 gw1 gw2:
    overlay: datapath.flows host.alive zone.address zone.member zone.shared
    underlay: addr.tunnel_ip mtu.consistent mtu.headroom route.uplinks
  fleet:
    agent: bindings.agree bindings.flaps bindings.port_active bindings.unique trace.left_on
    bgp: uplink.forwarding uplink.proxy_arp uplink.replies
    overlay: datapath.bound_ports datapath.plugging tunnel.tested vtep.connected vtep.flooding_proxy
      vtep.synced vtep.zone zone.exists
    topology: containers coverage dead_ends disabled load_balancers nodes peering.remote_macs
      peering.route pools port.admin port.bound port.vm_admin promises router.bgp
      router.routes router.state sg.chains sg.leftovers translation vpns
    underlay: conflict.ovs_vswitchd
    vm: guest.state guest.unique port.leftover tap.datapath tap.name tap.up
    zookeeper: followers separate
  gw1 gw2:
    bgp: namespace neigh peer.address prefixes session session.stable uplink.plugged
  zk1:
    meta: evidence.age
    overlay: tunnel.suspect
    underlay: access.apparmor access.selinux addr.mask addr.unique firewall.ports
      identity.unique kernel.conntrack kernel.log kernel.messages kernel.reassembly
      link.admin_up link.aggregation link.arp link.bond link.carrier link.drops link.errors
      link.failover link.filter link.flaps link.oper_up link.queue link.speed link.standalone
      mtu.port name.resolves packets.discarded process.state resource.cpu resource.disk
      resource.iowait resource.load resource.memory resource.usable route.default
      route.rp_filter route.unusual time.fleet time.offset time.sources time.synced
      time.timezone
    vm: tap.mtu
    zookeeper: access config.ensemble config.files config.purge config.timeout connections
      disk latency log.errors mode open_files outstanding process replica.data replica.progress
      ruok
out_of_service: zk1
outcome: faults
