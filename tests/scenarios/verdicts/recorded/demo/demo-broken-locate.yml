causes:
- breaks: outside
  certainty: direct evidence
  findings:
  - underlay.link.admin_up@gw1#eth1
  lost_by_ports:
    outside: 13b4ab58 458a3563 489150ca 9a56d4f9 c9d32325 fa8ea9d7
  quotes: agent.log.errors
  symptoms:
    bgp.neigh: gw1
    bgp.redundancy: fleet
    bgp.session: gw1
    bgp.uplink.plugged: gw1
    underlay.link.oper_up: gw1
- breaks: connections dhcp metadata outside tunnels
  certainty: direct evidence
  findings:
  - topology.port.bound@gw1#tap9a56d4f9-e1
  lost_by_ports:
    connections dhcp metadata outside tunnels: 9a56d4f9
  symptoms:
    vm.tap.name: compute1
exit_code: 2
functions:
  balancers: not_tested
  changes: unknown on controller
  connections: broken on compute1 gw1
  dhcp: broken on compute1 gw1
  metadata: broken on compute1 gw1
  outside: broken on compute1 gw1
  tunnels: broken on compute1 gw1
gaps: 5
locate:
  deciding:
  - binding
  owner: operator
  ports:
    9a56d4f9:
      agent: works
      binding: broken
      groups: works
      guest: skipped
      server: works
not_checked:
  compute1 controller gw1:
    underlay: name.resolves
  compute1 gw1:
    agent: config.zk_hosts
    zookeeper: clients_present
  controller:
    agent: log.level
    api: config.files http log.errors process same_cloud writable
    cassandra: config.cluster config.files disk log.errors native_port process ring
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
  fleet:
    zookeeper: quorum separate sessions
notes: agent.flows.replayed
outcome: faults
vms:
  affected: 6
