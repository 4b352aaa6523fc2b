---
# yamllint disable rule:line-length
# Generated fleets in which A fails. `hosts` and `simulator` are as in testbed/faults, `oddity` is a name of peculiar.yml.
#   title       words of the only cause's title, which is a difference; left out if no difference may become a title
#   candidates  how many differences are listed instead
#   fix         words of its remedy

netem on the tunnel interface:
  simulator:
    - &netem {host: A, item: underlay.ip_link, regex: [['(eth1: .* qdisc )\S+', '\1netem']]}
    - &lossy {host: A, set: lossy, to: true}
  title: eth1 has qdisc netem (fq_codel on 6 working hosts)
  fix: "`tc qdisc del dev eth1 root`"
without a failure: {simulator: [*netem], healthy: true}
on an interface that the failing traffic does not use:
  simulator: [{host: A, item: underlay.ip_link, regex: [['(eth0: .* qdisc )\S+', '\1netem']]}, *lossy]
in one sample only: {simulator: [{<<: *netem, round: 1}, *lossy]}
also on a working host: {hosts: {A: compute, B: gateway}, simulator: [*netem, *lossy, {<<: *netem, host: B}]}
on one of two failing hosts: {hosts: {A: compute, B: compute}, simulator: [*netem, *lossy, {<<: *lossy, host: B}]}
on both failing hosts:
  hosts: {A: compute, B: compute}
  simulator: [*netem, *lossy, {<<: *netem, host: B}, {<<: *lossy, host: B}]
  title: netem
  fix: Do the same on
two differences:
  simulator: [*netem, *lossy, {host: A, item: underlay.ip_link, regex: [['(eth1: .* qlen )\d+', '\g<1>2']]}]
  candidates: 2
an offload under a silent tunnel:
  simulator:
    - &tools {host: A, set: missing_tools, to: []}
    - &card {host: A, set: links.underlay.driver, to: ixgbe}
    - &offload {host: A, item: underlay.link_settings, regex: [['tx-udp_tnl-segmentation: .*', 'tx-udp_tnl-segmentation: on']]}
    - {host: A, drop_tunnels: all}
a newer driver that turns the offload on:
  simulator: [*tools, *card, *offload, {host: A, item: underlay.link_settings, regex: [[4.2.1-k, 5.1.0-k]]}, {host: A, drop_tunnels: all}]
another kind of card:
  simulator: [*tools, *card, {host: A, item: underlay.link_settings, regex: [[4.2.1-k, 1.4.16], [ixgbe, vmxnet3]]}, {host: A, drop_tunnels: all}]
an offload cannot lose pings: {simulator: [*tools, *card, *offload, *lossy]}

a member of a bond that receives nothing:
  oddity: bond-and-vlan
  simulator:
    - *lossy
    - &deaf {host: A, item: underlay.ip_link, round: 2, regex: [['(61: ens1f0:(?:.*\n){8} +\d+ +)712345', '\g<1>719345']]}
  title: the bond member ens1f0 has traffic outwards only (idle on ens1f1)
all members of a bond receive nothing:
  oddity: bond-and-vlan
  simulator: [*lossy, *deaf, {host: A, item: underlay.ip_link, round: 2, regex: [['(62: ens1f1:(?:.*\n){8} +\d+ +)0', '\g<1>7000']]}]
idle members of a bond: {oddity: bond-and-vlan, simulator: [*lossy]}

a follower with a short initLimit:
  hosts: {A: zookeeper}
  simulator:
    - &not_serving {host: A, item: 'zookeeper.[sm][rn][vt]r', says: "This ZooKeeper instance is not currently serving requests\n"}
    - {host: A, item: zookeeper.config, regex: [[initLimit=10, initLimit=1]]}
  title: zoo.cfg has initLimit 1 (10 on zk
a follower with a generous initLimit:
  hosts: {A: zookeeper}
  simulator: [*not_serving, {host: A, item: zookeeper.config, regex: [[initLimit=10, initLimit=30], [purgeInterval=12, purgeInterval=1]]}]
a setting that the log names:
  hosts: {A: cassandra}
  simulator:
    - &stopped {host: A, set: cassandra.running, to: false}
    - &snitch {host: A, item: cassandra.config, regex: [[SimpleSnitch, Ec2Snitch]]}
    - &logged {host: A, set: cassandra.log, to: [[30, ERROR, "CassandraDaemon.java (line 747)", "Ec2Snitch was unable to execute the API call"]]}
a setting beside a server that was merely stopped: {hosts: {A: cassandra}, simulator: [*stopped, *snitch]}

a passive BGP neighbour:
  hosts: {A: gateway}
  simulator:
    - {host: A, set: speakers.0.peers.0.answers, to: false}
    - {host: A, item: bgp.neighbours, regex: [[' +(FAILED|INCOMPLETE)', ' lladdr 52:54:00:00:00:01 REACHABLE']]}
    - {host: A, item: bgp.config, regex: [['^( neighbor \S+) remote-as 64512\n', '\g<0>\1 passive\n']]}

an unreadable configuration file:
  hosts: {A: cassandra}
  simulator:
    - *stopped
    - &unreadable {host: A, item: agent.files, regex: [['\d+ \S+ (\S+/cassandra.yaml)', '600 root \1']]}
  title: mode and owner 600 root
the same beside an error in the log:
  hosts: {A: cassandra}
  simulator: [*stopped, *unreadable, *logged]
  candidates: 1
