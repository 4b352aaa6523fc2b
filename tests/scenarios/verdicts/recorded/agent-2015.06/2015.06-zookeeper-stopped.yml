causes:
- breaks: changes connections dhcp outside tunnels
  certainty: direct evidence
  findings:
  - zookeeper.process@nsdb1
  grouped_by: set
  quotes: agent.log.errors api.log.errors
  symptoms:
    agent.log.errors: compute1 gw1
    agent.process.started: compute1
    api.http: nsdb1
    nsdb.events.expired: compute1 gw1
    nsdb.zookeeper.connect: compute1 gw1 nsdb1
    nsdb.zookeeper.session: compute1 gw1 nsdb1
    overlay.datapath.lost: compute1
    zookeeper.mode: nsdb1
    zookeeper.quorum: fleet
    zookeeper.ruok: nsdb1
exit_code: 2
functions:
  changes: broken on compute1 gw1 nsdb1
  connections: broken on compute1 gw1
  dhcp: broken on compute1
  metadata: not_offered
  outside: broken on gw1
  tunnels: broken on compute1
gaps: 12
not_checked:
  compute1 gw1:
    agent: config.zk_hosts log.level
    overlay: datapath.flows host.alive mtu.dhcp zone.address zone.member zone.shared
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
    vm: guest.unique port.leftover tap.datapath tap.name tap.up
    zookeeper: separate
  gw1:
    bgp: config namespace routes.advertised uplink.plugged
  nsdb1:
    api: auth same_cloud
    underlay: kernel.log kernel.messages
outcome: faults
