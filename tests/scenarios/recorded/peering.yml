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
