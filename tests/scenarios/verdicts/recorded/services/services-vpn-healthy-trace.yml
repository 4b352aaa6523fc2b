exit_code: 0
functions:
  changes: unknown on controller
  connections: unknown
  dhcp: not_tested
  metadata: not_offered
  outside: seen_working on gw1
  tunnels: seen_working on compute1 gw1
gaps: 5
incomplete_hosts:
  compute1: partial
not_checked:
  compute1:
    agent: config.files
  compute1 controller gw1:
    underlay: name.resolves
  compute1 gw1:
    agent: config.zk_hosts
    zookeeper: clients_present
  controller:
    agent: log.level
    api: config.files http log.errors process same_cloud writable
    meta: evidence.age
    nsdb: events.expired zookeeper.session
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
    topology: sync
    zookeeper: quorum separate
notes: agent.flows.replayed
outcome: healthy
trace:
  hops:
  - there compute1 seen
  - there compute1 seen
  - there compute1 seen
  - there compute1 seen
  - there compute1 seen
  - there compute1 seen
  - there gw1 seen
  - there gw1 seen
  - there gw1 seen
  - there gw1 seen
  - there gw1 seen
  - back gw1 seen
  - back gw1 seen
  - back gw1 seen
  - back gw1 seen
  - back gw1 seen
  - back gw1 seen
  - back compute1 seen
  - back compute1 seen
  - back compute1 seen
  - back compute1 seen
  - back compute1 seen
  hosts: compute1 gw1
  outcome: works
  simulated: reaches
unconfirmed:
- meta.host.answered@compute1
vms:
  fine: 6
warnings:
- meta.host.answered@compute1
- underlay.time.synced@compute1
- underlay.time.synced@gw1
