causes:
- breaks: connections dhcp metadata outside tunnels
  certainty: direct evidence
  findings:
  - vm.tap.up@gw1#eth2
  lost_by_ports:
    connections dhcp metadata outside tunnels: 8d0411b3
- breaks: connections dhcp metadata tunnels
  certainty: direct evidence
  findings:
  - vm.tap.name@gw1#tap09d5a39d-35
  lost_by_ports:
    connections dhcp metadata tunnels: 09d5a39d
exit_code: 2
functions:
  balancers: unknown
  changes: unknown on controller
  connections: broken on gw1
  dhcp: broken on gw1
  metadata: broken on gw1
  outside: broken on gw1
  tunnels: broken on gw1
  vpns: unknown
gaps: 7
locate:
  deciding:
  - services
  owner: operator
  ports:
    12186fe8:
      address: unconfirmed
      agent: works
      binding: works
      dhcp: works
      egress: limited
      gateway: works
      groups: works
      guest: skipped
      metadata: works
      services: broken
      tap: works
      tunnels: skipped
not_checked:
  controller:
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
  controller gw1:
    underlay: name.resolves
  fleet:
    topology: containers coverage dead_ends disabled load_balancers nodes promises
      sg.chains sg.leftovers sync test.left translation vpns
    zookeeper: quorum separate
  gw1:
    agent: bindings.unique config.zk_hosts
    zookeeper: clients_present
notes: agent.flows.replayed
outcome: faults
vms:
  affected: 2
  unknown: 2
warnings:
- underlay.time.synced@gw1
