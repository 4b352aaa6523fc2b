causes:
- breaks: changes connections dhcp outside tunnels
  certainty: direct evidence
  findings:
  - underlay.link.filter@gw1#eth0
  lost_by_ports:
    changes connections dhcp outside tunnels: bbddbd57 d384a947
    outside: e694aa37 ea95a7d8
  symptoms:
    agent.bindings.port_active: gw1
    nsdb.zookeeper.session: gw1
    overlay.host.alive: gw1
    underlay.neigh.peers: gw1
- breaks: changes connections dhcp outside tunnels
  certainty: possible
  findings:
  - agent.process.midolman@gw1
  lost_by_ports:
    changes connections dhcp outside tunnels: bbddbd57 d384a947
    outside: e694aa37 ea95a7d8
  may_follow_from: nsdb.zookeeper.connect underlay.link.filter
  symptoms:
    agent.bindings.port_active: gw1
    nsdb.zookeeper.session: gw1
    overlay.host.alive: gw1
exit_code: 2
functions:
  changes: broken on gw1
  connections: broken on gw1
  dhcp: broken on gw1
  metadata: not_offered
  outside: broken on gw1
  tunnels: broken on gw1
gaps: 3
incomplete_hosts:
  gw1: partial
not_checked:
  compute1:
    overlay: tunnel.delivery tunnel.destination
  fleet:
    topology: sync
  gw1:
    agent: log.errors log.level metadata.requests
    nsdb: zookeeper.connect
    overlay: datapath.flows
    underlay: mtu.path ping.duplicates ping.peer ping.quality
notes: agent.flows.replayed overlay.tunnel.tested
outcome: faults
unconfirmed:
- meta.host.answered@gw1
vms:
  affected: 4
warnings:
- api.auth@controller
- meta.host.answered@gw1
- overlay.tunnel.traffic@compute1#tnvxlan-overlay
- underlay.time.synced@controller
