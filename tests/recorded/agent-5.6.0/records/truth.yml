---
# What was true of the cloud when each record was made, and what the collection must therefore say.
#
#   truth     the state of the cloud, in words
#   playbook  how to read the record again; analyse if it is left out
#   vars      its variables
#   exit      its exit code
#   causes    for analyse: the check and host of every cause; there may be no other
#   affected  for analyse: the names of all affected VMs
#   functions for analyse: the states of some functions of the cloud
#   says      words that must be on the screen
#   never     words that must not
#   known_wrong  why the collection does not say this yet; the test expects the failure, and fails when it is gone

healthy:
  truth: healthy; the gateway's agent got over errors two minutes earlier
  exit: 0
  says: [Healthy]
  never: [nftables, agent.config.zk_hosts, log.errors]
healthy-2:
  truth: healthy
  exit: 0
  says: [Healthy]
  never: [agent.log.errors]
healthy-smoke:
  truth: healthy (smoke)
  exit: 0
  says: [Healthy]
host-not-in-zone:
  truth: compute2 was removed from the tunnel zone
  exit: 2
  causes: [overlay.zone.member compute2]
port-admin-down:
  truth: the port of 10.0.0.12 (fa:16:3e:00:00:12) is administratively down
  exit: 2
  causes: [topology.port.vm_admin compute2]
  says: ["VM fa:16:3e:00:00:12 on compute2 is cut off"]
port-unbound-and-mtu:
  truth: the port of the running VM 10.0.0.12 was unbound, and eth0 of gw1 has MTU 1400
  exit: 2
  causes: [topology.port.bound compute2, underlay.mtu.consistent gw1]
udp-6677-dropped:
  truth: iptables on compute2 drops udp/6677, and its agent has left the tap of 10.0.0.12 out of the datapath
  exit: 2
  causes: [overlay.datapath.bound_ports compute2, underlay.firewall.ports compute2]
bgp-peer-down:
  truth: bgpd on the upstream router was stopped, and the agent on compute2 has left the tap of 10.0.0.12 out of the datapath
  exit: 2
  causes: [bgp.session gw1, overlay.datapath.bound_ports compute2]
  says: [Check that BGP is running on that router]
gateway-agent-killed:
  truth: the agent on gw1 was killed with SIGKILL, and that on compute2 has left the tap of 10.0.0.12 out of the datapath
  exit: 2
  causes: [agent.process.midolman gw1, overlay.datapath.bound_ports compute2]
  says: [killed by signal 9 31 s ago]
  never: [Connection refused, Fix the error in the log, no virtual router has]

healthy-trace-bridged:
  truth: healthy; 10.0.0.11 also pings a second VM on the other host
  playbook: trace
  vars: {midonet_from: 10.0.0.11, midonet_to: 10.0.0.12}
  exit: 0
healthy-trace-external:
  truth: healthy
  playbook: trace
  vars: {midonet_from: 10.0.0.11, midonet_to: 203.0.113.9}
  exit: 0
healthy-trace-routed-with-tools:
  truth: healthy; made with probes, captures and a tracer; their undo was not confirmed
  playbook: trace
  vars: {midonet_from: 10.0.0.11, midonet_to: 10.0.1.13}
  exit: 2
  says: [may still be in place on compute1, 10.0.0.1 of router edge, into the tunnel to host compute2]
chain-drops-ssh:
  truth: chain guard, the outbound filter of the port of 10.0.0.12, drops tcp/22
  playbook: trace
  vars: {midonet_from: 10.0.0.11, midonet_to: 10.0.0.12, midonet_service: tcp/22}
  exit: 2
  says: ['chain guard stops it by the rule DROP "proto=6']
route-missing:
  truth: router edge has no route to 10.0.1.0/24, and the MAC table has forgotten 10.0.1.13; only the API was queried
  playbook: trace
  vars: {midonet_from: 10.0.0.11, midonet_to: 10.0.1.13}
  exit: 2
  says: [tapb72f1bcd-e2, router edge has no route to 10.0.1.0/24]
locate-beside-a-broken-vm:
  truth: 10.0.1.13 is healthy; the tap of another VM on its host is not in the datapath
  playbook: locate
  vars: {midonet_vm: 10.0.1.13}
  exit: 2    # the record shows neither its address nor its egress
  says: [no fault was found in the cloud]
  never: [tap3f10dbe8-4c]
