---
# The real records in tests/recorded/whole-cloud, as they were made.

cloud-healthy-readme:
  about: healthy (troubleshoot, with OS_* on the controller of Ansible and no credentials on the API host)
  base: cloud-healthy-readme
  playbook: analyse
  truth: {outcome: healthy, causes: []}

cloud-healthy:
  about: healthy (troubleshoot)
  base: cloud-healthy
  playbook: analyse
  truth:
    outcome: healthy
    causes: []
    functions: {tunnels: seen_working, connections: not_tested, dhcp: not_tested, metadata: not_tested, changes: not_tested}

cloud-healthy-smoke:
  about: healthy (smoke)
  base: cloud-healthy-smoke
  playbook: analyse
  truth: {outcome: partial, causes: []}

cloud-healthy-connectivity:
  about: healthy (connectivity, with 203.0.113.250 as the external address and 100.64.9.9:80 as the target (it answered))
  base: cloud-healthy-connectivity
  playbook: analyse
  truth:
    outcome: healthy
    causes: []
    functions: {tunnels: seen_working, connections: seen_working, outside: seen_working, dhcp: seen_working, changes: seen_working}

cloud-healthy-with-downloads:
  about: healthy (troubleshoot, while web2 fetches 30 kB from web1 every 5 to 45 s; every download was complete)
  base: cloud-healthy-with-downloads
  playbook: analyse
  truth: {outcome: healthy, causes: []}

cloud-changed-1:
  about: 'healthy (smoke, after these changes to "healthy": db2 migrated to gw1; 203.0.113.22 moved from web2 to db1; group db lets tcp/80 in)'
  base: cloud-changed-1
  playbook: analyse
  truth: {outcome: partial, causes: []}

cloud-changed-2:
  about: 'healthy (troubleshoot, after these changes to "changed-1": SNAT off on r-beta; the rule for tcp/5432 of group locked deleted; port security off on pub1; web2 moved from group web to group db)'
  base: cloud-changed-2
  playbook: analyse
  truth: {outcome: healthy, causes: []}

cloud-default-route-withdrawn:
  about: the upstream router sends no default route; the session is up; no packet passes between any VM and the outside (6 VMs had a way out)
  base: cloud-default-route-withdrawn
  playbook: analyse
  truth: {outcome: faults, causes: [bgp.prefixes@gw1], functions: {outside: broken}}

cloud-nothing-announced:
  about: router edge has no BGP network, so gw1 announces nothing; the session is up; no packet passes between any VM and the outside
  base: cloud-nothing-announced
  playbook: analyse
  truth: {outcome: faults, causes: [topology.promises@], functions: {outside: broken}, screen_says: [add bgp-network net 203.0.113.0/24]}

cloud-wrong-half-announced:
  about: router edge announces only 203.0.113.128/25; no packet passes between any VM and the outside
  base: cloud-wrong-half-announced
  playbook: analyse
  truth: {outcome: faults, causes: [topology.promises@]}

cloud-announcement-filtered:
  about: the upstream router filters 203.0.113.0/24; the session is up; no packet passes between any VM and the outside
  base: cloud-announcement-filtered
  playbook: analyse
  truth: {outcome: healthy, causes: [], functions: {outside: not_tested}, screen_says: [40 packets left by the uplinks, only 5 came back]}

cloud-migration-half-done:
  about: db2 runs on gw1, and Neutron says so, but its port is still bound to compute1
  base: cloud-migration-half-done
  playbook: analyse
  truth: {outcome: faults, causes: [topology.port.bound@gw1]}

cloud-changed-while-cluster-down:
  about: 203.0.113.22 was moved to db1 in Neutron only; web2 still answers; a rule of group db (tcp/80) was created in Neutron only
  base: cloud-changed-while-cluster-down
  playbook: analyse
  truth: {outcome: faults, causes: [topology.sync@, topology.sync@gw1]}

cloud-guest-without-address:
  about: the VM db1 (10.0.2.11, gw1) has lost its address; web1 keeps sending to it
  base: cloud-guest-without-address
  playbook: analyse
  truth: {outcome: healthy, causes: []}

cloud-metadata-secret-differs:
  about: the metadata server has another shared secret; every VM gets 403
  base: cloud-metadata-secret-differs
  playbook: analyse
  truth: {outcome: faults, causes: [agent.log.errors@compute1, agent.log.errors@gw1], functions: {metadata: broken}}

cloud-metadata-rejected-by-firewall:
  about: the last rule of INPUT on compute1 rejects what arrives on the interface metadata
  base: cloud-metadata-rejected-by-firewall
  playbook: analyse
  truth: {outcome: faults, causes: [underlay.firewall.ports@compute1], functions: {metadata: broken, tunnels: seen_working}}

cloud-edge-disabled-in-neutron:
  about: router edge was disabled in Neutron; no packet passes between any VM and the outside; `openstack router set --enable edge` cures it
  base: cloud-edge-disabled-in-neutron
  playbook: analyse
  truth: {outcome: faults, causes: [topology.router.state@]}

cloud-edge-enabled-in-midonet-only:
  about: router edge is disabled in Neutron, and was enabled with midonet-cli, as the fix for edge-disabled-in-neutron said; all traffic flows; the fix of this record cuts it again
  base: cloud-edge-enabled-in-midonet-only
  playbook: analyse
  truth: {outcome: faults, causes: [topology.translation@]}

cloud-path-mtu-1400:
  about: the switch drops packets above 1400 bytes between compute1 and gw1
  base: cloud-path-mtu-1400
  playbook: analyse
  truth:
    outcome: faults
    causes: [underlay.mtu.path@compute1, underlay.mtu.path@gw1]
    screen_says: [broken tunnels, '— for 7 VMs; see cause 1']

cloud-agent-handles-no-packets:
  about: the packet thread of compute1's agent has stood still for 3 minutes; process, watchdog and ZooKeeper session live; no new connection of its 3 VMs works
  base: cloud-agent-handles-no-packets
  playbook: analyse
  truth: {outcome: faults, causes: [agent.packets.processed@compute1], functions: {connections: broken}}

cloud-agent-with-stale-view:
  about: 'the topology thread of compute1''s agent stands still: it forwards by its old view, and a new rule (web to web, tcp/22) works from web2 but not from web1'
  base: cloud-agent-with-stale-view
  playbook: analyse
  truth: {outcome: healthy, causes: [], functions: {changes: not_tested}}

cloud-agent-with-stale-view-connectivity:
  about: 'the topology thread of compute1''s agent stands still: it forwards by its old view, and a new rule (web to web, tcp/22) works from web2 but not from web1'
  base: cloud-agent-with-stale-view-connectivity
  playbook: analyse
  truth: {outcome: faults, causes: [connectivity.agent.port@compute1], functions: {changes: broken}}

cloud2-agent-stalled:
  about: the packet thread of compute1's agent has stood still for 150 s; the metrics have packetsProcessed
  base: cloud2-agent-stalled
  playbook: analyse
  truth: {outcome: faults, causes: [agent.packets.processed@compute1], screen_says: [processed none of the 76 packets]}

cloud2-healthy-dropped-pings:
  about: healthy; for two minutes, the only traffic was pings that a security group drops or that go to a dead address
  base: cloud2-healthy-dropped-pings
  playbook: analyse
  truth: {outcome: healthy, causes: []}

cloud2-no-as-number:
  about: router edge has lost its AS number; no packet passes between any VM and the outside
  base: cloud2-no-as-number
  playbook: analyse
  truth: {outcome: faults, causes: [topology.router.bgp@], functions: {outside: broken}}

cloud2-no-bgp-peer:
  about: the BGP peer of router edge was deleted; no packet passes between any VM and the outside
  base: cloud2-no-bgp-peer
  playbook: analyse
  truth: {outcome: faults, causes: [topology.router.bgp@]}

cloud2-uplink-unbound:
  about: the only uplink was unbound 17 s earlier; its learned default route is still in NSDB
  base: cloud2-uplink-unbound
  playbook: analyse
  truth: {outcome: faults, causes: [bgp.uplink.plugged@gw1]}

cloud2-tunnel-one-way:
  about: the switch drops the tunnel packets from gw1 to compute1; all pings and TCP between the hosts are lost
  base: cloud2-tunnel-one-way
  playbook: analyse
  truth: {outcome: incomplete, causes: [], functions: {tunnels: unknown}, screen_says: [no host received any]}

cloud2-upstream-drops:
  about: the upstream router discards all that comes from the cloud, while pings go in and out at the same rate
  base: cloud2-upstream-drops
  playbook: analyse
  truth: {outcome: unexplained, causes: [], functions: {outside: not_tested}}

cloud2-nothing-announced-trace:
  about: router edge announces nothing, and web1 pings the outside in vain
  base: cloud2-nothing-announced-trace
  playbook: trace
  vars: {midonet_from: web1, midonet_to: 100.64.9.9}
  truth: {outcome: faults, screen_says: [does not announce 203.0.113.0/24], screen_never_says: [delivers]}

cloud2-only-bgp-network-left:
  about: router edge has lost its AS number and its peer; a static default route did not cure it, because nothing leads back
  base: cloud2-only-bgp-network-left
  playbook: analyse
  truth: {outcome: faults, causes: [topology.router.bgp@], screen_never_says: [--route]}
