causes:
- breaks: changes connections dhcp metadata outside tunnels
  certainty: direct evidence
  findings:
  - zookeeper.process@db2
  - zookeeper.process@db3
  grouped_by: set
  quotes: agent.log.errors zookeeper.log.errors
  symptoms:
    agent.log.errors: hv1 hv2
    agent.metadata.proxy: hv1 hv2
    agent.process.started: hv1 hv2
    agent.process.uptime: hv1 hv2
    api.http: db1
    nsdb.zookeeper.connect: db1 hv1 hv2
    nsdb.zookeeper.session: db1 hv1 hv2
    overlay.datapath.lost: hv1 hv2
    zookeeper.log.errors: db1
    zookeeper.mode: db1 db2 db3
    zookeeper.quorum: fleet
    zookeeper.ruok: db2 db3
- breaks: changes
  certainty: direct evidence
  findings:
  - api.process@db1
  symptoms:
    api.http: db1
    nsdb.zookeeper.session: db1
exit_code: 2
functions:
  changes: broken on db1 db2 db3 hv1 hv2
  connections: broken on hv1 hv2
  dhcp: broken on hv1 hv2
  metadata: broken on hv1 hv2
  outside: broken on hv2
  tunnels: broken on hv1 hv2
gaps: 11
incomplete_hosts:
  db1: partial
  hv1: partial
  hv2: partial
not_checked:
  db1:
    api: log.errors same_cloud
  db1 db2 db3:
    underlay: kernel.log kernel.messages
  db1 hv1 hv2:
    agent: log.level
  fleet:
    agent: bindings.agree bindings.flaps bindings.port_active bindings.unique trace.left_on
    bgp: uplink.forwarding uplink.proxy_arp uplink.replies
    overlay: datapath.bound_ports datapath.plugging tunnel.tested vtep.connected vtep.flooding_proxy
      vtep.synced vtep.zone zone.exists
    topology: containers coverage dead_ends disabled load_balancers nodes peering.remote_macs
      peering.route pools port.admin port.bound port.vm_admin promises router.bgp
      router.routes router.state sg.chains sg.leftovers translation vpns
    underlay: conflict.ovs_vswitchd
    vm: guest.unique port.leftover tap.datapath tap.name tap.up
    zookeeper: separate
  hv1 hv2:
    overlay: datapath.flows host.alive mtu.dhcp zone.address zone.member zone.shared
    underlay: addr.tunnel_ip mtu.consistent mtu.headroom route.uplinks
  hv2:
    bgp: namespace uplink.plugged
outcome: faults
unconfirmed:
- meta.host.answered@db1
- meta.host.answered@hv1
- meta.host.answered@hv2
warnings:
- meta.host.answered@db1
- meta.host.answered@hv1
- meta.host.answered@hv2
