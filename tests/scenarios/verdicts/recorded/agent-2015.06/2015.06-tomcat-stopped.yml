causes:
- breaks: changes
  certainty: direct evidence
  findings:
  - api.process@nsdb1
  symptoms:
    api.http: nsdb1
    nsdb.zookeeper.session: nsdb1
exit_code: 2
functions:
  changes: broken on nsdb1
  connections: unknown
  dhcp: unknown on compute1 gw1
  metadata: not_offered
  outside: unknown
  tunnels: unknown on compute1 gw1
gaps: 9
not_checked:
  compute1 gw1:
    overlay: host.alive mtu.dhcp zone.address zone.member zone.shared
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
  gw1:
    bgp: config namespace routes.advertised uplink.plugged
  nsdb1:
    api: same_cloud
    underlay: kernel.log kernel.messages
outcome: faults
