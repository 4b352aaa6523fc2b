causes:
- breaks: connections dhcp metadata outside tunnels
  certainty: direct evidence
  findings:
  - vm.guest.state@gw1#tapc1f1f8f4-2b
  lost_by_ports:
    connections dhcp metadata outside tunnels: c1f1f8f4
  quotes: agent.log.errors underlay.kernel.log
exit_code: 2
functions:
  changes: unknown on 192.0.2.10
  connections: broken on gw1
  dhcp: broken on gw1
  metadata: broken on gw1
  outside: broken on gw1
  tunnels: broken on gw1
gaps: 5
locate:
  deciding:
  - guest
  owner: operator
  ports:
    c1f1f8f4:
      agent: works
      groups: works
      guest: broken
not_checked:
  192.0.2.10:
    agent: log.level
    api: config.files http log.errors process writable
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
  192.0.2.10 gw1:
    underlay: name.resolves
  fleet:
    zookeeper: quorum separate
  gw1:
    agent: config.zk_hosts
    zookeeper: clients_present
outcome: faults
vms:
  affected: 1
  fine: 3
