exit_code: 0
functions:
  changes: unknown on controller
  connections: unknown
  dhcp: unknown
  metadata: not_offered
  outside: unknown
  tunnels: not_tested on compute1 gw1 gw2
gaps: 4
not_checked:
  compute1 controller gw1 gw2:
    underlay: name.resolves
  compute1 gw1 gw2:
    agent: bindings.unique config.zk_hosts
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
  fleet:
    topology: coverage nodes test.left
notes: agent.flows.replayed
outcome: healthy
trace:
  hops:
  - there gw1 seen
  - there gw1 seen
  - there gw1 seen
  - there gw1 seen
  - there gw1 seen
  - there compute1 seen
  - there compute1 seen
  - there compute1 seen
  - there compute1 seen
  - there compute1 seen
  - back compute1 seen
  - back compute1 seen
  - back compute1 seen
  - back compute1 seen
  - back compute1 seen
  - back compute1 seen
  - back gw2 seen
  - back gw2 seen
  - back gw2 seen
  - back gw2 seen
  - back gw2 seen
  hosts: compute1 gw1 gw2
  outcome: works
  simulated: reaches
vms:
  unknown: 4
