---
# The real records in tests/recorded/agent-2015.06, as they were made.

2015.06-healthy:
  about: healthy
  base: 2015.06-healthy
  playbook: analyse
  truth: {outcome: healthy, causes: [], screen_says: [Healthy]}

2015.06-healthy-small-buffers:
  about: healthy; the agents log "No buffer space available" twice a minute, and no ping was lost. nodetool did not work
  base: 2015.06-healthy-small-buffers
  playbook: analyse
  vars: {midonet_accept_incomplete: true}
  truth:
    outcome: incomplete
    exit_code: 0
    not_checked: [cassandra.ring]
    causes: []
    screen_says: ['a known defect of MidoNet 2015.06.0, fixed in 2015.06.1', No buffer space available]

2015.06-healthy-after-repair:
  about: healthy; gw1's agent was down until a minute before, and compute1's warnings stopped with that
  base: 2015.06-healthy-after-repair
  playbook: analyse
  truth: {outcome: healthy, causes: [], screen_says: [Healthy]}

2015.06-java-refused:
  about: gw1's start script refuses Java 8, so its agent does not run
  base: 2015.06-java-refused
  playbook: analyse
  truth: {outcome: faults, causes: [agent.process.midolman@gw1], screen_says: [No suitable JVM found]}

2015.06-wrong-zookeeper:
  about: midolman.conf on gw1 names 192.0.2.110:2181, where nothing is, so the agent never finishes starting
  base: 2015.06-wrong-zookeeper
  playbook: analyse
  truth:
    outcome: faults
    causes: [agent.config.zk_hosts@gw1]
    screen_says: ['cannot finish starting: it waits for ZooKeeper at 192.0.2.110:2181']

2015.06-blackhole:
  about: compute1 has a blackhole route to gw1's tunnel address
  base: 2015.06-blackhole
  playbook: analyse
  truth: {outcome: faults, causes: [underlay.route.peers@compute1]}

2015.06-gre-dropped:
  about: iptables on gw1 drops incoming GRE
  base: 2015.06-gre-dropped
  playbook: analyse
  truth:
    outcome: faults
    causes: [underlay.firewall.ports@gw1]
    screen_says: ['iptables -I INPUT -s 192.0.2.11,192.0.2.21 -p gre -j ACCEPT']
    screen_never_says: [the log covers only]

2015.06-not-in-zone:
  about: compute1 was removed from the tunnel zone
  base: 2015.06-not-in-zone
  playbook: analyse
  truth: {outcome: faults, causes: [overlay.zone.member@compute1]}

2015.06-bgp-wrong-as:
  about: the upstream router 198.51.100.1 has AS 64531, and MidoNet expects 64513
  base: 2015.06-bgp-wrong-as
  playbook: analyse
  truth:
    outcome: faults
    causes: [bgp.config@gw1]
    screen_says: [the AS numbers don't match, Ask the operator of 198.51.100.1]
    screen_never_says: [port 179]

2015.06-bgpd-killed:
  about: the agent's bgpd on gw1 was killed, and the agent does not restart it
  base: 2015.06-bgpd-killed
  playbook: analyse
  truth:
    outcome: faults
    causes: [bgp.process@gw1]
    screen_says: [never restarts the daemon, mm-ctl --bind-port 89f5f8b6-992b-42d8-9800-c92741c8cbda eth1]

2015.06-vm-mtu-1500:
  about: the DHCP subnet of net1 gives MTU 1500, over GRE on an underlay of 1500
  base: 2015.06-vm-mtu-1500
  playbook: analyse
  truth: {outcome: faults, causes: [overlay.mtu.dhcp@compute1, overlay.mtu.dhcp@gw1]}

2015.06-tomcat-stopped:
  about: Tomcat was stopped in an orderly way
  base: 2015.06-tomcat-stopped
  playbook: analyse
  truth:
    outcome: faults
    causes: [api.process@nsdb1]
    screen_says: [service tomcat7 start]
    screen_never_says: [its log says, Fix the error in the log, midonet-cluster start]

2015.06-zookeeper-stopped:
  about: ZooKeeper was stopped 55 s before; compute1's agent was restarted and waits, and gw1's hangs in its shutdown
  base: 2015.06-zookeeper-stopped
  playbook: analyse
  truth: {outcome: faults, causes: [zookeeper.process@nsdb1]}

2015.06-agent-starting:
  about: compute1's agent is 30 s into its start, and all worked 6 s later; gw1's hangs in its shutdown, and still forwards
  base: 2015.06-agent-starting
  playbook: analyse
  truth:
    outcome: faults
    causes: [agent.process.started@compute1]
    screen_says: [Wait a minute, hangs in its shutdown]
    screen_never_says: [--bind-port]

2015.06-healthy-trace-external-as-root:
  about: healthy; traced with a capture, the tracer and DEBUG, as root; the undo on compute1 was not confirmed
  base: 2015.06-healthy-trace-external-as-root
  playbook: trace
  vars: {midonet_from: 10.0.0.11, midonet_to: 203.0.113.9}
  truth: {outcome: incomplete, screen_says: [Packets get from 10.0.0.11 to 203.0.113.9 and back, may still be in place on compute1]}

2015.06-healthy-trace-tools-with-sudo:
  about: healthy; traced with a probe, a capture and the tracer through sudo; mm-dpctl timed out, so that no flow proves the path
  base: 2015.06-healthy-trace-tools-with-sudo
  playbook: trace
  vars: {midonet_from: 10.0.0.11, midonet_to: 10.0.1.13}
  truth: {outcome: incomplete, screen_says: [Nothing is known to be broken]}

2015.06-chain-drops-icmp:
  about: chain guard, the outbound filter of the port of 10.0.1.13, drops ICMP from 10.0.0.11
  base: 2015.06-chain-drops-icmp
  playbook: trace
  vars: {midonet_from: 10.0.0.11, midonet_to: 10.0.1.13}
  truth: {outcome: faults, screen_says: [chain guard, DROP "ethertype=2048 proto=1 ip-src=10.0.0.11/32"]}
