---
# The real records in tests/recorded/agent-5.6.0, as they were made.

healthy:
  about: healthy; the gateway's agent got over errors two minutes earlier
  base: healthy
  playbook: analyse
  truth: {outcome: healthy, causes: [], screen_says: [Healthy], screen_never_says: [nftables, agent.config.zk_hosts, log.errors]}

healthy-2:
  about: healthy
  base: healthy-2
  playbook: analyse
  truth: {outcome: healthy, causes: [], screen_says: [Healthy], screen_never_says: [agent.log.errors]}

healthy-smoke:
  about: healthy (smoke)
  base: healthy-smoke
  playbook: analyse
  truth: {outcome: partial, causes: [], screen_says: [Partial, without]}

host-not-in-zone:
  about: compute2 was removed from the tunnel zone
  base: host-not-in-zone
  playbook: analyse
  truth: {outcome: faults, causes: [overlay.zone.member@compute2]}

port-admin-down:
  about: the port of 10.0.0.12 (fa:16:3e:00:00:12) is administratively down
  base: port-admin-down
  playbook: analyse
  truth: {outcome: faults, causes: [topology.port.vm_admin@compute2], screen_says: ['VM fa:16:3e:00:00:12 on compute2 is cut off']}

port-unbound-and-mtu:
  about: the port of the running VM 10.0.0.12 was unbound, and eth0 of gw1 has MTU 1400
  base: port-unbound-and-mtu
  playbook: analyse
  truth: {outcome: faults, causes: [topology.port.bound@compute2, underlay.mtu.consistent@gw1]}

udp-6677-dropped:
  about: iptables on compute2 drops udp/6677, and its agent has left the tap of 10.0.0.12 out of the datapath
  base: udp-6677-dropped
  playbook: analyse
  truth: {outcome: faults, causes: [overlay.datapath.bound_ports@compute2, underlay.firewall.ports@compute2]}

bgp-peer-down:
  about: bgpd on the upstream router was stopped, and the agent on compute2 has left the tap of 10.0.0.12 out of the datapath
  base: bgp-peer-down
  playbook: analyse
  truth:
    outcome: faults
    causes: [bgp.session@gw1, overlay.datapath.bound_ports@compute2]
    screen_says: [Check that BGP is running on that router]

gateway-agent-killed:
  about: the agent on gw1 was killed with SIGKILL, and that on compute2 has left the tap of 10.0.0.12 out of the datapath
  base: gateway-agent-killed
  playbook: analyse
  truth:
    outcome: faults
    causes: [agent.process.midolman@gw1, overlay.datapath.bound_ports@compute2]
    screen_says: [killed by signal 9 31 s ago]
    screen_never_says: [Connection refused, Fix the error in the log, no virtual router has]

healthy-trace-bridged:
  about: healthy; 10.0.0.11 also pings a second VM on the other host
  base: healthy-trace-bridged
  playbook: trace
  vars: {midonet_from: 10.0.0.11, midonet_to: 10.0.0.12}
  truth: {outcome: healthy}

healthy-trace-external:
  about: healthy
  base: healthy-trace-external
  playbook: trace
  vars: {midonet_from: 10.0.0.11, midonet_to: 203.0.113.9}
  truth: {outcome: healthy}

healthy-trace-routed-with-tools:
  about: healthy; made with probes, captures and a tracer; their undo was not confirmed
  base: healthy-trace-routed-with-tools
  playbook: trace
  vars: {midonet_from: 10.0.0.11, midonet_to: 10.0.1.13}
  truth: {outcome: incomplete, screen_says: [may still be in place on compute1, 10.0.0.1 of router edge, into the tunnel to host compute2]}

chain-drops-ssh:
  about: chain guard, the outbound filter of the port of 10.0.0.12, drops tcp/22
  base: chain-drops-ssh
  playbook: trace
  vars: {midonet_from: 10.0.0.11, midonet_to: 10.0.0.12, midonet_service: tcp/22}
  truth: {outcome: faults, screen_says: [chain guard stops it by the rule DROP "proto=6]}

route-missing:
  about: router edge has no route to 10.0.1.0/24, and the MAC table has forgotten 10.0.1.13; only the API was queried
  base: route-missing
  playbook: trace
  vars: {midonet_from: 10.0.0.11, midonet_to: 10.0.1.13}
  truth: {outcome: faults, screen_says: [tapb72f1bcd-e2, router edge has no route to 10.0.1.0/24]}

locate-beside-a-broken-vm:
  about: 10.0.1.13 is healthy; the tap of another VM on its host is not in the datapath
  base: locate-beside-a-broken-vm
  playbook: locate
  vars: {midonet_vm: 10.0.1.13}
  truth: {outcome: incomplete, screen_says: [no fault was found in what was tested], screen_never_says: [tap3f10dbe8-4c]}
