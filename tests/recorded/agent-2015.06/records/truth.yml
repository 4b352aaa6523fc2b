---
# The fields are described in ../../agent-5.6.0/records/truth.yml.

2015.06-healthy:
  truth: healthy
  exit: 0
  says: [Healthy]
2015.06-healthy-small-buffers:
  truth: healthy; the agents log "No buffer space available" twice a minute, and no ping was lost. nodetool did not work
  vars: {midonet_accept_incomplete: true}
  exit: 0
  says: ["a known defect of MidoNet 2015.06.0, fixed in 2015.06.1", No buffer space available]
2015.06-healthy-after-repair:
  truth: healthy; gw1's agent was down until a minute before, and compute1's warnings stopped with that
  exit: 0
  says: [Healthy]
2015.06-java-refused:
  truth: gw1's start script refuses Java 8, so its agent does not run
  exit: 2
  causes: [agent.process.midolman gw1]
  says: [No suitable JVM found]
2015.06-wrong-zookeeper:
  truth: midolman.conf on gw1 names 192.0.2.110:2181, where nothing is, so the agent never finishes starting
  exit: 2
  causes: [agent.config.zk_hosts gw1]
  says: ["cannot finish starting: it waits for ZooKeeper at 192.0.2.110:2181"]
2015.06-blackhole:
  truth: compute1 has a blackhole route to gw1's tunnel address
  exit: 2
  causes: [underlay.route.peers compute1]
2015.06-gre-dropped:
  truth: iptables on gw1 drops incoming GRE
  exit: 2
  causes: [underlay.firewall.ports gw1]
  never: [the log covers only]
  says: ["iptables -I INPUT -s 192.0.2.11,192.0.2.21 -p gre -j ACCEPT"]
2015.06-not-in-zone:
  truth: compute1 was removed from the tunnel zone
  exit: 2
  causes: [overlay.zone.member compute1]
2015.06-bgp-wrong-as:
  truth: the upstream router 198.51.100.1 has AS 64531, and MidoNet expects 64513
  exit: 2
  causes: [bgp.config gw1]
  says: [the AS numbers don't match, Ask the operator of 198.51.100.1]
  never: [port 179]
2015.06-bgpd-killed:
  truth: the agent's bgpd on gw1 was killed, and the agent does not restart it
  exit: 2
  causes: [bgp.process gw1]
  says: [never restarts the daemon, mm-ctl --bind-port 89f5f8b6-992b-42d8-9800-c92741c8cbda eth1]
2015.06-vm-mtu-1500:
  truth: the DHCP subnet of net1 gives MTU 1500, over GRE on an underlay of 1500
  exit: 2
  causes: [overlay.mtu.dhcp compute1, overlay.mtu.dhcp gw1]
2015.06-tomcat-stopped:
  truth: Tomcat was stopped in an orderly way
  exit: 2
  causes: [api.process nsdb1]
  says: [service tomcat7 start]
  never: [its log says, Fix the error in the log, midonet-cluster start]
2015.06-zookeeper-stopped:
  truth: ZooKeeper was stopped 55 s before; compute1's agent was restarted and waits, and gw1's hangs in its shutdown
  exit: 2
  causes: [zookeeper.process nsdb1]
2015.06-agent-starting:
  truth: compute1's agent is 30 s into its start, and all worked 6 s later; gw1's hangs in its shutdown, and still forwards
  exit: 2
  causes: [agent.process.started compute1]
  says: [Wait a minute, hangs in its shutdown]
  never: [--bind-port]
2015.06-healthy-trace-external-as-root:
  truth: healthy; traced with a capture, the tracer and DEBUG, as root; the undo on compute1 was not confirmed
  playbook: trace
  vars: {midonet_from: 10.0.0.11, midonet_to: 203.0.113.9}
  exit: 2
  says: [Packets get from 10.0.0.11 to 203.0.113.9 and back, may still be in place on compute1]
2015.06-healthy-trace-tools-with-sudo:
  truth: healthy; traced with a probe, a capture and the tracer through sudo; mm-dpctl timed out, so that no flow proves the path
  playbook: trace
  vars: {midonet_from: 10.0.0.11, midonet_to: 10.0.1.13}
  exit: 2
  says: [Nothing is known to be broken]
2015.06-chain-drops-icmp:
  truth: chain guard, the outbound filter of the port of 10.0.1.13, drops ICMP from 10.0.0.11
  playbook: trace
  vars: {midonet_from: 10.0.0.11, midonet_to: 10.0.1.13}
  exit: 2
  says: [chain guard, 'DROP "ethertype=2048 proto=1 ip-src=10.0.0.11/32"']
