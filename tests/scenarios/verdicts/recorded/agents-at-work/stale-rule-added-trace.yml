causes:
- breaks: changes connections
  certainty: direct evidence
  findings:
  - agent.flows.topology@compute1#tapfa8ea9d7-41
  lost_by_ports:
    changes connections: 13b4ab58 fa8ea9d7
exit_code: 2
functions:
  changes: broken on compute1
  connections: broken on compute1
  dhcp: unknown
  metadata: not_offered
  outside: unknown
  tunnels: not_tested on compute1 gw1
gaps: 6
not_checked:
  compute1 controller gw1:
    underlay: name.resolves
  compute1 gw1:
    agent: bindings.unique config.zk_hosts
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
    topology: coverage nodes test.left
    zookeeper: quorum separate
notes: agent.flows.replayed
outcome: faults
trace:
  hops:
  - there compute1 seen
  - there compute1 seen
  - there compute1 seen
  - there compute1 seen
  - there compute1 not seen
  hosts: compute1
  kind: dropped
  outcome: broken
  simulated: reaches
vms:
  affected: 2
  unknown: 5
warnings:
- agent.process.uptime@gw1
- underlay.time.synced@compute1
- underlay.time.synced@gw1
