---
# The fields are described in ../../agent-5.6.0/records/truth.yml.

cloud-healthy-readme:
  truth: healthy (troubleshoot, with OS_* on the controller of Ansible and no credentials on the API host)
  exit: 0
cloud-healthy:
  truth: healthy (troubleshoot)
  exit: 0
  functions: {tunnels: seen_working, connections: not_tested, dhcp: not_tested, metadata: not_tested, changes: not_tested}
cloud-healthy-smoke:
  truth: healthy (smoke)
  exit: 0
cloud-healthy-connectivity:
  truth: healthy (connectivity, with 203.0.113.250 as the external address and 100.64.9.9:80 as the target (it answered))
  exit: 0
  functions: {tunnels: seen_working, connections: seen_working, outside: seen_working, dhcp: seen_working, changes: seen_working}
cloud-healthy-with-downloads:
  truth: healthy (troubleshoot, while web2 fetches 30 kB from web1 every 5 to 45 s; every download was complete)
  exit: 0
cloud-changed-1:
  truth: >-
    healthy (smoke, after these changes to "healthy": db2 migrated to gw1; 203.0.113.22 moved from web2 to db1; group db lets tcp/80
    in)
  exit: 0
cloud-changed-2:
  truth: >-
    healthy (troubleshoot, after these changes to "changed-1": SNAT off on r-beta; the rule for tcp/5432 of group locked deleted; port
    security off on pub1; web2 moved from group web to group db)
  exit: 0
cloud-default-route-withdrawn:
  truth: >-
    the upstream router sends no default route; the session is up; no packet passes between any VM and the outside (6 VMs had a way
    out)
  exit: 2
  causes: [bgp.prefixes gw1]
  functions: {outside: broken}
cloud-nothing-announced:
  truth: router edge has no BGP network, so gw1 announces nothing; the session is up; no packet passes between any VM and the outside
  exit: 2
  causes: [topology.promises]
  functions: {outside: broken}
  says: [add bgp-network net 203.0.113.0/24]
cloud-wrong-half-announced:
  truth: router edge announces only 203.0.113.128/25; no packet passes between any VM and the outside
  exit: 2
  causes: [topology.promises]
cloud-announcement-filtered:
  truth: the upstream router filters 203.0.113.0/24; the session is up; no packet passes between any VM and the outside
  exit: 0    # VMs that only send would look the same
  functions: {outside: not_tested}
  says: [40 packets left by the uplinks, only 5 came back]
cloud-migration-half-done:
  truth: db2 runs on gw1, and Neutron says so, but its port is still bound to compute1
  exit: 2
  causes: [topology.port.bound gw1]
cloud-changed-while-cluster-down:
  truth: 203.0.113.22 was moved to db1 in Neutron only; web2 still answers; a rule of group db (tcp/80) was created in Neutron only
  exit: 2
  causes: [topology.sync, topology.sync gw1]
cloud-guest-without-address:
  truth: the VM db1 (10.0.2.11, gw1) has lost its address; web1 keeps sending to it
  exit: 0    # a silent VM breaks no function
cloud-metadata-secret-differs:
  truth: the metadata server has another shared secret; every VM gets 403
  exit: 2
  causes: [agent.log.errors compute1, agent.log.errors gw1]
  functions: {metadata: broken}
cloud-metadata-rejected-by-firewall:
  truth: the last rule of INPUT on compute1 rejects what arrives on the interface metadata
  exit: 2
  causes: [underlay.firewall.ports compute1]
  functions: {metadata: broken, tunnels: seen_working}
cloud-edge-disabled-in-neutron:
  truth: >-
    router edge was disabled in Neutron; no packet passes between any VM and the outside; `openstack router set --enable edge` cures
    it
  exit: 2
  causes: [topology.router.state]
cloud-edge-enabled-in-midonet-only:
  truth: >-
    router edge is disabled in Neutron, and was enabled with midonet-cli, as the fix for edge-disabled-in-neutron said; all traffic
    flows; the fix of this record cuts it again
  exit: 2
  causes: [topology.translation]
cloud-path-mtu-1400:
  truth: the switch drops packets above 1400 bytes between compute1 and gw1
  exit: 2
  causes: [underlay.mtu.path compute1, underlay.mtu.path gw1]
  says: ["broken tunnels", "— for 7 VMs: cause 1"]
cloud-agent-handles-no-packets:
  truth: >-
    the packet thread of compute1's agent has stood still for 3 minutes; process, watchdog and ZooKeeper session live; no new
    connection of its 3 VMs works
  exit: 2
  causes: [agent.packets.processed compute1]
  functions: {connections: broken}
cloud-agent-with-stale-view:
  truth: >-
    the topology thread of compute1's agent stands still: it forwards by its old view, and a new rule (web to web, tcp/22) works from
    web2 but not from web1
  exit: 0    # only the connectivity test can show it
  functions: {changes: not_tested}
cloud-agent-with-stale-view-connectivity:
  truth: >-
    the topology thread of compute1's agent stands still: it forwards by its old view, and a new rule (web to web, tcp/22) works from
    web2 but not from web1
  exit: 2
  causes: [connectivity.agent.port compute1]
  functions: {changes: broken}

cloud2-agent-stalled:
  truth: the packet thread of compute1's agent has stood still for 150 s; the metrics have packetsProcessed
  exit: 2
  causes: [agent.packets.processed compute1]
  says: [processed none of the 76 packets]
cloud2-healthy-dropped-pings:
  truth: healthy; for two minutes, the only traffic was pings that a security group drops or that go to a dead address
  exit: 0
cloud2-no-as-number:
  truth: router edge has lost its AS number; no packet passes between any VM and the outside
  exit: 2
  causes: [topology.router.bgp]
  functions: {outside: broken}
cloud2-no-bgp-peer:
  truth: the BGP peer of router edge was deleted; no packet passes between any VM and the outside
  exit: 2
  causes: [topology.router.bgp]
cloud2-uplink-unbound:
  truth: the only uplink was unbound 17 s earlier; its learned default route is still in NSDB
  exit: 2
  causes: [bgp.uplink.plugged gw1]
cloud2-tunnel-one-way:
  truth: the switch drops the tunnel packets from gw1 to compute1; all pings and TCP between the hosts are lost
  exit: 2
  functions: {tunnels: unknown}
  says: [no host received any]
cloud2-upstream-drops:
  truth: the upstream router discards all that comes from the cloud, while pings go in and out at the same rate
  exit: 0    # no host can see it
  functions: {outside: not_tested}
cloud2-nothing-announced-trace:
  truth: router edge announces nothing, and web1 pings the outside in vain
  playbook: trace
  vars: {midonet_from: web1, midonet_to: 100.64.9.9}
  exit: 2
  says: [does not announce 203.0.113.0/24]
  never: [delivers]
cloud2-only-bgp-network-left:
  truth: router edge has lost its AS number and its peer; a static default route did not cure it, because nothing leads back
  exit: 2
  causes: [topology.router.bgp]
  never: [--route]
