---
# The fields are described in ../../agent-5.6.0/records/truth.yml.

services-plain-healthy:
  truth: healthy, before any service existed
  exit: 0
  never: [load balancers, VPNs]
services-plain-healthy-idle:
  truth: the same, without traffic for two minutes
  exit: 0
services-healthy:
  truth: two load balancers, a VPN, QoS, a mirror, a firewall and a trunk all work; compute1 keeps an old report about web2
  exit: 0
  functions: {balancers: not_tested, vpns: not_tested}
  says: [2 of 2 up by their own state]
services-v1-monitor-healthy:
  truth: healthy, with a version 1 health monitor on gw1
  exit: 0
  never: [internal error]
services-v1-monitor-dead:
  truth: the version 1 monitor is dead, and so is a member. The record lacks the fields that show it
  exit: 0
services-all-members-down:
  truth: neither member of a pool listens
  exit: 0
  functions: {balancers: degraded}
  says: ["load balancers: 1 of 2 partly down", loses the connections to port 80]
services-one-member-down:
  truth: web2 does not listen, which only the agent of the monitor's host knows
  exit: 0
  functions: {balancers: degraded}
  says: [loses some connections that enter on gw1]
services-containers-no-host:
  truth: every host has had container weight 0 for a minute
  exit: 2
  causes: [topology.containers]
  affected: [app1, ids1, shop1]
  functions: {balancers: broken, vpns: broken}
  says: [set container-weight 1]
services-containers-no-host-later:
  truth: the same after five minutes, when the cluster has stopped logging it
  exit: 2
  causes: [topology.containers]
  affected: [app1, ids1, shop1]
services-vpn-wrong-key:
  truth: the two ends of the VPN have different keys
  exit: 0
  functions: {vpns: degraded}
  says: ["VPNs: 2 of 2 down", to 10.0.2.0/24 on router r-beta of project 6b59ede6 is down]
services-vpn-healthy-trace:
  truth: a trace through the working VPN
  playbook: trace
  vars: {midonet_from: app1, midonet_to: 10.0.3.11, midonet_service: tcp/80}
  exit: 0
  says: [the VPN of router r-alpha stays up, Packets get from app1 to 10.0.3.11]
services-qos-throttled:
  truth: web2's QoS policy was lowered to 64 kbit/s
  exit: 0
  says: [dropped 117 of the 209 packets of web2]
services-mirror-target-gone:
  truth: the tap of ids1, which gets a copy of web1's traffic, was deleted
  exit: 2
  causes: [vm.tap.name gw1]
  affected: [ids1]
services-trunk-down:
  truth: eth2 of gw1, the VLAN trunk, was set down
  exit: 2
  causes: [underlay.link.admin_up gw1]
  affected: [erp1]
  functions: {connections: broken}
services-trunk-wrong-vlan:
  truth: the physical server was moved to another VLAN, which the cloud cannot see
  exit: 0
services-agent-restarts-during-run:
  truth: compute1's agent was restarted during the run, and the last two rounds show it well again
  exit: 0
  says: ["over by the end of the run, after a restart of the agent on compute1"]
  never: [mm-ctl --unbind-port]
services-four-faults:
  truth: for ten minutes, no host has run containers, a version 1 monitor has been dead, the trunk down, and the tap of a mirror's target gone
  exit: 2
  causes: [topology.containers, underlay.link.admin_up gw1, vm.tap.name gw1, topology.load_balancers]
  affected: [app1, erp1, ids1, shop1]
  never: [had mapping status]
services-locate-beside-dead-trunk:
  truth: the same; shop1 uses the VPN, and not the trunk
  playbook: locate
  vars: {midonet_vm: shop1}
  exit: 2
  says: [no host runs its container]
  never: [used for the uplink]
services-locate-vip-dead-monitor:
  truth: the same; the part that was read lacks the other load balancer's router
  playbook: locate
  vars: {midonet_vm: 203.0.113.40}
  exit: 2
  says: [does not notice dead members]
services-power-back:
  truth: healthy; compute1 is back after a power cut, and still has the port of a version 1 monitor that has moved to gw1
  exit: 0
  never: [_hm_dp]
