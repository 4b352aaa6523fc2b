causes:
- breaks: connections dhcp metadata outside tunnels
  certainty: direct evidence
  findings:
  - topology.port.bound@compute1#tapb56aac0d-da
  lost_by_ports:
    connections dhcp metadata outside tunnels: b56aac0d
exit_code: 2
functions:
  changes: unknown on 192.0.2.10
  connections: broken on compute1
  dhcp: broken on compute1
  metadata: broken on compute1
  outside: broken on compute1
  tunnels: broken on compute1
gaps: 5
locate:
  deciding:
  - binding
  owner: operator
  ports:
    b56aac0d:
      binding: broken
      groups: works
not_checked:
  192.0.2.10:
    agent: log.level
    api: config.files http log.errors process same_cloud writable
    meta: evidence.age
    nsdb: events.expired zookeeper.connect zookeeper.session
    overlay: tunnel.suspect
    underlay: access.apparmor access.selinux addr.mask addr.unique firewall.ports
      identity.unique kernel.conntrack kernel.log kernel.messages kernel.reassembly
      link.admin_up link.aggregation link.arp link.bond link.carrier link.drops link.errors
      link.failover link.filter link.flaps link.oper_up link.queue link.speed link.standalone
      mtu.port packets.discarded process.state resource.cpu resource.disk resource.iowait
      resource.load resource.memory route.default route.rp_filter route.unusual time.offset
      time.sources time.synced time.timezone
    vm: tap.mtu
    zookeeper: access config.ensemble config.files config.purge config.timeout connections
      disk latency log.errors mode open_files outstanding process replica.data replica.progress
      ruok
  192.0.2.10 compute1 gw1:
    underlay: name.resolves
  compute1 gw1:
    agent: config.zk_hosts
    zookeeper: clients_present
  fleet:
    zookeeper: quorum separate sessions
outcome: faults
vms:
  affected: 1
  fine: 9
  not_running: 1
