---
# The real records in tests/recorded/peering, as they were made. They lack the nodes of VTEPs and the peering tables.

peering-healthy:
  about: a peering and a hardware VTEP work. The cluster's log has a failed synchronisation, which did no harm
  base: peering-healthy
  playbook: analyse
  truth:
    outcome: healthy
    causes: []
    warnings: [api.auth@controller]
    not_checked: [overlay.vtep.flooding_proxy, topology.peering.remote_macs]
    functions: {vteps: not_tested, peering: not_tested}
    screen_says: [hardware VTEPs — used by db1 and db2]
    screen_never_says: [service insertion, FIP64]

peering-speaker-healthy:
  about: a BGP speaker on compute1, a service insertion and a VLAN gateway work too; Linux 6.1 refuses the flows of the VLAN
  base: peering-speaker-healthy
  playbook: analyse
  truth:
    outcome: unexplained
    causes: []
    functions: {connections: seen_working, outside: seen_working, insertion: not_tested}
    screen_says: [the upstream routers need a route to 203.0.113.0/24, 2 VMs not tested]

peering-remote-mac-missing:
  about: the far router's MAC entry was deleted, which the record cannot show
  base: peering-remote-mac-missing
  playbook: analyse
  truth: {outcome: healthy, causes: [], not_checked: [topology.peering.remote_macs], functions: {peering: not_tested}}

peering-tunnel-address-not-routed:
  about: router edge has no route to the tunnel address
  base: peering-tunnel-address-not-routed
  playbook: analyse
  truth:
    outcome: faults
    causes: [topology.peering.route@]
    broken: [peering]
    affected_vms: [db1, db2, web1, web2]
    screen_says: ['--route destination=198.18.1.1/32,gateway=172.31.0.2']

peering-loses-data:
  about: compute1 drops what comes back from its loop, which the record cannot show. The BGP commands were skipped
  base: peering-loses-data
  playbook: analyse
  truth: {outcome: incomplete, causes: [], functions: {peering: not_tested}}

peering-vtep-port-filtered:
  about: compute1 drops udp/4789
  base: peering-vtep-port-filtered
  playbook: analyse
  truth:
    outcome: faults
    causes: [underlay.firewall.ports@compute1]
    broken: [vteps]
    affected_vms: [db1]
    screen_says: [-s 192.0.2.51 -p udp --dport 4789 -j ACCEPT]

peering-vtep-host-not-in-zone:
  about: compute1 was removed from the VTEP's tunnel zone
  base: peering-vtep-host-not-in-zone
  playbook: analyse
  truth: {outcome: faults, causes: [overlay.vtep.zone@compute1], broken: [vteps], affected_vms: [db1], screen_says: [address 192.0.2.11]}

peering-inserted-service-hangs:
  about: the service before web2 forwards nothing, which the cloud cannot see. A speaker without peers is left over
  base: peering-inserted-service-hangs
  playbook: analyse
  truth:
    outcome: partial
    causes: []
    functions: {connections: seen_working, insertion: not_tested}
    vms: {fine: 4, not_tested: 2}
    screen_says: [service insertion — used by ids1 and web2, 2 VMs not tested]

# The second build, whose records have all nodes.

peering2-working:
  about: a VTEP, a peering, an insertion and a speaker on compute1 work, and the uplink's own daemon is idle
  base: peering2-working
  playbook: analyse
  truth: {outcome: healthy, causes: [], functions: {outside: seen_working, vteps: not_tested, peering: not_tested, insertion: not_tested}}

peering2-no-flooding-proxy:
  about: both hosts have the flooding proxy weight 0. The VTEP was deleted and made again earlier, which has nothing to do with it
  base: peering2-no-flooding-proxy
  playbook: analyse
  truth:
    outcome: faults
    causes: [overlay.vtep.flooding_proxy@]
    broken: [vteps]
    screen_says: [set flooding-proxy-weight 1]
    screen_never_says: [had management IP]

peering2-wrong-address-in-zone:
  about: the VTEP's zone lists 192.0.2.121 for gw1
  base: peering2-wrong-address-in-zone
  playbook: analyse
  truth: {outcome: faults, causes: [overlay.vtep.zone@gw1], affected_vms: [db2], screen_says: [address 192.0.2.21]}

peering2-ovsdb-lost:
  about: the switch refuses the cluster's connection. The speaker's peer has been restarted three times in half an hour
  guards_against: a speaker's fault is held to affect the VMs of the host that it runs on
  base: peering2-ovsdb-lost
  playbook: analyse
  truth:
    outcome: faults
    causes: [bgp.session.stable@compute1, overlay.vtep.connected@]
    affected_vms: [db1, db2, web1, web2]
    screen_says: [restart midonet-cluster]

peering2-remote-mac-missing:
  about: the far router's MAC entry was deleted through Neutron
  base: peering2-remote-mac-missing
  playbook: analyse
  truth: {outcome: faults, causes: [topology.peering.remote_macs@], broken: [peering], screen_never_says: [not through Neutron]}

peering2-route-deleted-behind-neutron:
  about: the route to the tunnel address was deleted in MidoNet, so that adding it in Neutron would change nothing
  base: peering2-route-deleted-behind-neutron
  playbook: analyse
  truth: {outcome: faults, causes: [topology.translation@], screen_says: [openstack router unset]}

peering2-speaker-session-down:
  about: the speaker's only peer is stopped
  base: peering2-speaker-session-down
  playbook: analyse
  truth: {outcome: faults, causes: [bgp.session@compute1, bgp.session@gw1], broken: [outside], affected_vms: [db1, db2, web1, web2]}

peering2-speaker-did-not-come-back:
  about: the speaker's last peer was deleted and added again, so that its container on gw1 has no daemon
  guards_against: the upstream router is blamed
  base: peering2-speaker-did-not-come-back
  playbook: analyse
  truth: {outcome: faults, causes: [vm.tap.name@gw1], broken: [outside], screen_says: [the BGP speaker is not running on gw1]}

peering2-speaker-without-peers:
  about: the speaker's last peer was deleted, and a static route leads out
  base: peering2-speaker-without-peers
  playbook: analyse
  truth: {outcome: healthy, causes: []}

peering2-speaker-on-the-gateway:
  about: all works, but vtysh cannot tell the speaker from the uplink's daemon beside it
  base: peering2-speaker-on-the-gateway
  playbook: analyse
  truth: {outcome: incomplete, causes: []}
