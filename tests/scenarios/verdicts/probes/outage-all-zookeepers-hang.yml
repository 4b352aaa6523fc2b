causes:
- breaks: changes connections
  certainty: inferred
  findings:
  - zookeeper.ruok@zk1
  - zookeeper.ruok@zk2
  - zookeeper.ruok@zk3
  grouped_by: set
  symptoms:
    api.http: api1
    zookeeper.mode: zk1 zk2 zk3
    zookeeper.quorum: fleet
exit_code: 2
functions:
  changes: broken on api1 zk1 zk2 zk3
  connections: broken
  dhcp: unknown on compute1 compute2 compute3 compute4 compute5 compute6
  metadata: not_offered
  outside: unknown
  tunnels: unknown on compute1 compute2 compute3 compute4 compute5 compute6
gaps: 6
not_checked:
  api1:
    api: same_cloud
  api1 compute1 compute2 compute3 compute4 compute5 compute6:
    agent: log.level
  compute1 compute2 compute3 compute4 compute5 compute6:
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
outcome: faults
