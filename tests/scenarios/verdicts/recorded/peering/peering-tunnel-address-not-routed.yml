causes:
- breaks: peering
  certainty: direct evidence
  findings:
  - topology.peering.route@
  lost_by_ports:
    peering: 5b300f7e 8922ca94 8f698958 d775728a
exit_code: 2
functions:
  changes: not_tested
  connections: seen_working on compute1 gw1
  dhcp: not_tested
  metadata: not_offered
  outside: seen_working on gw1
  peering: broken
  tunnels: seen_working on compute1 gw1
  vteps: not_tested
not_checked:
  compute1 controller:
    underlay: packets.discarded
  compute1 controller gw1:
    underlay: access.apparmor access.selinux kernel.conntrack kernel.log kernel.messages
      kernel.reassembly link.aggregation link.bond link.failover link.flaps link.speed
      name.resolves resource.cpu resource.disk resource.iowait resource.load resource.memory
      route.rp_filter time.offset time.sources time.synced
  compute1 gw1:
    agent: config.files jvm.memory log.files process.uptime tools.left version.fleet
    overlay: datapath.messages
    underlay: kernel.ovs_loaded kernel.ovs_matches
  controller:
    api: config.files
    zookeeper: config.files disk
  fleet:
    overlay: vtep.flooding_proxy
    topology: peering.remote_macs sync
  gw1:
    underlay: link.lro_off
notes: agent.flows.replayed
outcome: faults
vms:
  affected: 4
warnings:
- api.auth@controller
