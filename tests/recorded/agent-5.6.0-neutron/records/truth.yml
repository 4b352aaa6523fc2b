---
# The fields are described in ../../agent-5.6.0/records/truth.yml.

neutron-healthy:
  truth: healthy
  exit: 0
  says: [Healthy]
neutron-gre-dropped:
  truth: iptables on hv2 drops GRE
  exit: 2
  causes: [underlay.firewall.ports hv2]
neutron-port-admin-down:
  truth: the Neutron port of shop2 on hv2 is administratively down
  exit: 2
  causes: [topology.port.vm_admin hv2]
  says: [on hv2 is cut off]
neutron-port-unbound:
  truth: the port of the running VM shop2 was unbound
  exit: 2
  causes: [topology.port.bound hv2]
neutron-zookeeper-one-stopped:
  functions: {changes: not_tested}
  truth: ZooKeeper on db2 was stopped; the other two have a quorum
  exit: 2
  causes: [zookeeper.process db2]
neutron-healthy-trace-routed-tcp:
  truth: healthy; one connection through a router and security groups
  playbook: trace
  vars: {midonet_from: shop1, midonet_to: store1, midonet_service: tcp/5432}
  exit: 0
neutron-healthy-trace-snat:
  truth: healthy; a connection to the outside through SNAT
  playbook: trace
  vars: {midonet_from: batch1, midonet_to: 192.0.2.200, midonet_service: tcp/80}
  exit: 0
neutron-healthy-trace-bridged:
  truth: healthy, but pings through security groups leave no flow, so that nothing proves it
  playbook: trace
  vars: {midonet_from: 10.20.1.11, midonet_to: 10.20.1.12}
  exit: 2
  says: [Nothing is known to be broken]
  never: [fewer replies]
neutron-gre-dropped-trace:
  truth: iptables on hv2 drops GRE, and the TCP sender has backed off
  playbook: trace
  vars: {midonet_from: shop1, midonet_to: store1, midonet_service: tcp/5432}
  exit: 2
  says: [The firewall of hv2 stops, "iptables -I INPUT -s 198.51.100.31,198.51.100.32 -p gre -j ACCEPT"]
  never: [second fault]
neutron-group-lacks-ssh:
  truth: security group data of 10.20.2.11 does not allow tcp/22
  playbook: trace
  vars: {midonet_from: 10.20.1.11, midonet_to: 10.20.2.11, midonet_service: tcp/22}
  exit: 2
  says: [no security group rule lets it into port of 10.20.2.11]
neutron-port-unbound-trace:
  truth: the port of the running VM 10.20.1.12 was unbound
  playbook: trace
  vars: {midonet_from: 10.20.1.11, midonet_to: 10.20.1.12}
  exit: 2
  says: [is not bound to any host]
  never: [not in the inventory, not among the hosts, second fault]
neutron-agent-killed:
  truth: the agent on hv1 was killed with SIGKILL
  exit: 2
  causes: [agent.process.midolman hv1]
  says: [it was killed]
neutron-agent-stopped:
  truth: the agent on hv2, the only gateway, was stopped
  exit: 2
  causes: [agent.process.midolman hv2]
  says: [it was stopped]
neutron-datapath-deleted:
  truth: the datapath of hv1 was deleted under its running agent
  exit: 2
  causes: [overlay.datapath.exists hv1]
  says: ["`service midolman restart` on hv1"]
neutron-quorum-lost:
  truth: ZooKeeper was stopped on db2 and db3, and the API server then exited
  exit: 2
  causes: [api.process db1, zookeeper.process db2, zookeeper.process db3]
  never: [Fix the error in the log, overloaded]
neutron-upcalls-by-cpu:
  truth: the datapath of hv1 was switched to per-CPU upcalls; its agent had also restarted three times
  exit: 2
  causes: [agent.process.uptime hv1, overlay.datapath.upcalls hv1]
