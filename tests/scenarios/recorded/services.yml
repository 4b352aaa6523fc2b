---
# The real records in tests/recorded/services, as they were made.

services-plain-healthy:
  about: healthy, before any service existed
  base: services-plain-healthy
  playbook: analyse
  truth: {outcome: healthy, causes: [], screen_never_says: [load balancers, VPNs]}

services-plain-healthy-idle:
  about: the same, without traffic for two minutes
  base: services-plain-healthy-idle
  playbook: analyse
  truth: {outcome: healthy, causes: []}

services-healthy:
  about: two load balancers, a VPN, QoS, a mirror, a firewall and a trunk all work; compute1 keeps an old report about web2
  base: services-healthy
  playbook: analyse
  truth: {outcome: healthy, causes: [], functions: {balancers: not_tested, vpns: not_tested}, screen_says: [2 of 2 reported as up]}

services-v1-monitor-healthy:
  about: healthy, with a version 1 health monitor on gw1
  base: services-v1-monitor-healthy
  playbook: analyse
  truth: {outcome: healthy, causes: [], screen_never_says: [internal error]}

services-v1-monitor-dead:
  about: the version 1 monitor is dead, and so is a member. The record lacks the fields that show it
  base: services-v1-monitor-dead
  playbook: analyse
  truth: {outcome: healthy, causes: []}

services-all-members-down:
  about: neither member of a pool listens
  base: services-all-members-down
  playbook: analyse
  truth:
    outcome: degraded
    causes: []
    functions: {balancers: degraded}
    screen_says: ['load balancers: 1 of 2 partly down', loses the connections to port 80]

services-one-member-down:
  about: web2 does not listen, which only the agent of the monitor's host knows
  base: services-one-member-down
  playbook: analyse
  truth: {outcome: degraded, causes: [], functions: {balancers: degraded}, screen_says: [loses some connections that enter on gw1]}

services-containers-no-host:
  about: every host has had container weight 0 for a minute
  base: services-containers-no-host
  playbook: analyse
  truth:
    outcome: faults
    causes: [topology.containers@]
    affected_vms: [app1, ids1, shop1]
    functions: {balancers: broken, vpns: broken}
    screen_says: [set container-weight 1]

services-containers-no-host-later:
  about: the same after five minutes, when the cluster has stopped logging it
  base: services-containers-no-host-later
  playbook: analyse
  truth: {outcome: faults, causes: [topology.containers@], affected_vms: [app1, ids1, shop1]}

services-vpn-wrong-key:
  about: the two ends of the VPN have different keys
  base: services-vpn-wrong-key
  playbook: analyse
  truth:
    outcome: degraded
    causes: []
    functions: {vpns: degraded}
    screen_says: ['Degraded: VPNs: 2 of 2 down', to 10.0.2.0/24 on router r-beta of project 6b59ede6 is down]

services-vpn-healthy-trace:
  about: a trace through the working VPN
  base: services-vpn-healthy-trace
  playbook: trace
  vars: {midonet_from: app1, midonet_to: 10.0.3.11, midonet_service: tcp/80}
  truth: {outcome: healthy, screen_says: [the VPN of router r-alpha stays up, Packets get from app1 to 10.0.3.11]}

services-qos-throttled:
  about: web2's QoS policy was lowered to 64 kbit/s
  base: services-qos-throttled
  playbook: analyse
  truth: {outcome: healthy, causes: [], screen_says: [dropped 117 of the 209 packets of web2]}

services-mirror-target-gone:
  about: the tap of ids1, which gets a copy of web1's traffic, was deleted
  base: services-mirror-target-gone
  playbook: analyse
  truth: {outcome: faults, causes: [vm.tap.name@gw1], affected_vms: [ids1]}

services-trunk-down:
  about: eth2 of gw1, the VLAN trunk, was set down
  base: services-trunk-down
  playbook: analyse
  truth: {outcome: faults, causes: [underlay.link.admin_up@gw1], affected_vms: [erp1], functions: {connections: broken}}

services-trunk-wrong-vlan:
  about: the physical server was moved to another VLAN, which the cloud cannot see
  base: services-trunk-wrong-vlan
  playbook: analyse
  truth: {outcome: unexplained, causes: []}

services-agent-restarts-during-run:
  about: compute1's agent was restarted during the run, and the last two rounds show it well again
  base: services-agent-restarts-during-run
  playbook: analyse
  truth:
    outcome: healthy
    causes: []
    screen_says: ['over by the end of the run, after a restart of the agent on compute1']
    screen_never_says: [mm-ctl --unbind-port]

services-four-faults:
  about: for ten minutes, no host has run containers, a version 1 monitor has been dead, the trunk down, and the tap of a mirror's target gone
  base: services-four-faults
  playbook: analyse
  truth:
    outcome: faults
    causes: [topology.containers@, underlay.link.admin_up@gw1, vm.tap.name@gw1, topology.load_balancers@]
    affected_vms: [app1, erp1, ids1, shop1]
    screen_never_says: [had mapping status]

services-locate-beside-dead-trunk:
  about: the same; shop1 uses the VPN, and not the trunk
  base: services-locate-beside-dead-trunk
  playbook: locate
  vars: {midonet_vm: shop1}
  truth: {outcome: faults, screen_says: [no host runs its container], screen_never_says: [used for the uplink]}

services-locate-vip-dead-monitor:
  about: the same; the part that was read lacks the other load balancer's router
  base: services-locate-vip-dead-monitor
  playbook: locate
  vars: {midonet_vm: 203.0.113.40}
  truth: {outcome: faults, screen_says: [does not notice dead members]}

services-power-back:
  about: healthy; compute1 is back after a power cut, and still has the port of a version 1 monitor that has moved to gw1
  base: services-power-back
  playbook: analyse
  truth: {outcome: unexplained, causes: [], screen_never_says: [_hm_dp]}
