causes:
- breaks: changes connections dhcp outside tunnels
  certainty: direct evidence
  findings:
  - zookeeper.process@192.0.2.31
  - zookeeper.process@192.0.2.32
  grouped_by: set
  lost_by_ports:
    changes connections dhcp outside tunnels: 4b593387 9941e421 a82677da c25d40f7
  quotes: zookeeper.log.errors
  symptoms:
    agent.process.midolman: compute1 gw1
    api.http: controller
    nsdb.zookeeper.connect: compute1 controller gw1
    nsdb.zookeeper.session: compute1 controller gw1
    overlay.datapath.lost: compute1 gw1
    zookeeper.log.errors: 192.0.2.33
    zookeeper.mode: 192.0.2.31 192.0.2.32 192.0.2.33
    zookeeper.quorum: fleet
    zookeeper.ruok: 192.0.2.31 192.0.2.32
- breaks: changes
  certainty: direct evidence
  findings:
  - api.process@controller
  symptoms:
    api.http: controller
    nsdb.zookeeper.session: controller
exit_code: 2
functions:
  changes: broken on 192.0.2.31 192.0.2.32 192.0.2.33 compute1 controller gw1
  connections: broken on compute1 gw1
  dhcp: broken on compute1 gw1
  metadata: not_offered
  outside: broken on compute1 gw1
  tunnels: broken on compute1 gw1
gaps: 15
incomplete_hosts:
  192.0.2.31: partial
  192.0.2.32: partial
  192.0.2.33: partial
  gw1: partial
  gw2: not_reached
not_checked:
  compute1 controller gw1 gw2:
    agent: log.level
  compute1 gw1:
    overlay: mtu.dhcp
  compute1 gw1 gw2:
    agent: log.errors metadata.requests
    overlay: datapath.flows host.alive zone.address zone.member zone.shared
    underlay: addr.tunnel_ip mtu.consistent mtu.headroom route.uplinks
  controller:
    api: log.errors same_cloud
  fleet:
    agent: bindings.agree bindings.flaps bindings.port_active bindings.unique trace.left_on
    bgp: redundancy uplink.forwarding uplink.proxy_arp uplink.replies
    overlay: datapath.bound_ports datapath.plugging tunnel.tested vtep.connected vtep.flooding_proxy
      vtep.synced vtep.zone zone.exists
    topology: containers coverage dead_ends disabled load_balancers nodes peering.remote_macs
      peering.route pools port.admin port.bound port.vm_admin promises router.bgp
      router.routes router.state sg.chains sg.leftovers translation vpns
    underlay: conflict.ovs_vswitchd
    vm: guest.unique port.leftover tap.datapath tap.name tap.up
    zookeeper: separate
  gw1 gw2:
    bgp: namespace uplink.plugged
  gw2:
    agent: config.files config.zk_hosts flows.topology host_id.unique jvm.memory log.files
      packets.processed process.midolman process.started process.stopping process.uptime
      process.wdog tools.left version.fleet
    bgp: config listen log.errors neigh ns.link peer.address prefixes process routes.advertised
      routes.default session session.stable
    meta: evidence.age inventory.agent
    nsdb: events.expired zookeeper.connect zookeeper.session
    overlay: datapath.base_ports datapath.exists datapath.lost datapath.messages datapath.upcalls
      flow.drops flow.output_port tunnel.dropped tunnel.errors tunnel.suspect tunnel.udp_port
    underlay: access.apparmor access.selinux addr.mask addr.unique conflict.datapath
      firewall.ports identity.unique ipsec.policy kernel.conntrack kernel.log kernel.messages
      kernel.ovs_loaded kernel.ovs_matches kernel.reassembly link.admin_up link.aggregation
      link.arp link.bond link.carrier link.drops link.errors link.failover link.filter
      link.flaps link.lro_off link.oper_up link.queue link.speed link.standalone mtu.port
      mtu.uplink name.resolves packets.discarded port.conflict process.state resource.cpu
      resource.disk resource.iowait resource.load resource.memory resource.usable
      route.default route.rp_filter route.unusual time.fleet time.offset time.sources
      time.synced time.timezone
    vm: tap.mtu
notes: ' agent.flows.replayed'
out_of_service: gw2
outcome: faults
unconfirmed:
- meta.host.answered@192.0.2.31
- meta.host.answered@192.0.2.32
- meta.host.answered@192.0.2.33
- meta.host.answered@gw1
- meta.host.answered@gw2
vms:
  affected: 4
warnings:
- meta.host.answered@192.0.2.31
- meta.host.answered@192.0.2.32
- meta.host.answered@192.0.2.33
- meta.host.answered@gw1
