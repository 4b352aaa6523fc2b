---
# The fields are described in ../../agent-5.6.0/records/truth.yml.

demo-healthy:
  truth: healthy (troubleshoot, with traffic)
  exit: 0
  functions: {tunnels: seen_working, connections: seen_working}
  never: [not checked]
demo-after-change:
  truth: healthy (troubleshoot; acme deleted web2's floating IP, and the rule of group db that admits tcp/5432 from group web)
  exit: 0
  never: [not checked]
demo-broken:
  truth: db2 runs on gw1, but its port is bound to compute1; the uplink eth1 of gw1 was set down (troubleshoot)
  exit: 2
  causes: [underlay.link.admin_up gw1, topology.port.bound gw1]
  says: [where Nova has the VM]
  never: [not checked, openstack server show]
demo-broken-locate:
  truth: db2 runs on gw1, but its port is bound to compute1; the uplink is down too (locate, with Nova's response)
  playbook: locate
  vars: {midonet_vm: db2}
  exit: 2
  says: ["ok VM, agent, groups", "Action: operator Reason: the VM runs on gw1", where Nova has the VM]
  never: [openstack server show, Replayed]
