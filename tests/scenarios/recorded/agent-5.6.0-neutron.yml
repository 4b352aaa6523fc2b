---
# The real records in tests/recorded/agent-5.6.0-neutron, as they were made.

neutron-healthy:
  about: healthy
  base: neutron-healthy
  playbook: analyse
  truth: {outcome: healthy, causes: [], screen_says: [Healthy]}

neutron-gre-dropped:
  about: iptables on hv2 drops GRE
  base: neutron-gre-dropped
  playbook: analyse
  truth: {outcome: faults, causes: [underlay.firewall.ports@hv2]}

neutron-port-admin-down:
  about: the Neutron port of shop2 on hv2 is administratively down
  base: neutron-port-admin-down
  playbook: analyse
  truth: {outcome: faults, causes: [topology.port.vm_admin@hv2], screen_says: [on hv2 is cut off]}

neutron-port-unbound:
  about: the port of the running VM shop2 was unbound
  base: neutron-port-unbound
  playbook: analyse
  truth: {outcome: faults, causes: [topology.port.bound@hv2]}

neutron-zookeeper-one-stopped:
  about: ZooKeeper on db2 was stopped; the other two have a quorum
  base: neutron-zookeeper-one-stopped
  playbook: analyse
  truth: {outcome: faults, causes: [zookeeper.process@db2], functions: {changes: not_tested}}

neutron-healthy-trace-routed-tcp:
  about: healthy; one connection through a router and security groups
  base: neutron-healthy-trace-routed-tcp
  playbook: trace
  vars: {midonet_from: shop1, midonet_to: store1, midonet_service: tcp/5432}
  truth: {outcome: healthy}

neutron-healthy-trace-snat:
  about: healthy; a connection to the outside through SNAT
  base: neutron-healthy-trace-snat
  playbook: trace
  vars: {midonet_from: batch1, midonet_to: 192.0.2.200, midonet_service: tcp/80}
  truth: {outcome: healthy}

neutron-healthy-trace-bridged:
  about: healthy, but pings through security groups leave no flow, so that nothing proves it
  base: neutron-healthy-trace-bridged
  playbook: trace
  vars: {midonet_from: 10.20.1.11, midonet_to: 10.20.1.12}
  truth: {outcome: incomplete, screen_says: [Nothing is known to be broken], screen_never_says: [fewer replies]}

neutron-gre-dropped-trace:
  about: iptables on hv2 drops GRE, and the TCP sender has backed off
  base: neutron-gre-dropped-trace
  playbook: trace
  vars: {midonet_from: shop1, midonet_to: store1, midonet_service: tcp/5432}
  truth:
    outcome: faults
    screen_says: ['hv2: the firewall drops gre', 'iptables -I INPUT -s 198.51.100.31,198.51.100.32 -p gre -j ACCEPT']
    screen_never_says: [second fault]

neutron-group-lacks-ssh:
  about: security group data of 10.20.2.11 does not allow tcp/22
  base: neutron-group-lacks-ssh
  playbook: trace
  vars: {midonet_from: 10.20.1.11, midonet_to: 10.20.2.11, midonet_service: tcp/22}
  truth: {outcome: faults, screen_says: [no security group rule lets it into port of 10.20.2.11]}

neutron-port-unbound-trace:
  about: the port of the running VM 10.20.1.12 was unbound
  base: neutron-port-unbound-trace
  playbook: trace
  vars: {midonet_from: 10.20.1.11, midonet_to: 10.20.1.12}
  truth:
    outcome: faults
    screen_says: [is not bound to any host]
    screen_never_says: [not in the inventory, not among the hosts, second fault]

neutron-agent-killed:
  about: the agent on hv1 was killed with SIGKILL
  base: neutron-agent-killed
  playbook: analyse
  truth: {outcome: faults, causes: [agent.process.midolman@hv1], screen_says: [it was killed]}

neutron-agent-stopped:
  about: the agent on hv2, the only gateway, was stopped
  base: neutron-agent-stopped
  playbook: analyse
  truth: {outcome: faults, causes: [agent.process.midolman@hv2], screen_says: [it was stopped]}

neutron-datapath-deleted:
  about: the datapath of hv1 was deleted under its running agent
  base: neutron-datapath-deleted
  playbook: analyse
  truth: {outcome: faults, causes: [overlay.datapath.exists@hv1], screen_says: ['`service midolman restart` on hv1']}

neutron-quorum-lost:
  about: ZooKeeper was stopped on db2 and db3, and the API server then exited
  base: neutron-quorum-lost
  playbook: analyse
  truth:
    outcome: faults
    causes: [api.process@db1, zookeeper.process@db2, zookeeper.process@db3]
    screen_never_says: [Fix the error in the log, overloaded]

neutron-upcalls-by-cpu:
  about: the datapath of hv1 was switched to per-CPU upcalls; its agent had also restarted three times, once on request
  base: neutron-upcalls-by-cpu
  playbook: analyse
  truth: {outcome: faults, causes: [overlay.datapath.upcalls@hv1]}
