---
# The real records in tests/recorded/demo, as they were made.

demo-healthy:
  about: healthy (troubleshoot, with traffic)
  base: demo-healthy
  playbook: analyse
  truth: {outcome: healthy, causes: [], functions: {tunnels: seen_working, connections: seen_working}, screen_never_says: [not checked]}

demo-after-change:
  about: healthy (troubleshoot; acme deleted web2's floating IP, and the rule of group db that admits tcp/5432 from group web)
  base: demo-after-change
  playbook: analyse
  truth: {outcome: healthy, causes: [], screen_never_says: [not checked]}

demo-broken:
  about: db2 runs on gw1, but its port is bound to compute1; the uplink eth1 of gw1 was set down (troubleshoot)
  base: demo-broken
  playbook: analyse
  truth:
    outcome: faults
    causes: [underlay.link.admin_up@gw1, topology.port.bound@gw1]
    screen_says: [where Nova has the VM]
    screen_never_says: [not checked, openstack server show]

demo-broken-locate:
  about: db2 runs on gw1, but its port is bound to compute1; the uplink is down too (locate, with Nova's response)
  base: demo-broken-locate
  playbook: locate
  vars: {midonet_vm: db2}
  truth:
    outcome: faults
    screen_says: ['ok VM, agent, groups', 'Action: operator Reason: the VM runs on gw1', where Nova has the VM]
    screen_never_says: [openstack server show, Replayed]
