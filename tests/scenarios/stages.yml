---
# How far a service or a route gets before it fails.

agent-is-not-installed:
  about: the package was removed, and its configuration is left
  guards_against: the fix does not fit the first stage that fails
  base: lab
  edits:
    - {hosts: [compute1], command: agent.processes, regex: [[".*Midolman.*\n", '']]}
    - {hosts: [compute1], command: agent.packages, regex: [[^(midolman .*) ii, '\1 rc']]}
  truth: {outcome: faults, causes: [meta.inventory.agent@compute1], says: [Install midolman]}

agent-was-purged:
  about: the package is gone, and only files are left
  guards_against: the fix does not fit the first stage that fails
  base: lab
  edits:
    - {hosts: [compute1], command: agent.processes, regex: [[".*Midolman.*\n", '']]}
    - {hosts: [compute1], command: agent.packages, regex: [[^midolman, midonet-tools]]}
  truth: {outcome: faults, causes: [agent.process.midolman@compute1], says: [Install midolman]}

all-sessions-are-shut-down:
  about: both gateways were drained
  guards_against: the fix does not fit the first stage that fails
  base: lab
  edits:
    - {hosts: [gw1, gw2], command: bgp.summary, regex: [['   2        3 N/A', Idle (Admin)        0 N/A]]}
    - {hosts: [gw1, gw2], command: bgp.config, regex: [["^( neighbor \\S+).*\n", '\g<0>\1 shutdown\n']]}
  truth: {outcome: faults, causes: [bgp.redundancy@], says: [are shut down]}

cassandra-does-not-listen-yet:
  about: Cassandra started 20 s ago
  guards_against: the fix does not fit the first stage that fails
  base: lab
  edits:
    - {hosts: [cas1], command: agent.processes, regex: [['11:15 java', '00:20 java']]}
    - {hosts: [cas1], command: cassandra.native_handshake, failure: refused}
    - {hosts: [cas1], command: underlay.sockets, regex: [[".*:9042.*\n", '']]}
  truth:
    outcome: faults
    causes: [cassandra.native_port@cas1]
    says: [does not listen on port 9042, only just started]
    never_says: [enablebinary]

cassandra-runs-and-is-down:
  about: cas2 runs, but cas1 hears no gossip from it
  guards_against: the fix does not fit the first stage that fails
  base: lab
  edits:
    - {hosts: [cas1], command: cassandra.nodetool_status, regex: [[UN  172.16.2.17, DN  172.16.2.17]]}
  truth: {outcome: faults, causes: [cassandra.ring@cas2], says: [Cassandra is running on cas2]}

daemon-has-no-neighbour:
  about: NSDB's peer never reached the daemon
  guards_against: the fix does not fit the first stage that fails
  base: lab
  edits:
    - {hosts: [gw1], command: bgp.summary, regex: [["(?s)\n.+", "\n% No BGP neighbors found in VRF default\n"]]}
    - {hosts: [gw1], command: bgp.config, regex: [["^ neighbor.*\n", '']]}
    - {hosts: [gw1], command: bgp.sessions, regex: [["(?s)\n.+", "\n"]]}
  truth: {outcome: faults, causes: [bgp.config@gw1], says: [NSDB lists 203.0.113.2]}

data-disk-gives-errors:
  about: df cannot read ZooKeeper's mount, nor one that no service needs
  guards_against: the fix does not fit the first stage that fails
  base: lab
  edits:
    - hosts: [zk1]
      command: underlay.filesystems
      stderr: |
        df: /var/lib/zookeeper: Input/output error
        df: /mnt/backup: Input/output error
      exit_code: 1
      state: failed
  truth: {outcome: faults, causes: [underlay.resource.usable@zk1], never_says: [/mnt/backup exists]}

default-route-is-dampened:
  about: the default route of one gateway flaps
  guards_against: the fix does not fit the first stage that fails
  base: lab
  edits:
    - {hosts: [gw1], command: bgp.routes, regex: [['^\*> 0.0.0.0/0', '*d 0.0.0.0/0']]}
  truth: {outcome: healthy, causes: [], says: [dampened]}

default-route-is-invalid:
  about: the peer announces a default route with a next hop outside the uplink
  guards_against: the fix does not fit the first stage that fails
  base: lab
  edits:
    - {hosts: [gw1, gw2], command: bgp.routes, regex: [['^\*> 0.0.0.0/0        203.0.113.2', '   0.0.0.0/0        10.9.9.9   ']]}
  truth: {outcome: faults, causes: [bgp.routes.default@gw*], says: [next hop 10.9.9.9], never_says: [announce a default]}

filter-denies-one-network:
  about: a prefix list denies the public range, while the peer's own routes are sent back
  guards_against: the fix does not fit the first stage that fails
  base: lab
  edits:
    - hosts: [gw1]
      command: bgp.config
      regex:
        - [^ exit-address-family, "  neighbor 203.0.113.2 prefix-list OUT out\n exit-address-family"]
        - [^end, "ip prefix-list OUT seq 5 deny 198.51.100.0/24\nip prefix-list OUT seq 10 permit 0.0.0.0/0 le 32\nend"]
  truth: {outcome: faults, causes: [bgp.routes.advertised@gw1], says: [prefix-list OUT denies]}

filter-denies-the-default-route:
  about: an inbound route map lets only another network in
  guards_against: the fix does not fit the first stage that fails
  base: lab
  edits:
    - hosts: [gw1, gw2]
      command: bgp.config
      regex:
        - [^ exit-address-family, "  neighbor 203.0.113.2 route-map IN in\n exit-address-family"]
        - [^end, "ip prefix-list SOME seq 5 permit 192.0.2.0/24\nroute-map IN permit 10\n match ip address prefix-list SOME\nend"]
    - {hosts: [gw1, gw2], command: bgp.routes, remove_lines: '^\*> 0.0.0.0/0', regex: [[3 routes and 3, 2 routes and 2]]}
  truth: {outcome: faults, causes: [bgp.routes.default@gw*], says: [route-map IN denies], never_says: [announce a default]}

ipv4-is-not-negotiated:
  about: the session is up, but the peer has not activated IPv4
  guards_against: the fix does not fit the first stage that fails
  base: lab
  edits:
    - {hosts: [gw1, gw2], command: bgp.summary, regex: [['   2        3 N/A', NoNeg    NoNeg N/A]]}
    - {hosts: [gw1, gw2], command: bgp.routes, remove_lines: '^\*> 0.0.0.0/0', regex: [[3 routes and 3, 2 routes and 2]]}
  truth: {outcome: faults, causes: [bgp.routes.default@gw*], says: [NoNeg], never_says: [announce a default]}

namespace-goes-meanwhile:
  about: the namespace is deleted during the run
  guards_against: the fix does not fit the first stage that fails
  base: lab
  edits:
    - hosts: [gw1]
      command: [bgp.links, bgp.addresses]
      stderr: |
        setting the network namespace "bgp-b1f0437" failed: Invalid argument
    - hosts: [gw1]
      command: bgp.routes
      stderr: |
        Cannot open network namespace "bgp-b1f0437": No such file or directory
  truth: {outcome: healthy, causes: []}

no-outbound-policy:
  about: routes come in, but none may go out
  guards_against: the fix does not fit the first stage that fails
  base: lab
  edits:
    - {hosts: [gw1], command: bgp.summary, regex: [['       3 N/A', (Policy) N/A]]}
  truth: {outcome: faults, causes: [bgp.routes.advertised@gw1], says: [clear ip bgp * soft]}

no-policy-at-all:
  about: FRR requires a policy, and there is none
  guards_against: the fix does not fit the first stage that fails
  base: lab
  edits:
    - {hosts: [gw1, gw2], command: bgp.summary, regex: [[2        3 N/A, (Policy) (Policy) N/A]]}
    - {hosts: [gw1, gw2], command: bgp.routes, remove_lines: '^\*> 0.0.0.0/0', regex: [[3 routes and 3, 2 routes and 2]]}
  truth: {outcome: faults, causes: [bgp.prefixes@gw*], most_causes: 1, says: [ebgp-requires-policy]}

port-is-taken:
  about: the API cannot start because a web server has its port
  guards_against: the fix does not fit the first stage that fails
  base: lab
  edits:
    - {hosts: [api1], command: agent.processes, regex: [[".*ClusterNode.*\n", '']]}
    - {hosts: [api1], command: api.http, failure: refused}
    - {hosts: [api1], command: underlay.sockets, regex: [['"python3",pid=46', '"nginx",pid=77']]}
  truth: {outcome: faults, causes: [api.process@api1], says: [Stop nginx (PID 77)]}

reason-in-the-log-of-a-peer:
  about: cas1 turns cas2 away, and only cas1 logs why
  guards_against: the fix does not fit the first stage that fails
  base: lab
  edits:
    - {hosts: [cas1], command: cassandra.nodetool_status, regex: [[UN  172.16.2.17, DN  172.16.2.17]]}
    - hosts: [cas1]
      command: cassandra.log
      append: |
        2026-11-25 09:14:05 WARN  [GossipStage:1] GossipDigestSynVerbHandler.java:58 - ClusterName mismatch from /172.16.2.17:7000 Test Cluster!=midonet
        2026-11-25 09:15:05 WARN  [GossipStage:1] GossipDigestSynVerbHandler.java:58 - ClusterName mismatch from /172.16.2.17:7000 Test Cluster!=midonet
        2026-11-25 09:15:35 WARN  [GossipStage:1] GossipDigestSynVerbHandler.java:58 - ClusterName mismatch from /172.16.2.17:7000 Test Cluster!=midonet
        2026-11-25 09:16:05 WARN  [GossipStage:1] GossipDigestSynVerbHandler.java:58 - ClusterName mismatch from /172.16.2.17:7000 Test Cluster!=midonet
  truth: {outcome: faults, causes: [cassandra.ring@cas2], says: ['cas1 logs: ClusterName mismatch', same cluster_name]}

uplink-is-bound-and-down:
  about: the uplink is disabled, so its port is inactive
  guards_against: the fix does not fit the first stage that fails
  base: lab
  edits:
    - {hosts: [gw1], command: underlay.ip_link, regex: [['(eth2@if32: <BROADCAST,MULTICAST),UP,LOWER_UP(.*)state UP', '\1\2state DOWN']]}
    - {hosts: [api1], command: topology.nsdb, nodes: [{kind: PortActive, id: b1f04378, remove: true}]}
  truth: {outcome: faults, causes: [underlay.link.admin_up@gw1], never_says: [--bind-port]}

uplink-without-carrier-leaves-the-datapath:
  about: the uplink lost its carrier, and the agent took it out of the datapath
  guards_against: the fix does not fit the first stage that fails
  base: lab
  edits:
    - hosts: [gw1]
      command: underlay.ip_link
      regex:
        - ['(eth2@if32: <)(BROADCAST,MULTICAST,UP),LOWER_UP(.*)state UP', '\1NO-CARRIER,\2\3state DOWN']
        - [(eth2@.*) master br-uplink, '\1']
    - {hosts: [api1], command: topology.nsdb, nodes: [{kind: PortActive, id: b1f04378, remove: true}]}
    - {hosts: [gw1], command: overlay.datapath, regex: [[".*eth2.*\n", '']]}
  truth: {outcome: faults, causes: [underlay.link.carrier@gw1], never_says: [--bind-port]}

zookeeper-listens-on-loopback:
  about: zk1 takes clients only on 127.0.0.1
  guards_against: the fix does not fit the first stage that fails
  base: lab
  edits:
    - {hosts: [zk1], command: underlay.sockets, regex: [['\*:2181', '[::ffff:127.0.0.1]:2181']]}
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6, gw1, gw2, api1]
      command: nsdb.zookeeper_connect
      regex: [[1.11 2181 open, 1.11 2181 refused]]
  truth: {outcome: faults, most_causes: 1, says: ['listens on 127.0.0.1:2181']}
