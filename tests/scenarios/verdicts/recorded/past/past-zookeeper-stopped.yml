causes:
- breaks: changes connections dhcp metadata outside tunnels
  certainty: direct evidence
  findings:
  - zookeeper.process@192.0.2.10
  grouped_by: set
  lost_by_ports:
    changes connections dhcp metadata outside tunnels: 0f1fb53c 1a5f3013 299da1f2
      3eafcc23 6fc0c493 c264d94d
    changes connections dhcp metadata tunnels: 13d98def
  quotes: api.log.errors
  symptoms:
    agent.process.midolman: compute1 gw1
    api.http: 192.0.2.10
    nsdb.zookeeper.session: 192.0.2.10 compute1 gw1
    zookeeper.mode: 192.0.2.10
    zookeeper.quorum: fleet
    zookeeper.ruok: 192.0.2.10
exit_code: 2
functions:
  changes: broken on 192.0.2.10 compute1 gw1
  connections: broken on compute1 gw1
  dhcp: broken on compute1 gw1
  metadata: broken on compute1 gw1
  outside: broken on compute1 gw1
  tunnels: broken on compute1 gw1
gaps: 12
not_checked:
  192.0.2.10:
    api: same_cloud
  192.0.2.10 compute1 gw1:
    agent: log.level
  compute1 gw1:
    agent: config.zk_hosts log.errors metadata.requests
    overlay: datapath.flows host.alive mtu.dhcp zone.address zone.member zone.shared
    underlay: addr.tunnel_ip mtu.consistent mtu.headroom route.uplinks
  fleet:
    agent: bindings.agree bindings.flaps bindings.port_active bindings.unique trace.left_on
    bgp: uplink.forwarding uplink.proxy_arp uplink.replies
    overlay: datapath.bound_ports datapath.plugging vtep.connected vtep.flooding_proxy
      vtep.synced vtep.zone zone.exists
    topology: containers coverage dead_ends disabled load_balancers nodes peering.remote_macs
      peering.route pools port.admin port.bound port.vm_admin promises router.bgp
      router.routes router.state sg.chains sg.leftovers translation vpns
    underlay: conflict.ovs_vswitchd
    vm: guest.unique port.leftover tap.datapath tap.name tap.up
    zookeeper: separate
  gw1:
    bgp: namespace uplink.plugged
outcome: faults
vms:
  affected: 7
