---
# The real records in tests/recorded/mutations, as they were made. Each holds several faults.

five-faults-called-healthy:
  about: >-
    idle, with 14 of 23 connections dead. On gw1, the uplink has the qdisc drr without classes, and a tap has MTU 548. On compute1, a tap has
    MTU 905, the tunnel port has MTU 167, and the firewall drops udp/6688 on lo
  base: five-faults-called-healthy
  playbook: analyse
  truth:
    outcome: faults
    causes: [underlay.link.queue@gw1, vm.tap.mtu@gw1, vm.tap.mtu@compute1, underlay.mtu.port@compute1, underlay.firewall.ports@compute1]
    affected_vms: [db1, db2, web1, web2]
    functions: {outside: broken, tunnels: broken, connections: broken}

loopback-and-mtu:
  about: >-
    with traffic. On gw1, the firewall drops all output on lo, and the uplink has MTU 214. On compute1, the tunnel port has MTU 167, and a tap
    has MTU 905
  base: loopback-and-mtu
  playbook: analyse
  truth:
    outcome: faults
    causes: [underlay.firewall.ports@gw1, underlay.mtu.uplink@gw1, underlay.mtu.port@compute1, vm.tap.mtu@compute1]
    affected_vms: [db1, db2, web1, web2]
    no_fix_says: [midolman restart]

six-obvious-faults:
  about: >-
    idle. The uplink of gw1 is down. compute1 drops tunnel packets of 234 bytes or more, and has a wrong NOARP entry for gw1, which the
    record does not list. A route, an anti-spoofing rule and a jump rule were deleted
  base: six-obvious-faults
  playbook: analyse
  truth:
    outcome: faults
    causes: [underlay.link.admin_up@gw1, underlay.firewall.ports@compute1, underlay.ping.peer@*, topology.translation@*]
    affected_vms: [db1, db2, web1, web2]

link-down-and-port-deleted:
  about: idle. The tunnel interface of compute1 is down, and the port that links network web to its router was deleted
  base: link-down-and-port-deleted
  playbook: analyse
  truth: {outcome: faults, causes: [underlay.link.admin_up@compute1, topology.translation@*]}

healthy-commands-cut-off:
  about: healthy, on hosts so slow that most commands were cut off
  base: healthy-commands-cut-off
  playbook: analyse
  truth: {outcome: incomplete, causes: []}
