---
# Hosts that are out of service, declared or not.

agent-stopped-on-a-drained-host:
  about: compute02 was drained and declared, and its agent is stopped for an upgrade
  why: healthy
  guards_against: a part that carries nothing is graded like an outage
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: compute02, set: vms, to: []}
      - {host: compute02, set: agent.running, to: false}
      - {host: compute02, set: agent.watchdog, to: false}
  edits:
    - {maintenance: [compute02]}
  truth: {outcome: healthy, causes: [], broken: []}

both-gateways-declared:
  about: both gateways are declared, and their agents are stopped at the same time
  why: external connectivity is broken, planned or not
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: gw1, set: agent.running, to: false}
      - {host: gw1, set: agent.watchdog, to: false}
      - {host: gw2, set: agent.running, to: false}
      - {host: gw2, set: agent.watchdog, to: false}
  edits:
    - {maintenance: [gw1, gw2]}
  truth: {outcome: faults, broken: [outside]}

cassandra-node-in-maintenance:
  about: Cassandra is stopped on cas3, which is declared; two of three nodes are up
  why: healthy
  guards_against: a part that carries nothing is graded like an outage
  base: {hosts: 14, decoys: false, confirms: false, changes: [{host: cas3, set: cassandra.running, to: false}]}
  edits:
    - {maintenance: [cas3]}
  truth: {outcome: healthy, causes: [], broken: []}

dead-unlisted-host-is-disabled-in-nova:
  about: compute1 is dead; it was disabled in Nova and taken out of the inventory, but its three active servers were never evacuated
  why: 'not green: nothing shows that the three VMs are stopped'
  guards_against: the account takes a weak sign for an answer
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - {not_in_inventory: [compute1]}
    - hosts: [controller]
      command: topology.nsdb
      nodes: [{kind: HostAlive, id: 016bf488, remove: true}, {kind: HostState, id: 016bf488, remove: true}]
    - hosts: [controller]
      command: topology.nsdb
      nodes:
        - {kind: PortActive, id: fa8ea9d7, remove: true}
        - {kind: PortActive, id: 9a56d4f9, remove: true}
        - {kind: PortActive, id: 458a3563, remove: true}
    - hosts: [controller]
      command: topology.rest
      regex: [['("name":"compute1","addresses":)\[[^]]*\],"alive":true', '\1[],"alive":false']]
    - {hosts: [controller], command: zookeeper.cons, remove_lines: '^ /192\.0\.2\.11:'}
    - {hosts: [gw1], command: overlay.flow_sample, stdout: "0 of 0 flows\n"}
    - nova:
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        61b8b002-7575-4198-9b2e-0d2f54ddb95e: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        31e60610-ec21-47c3-beee-4f9235a3e438: {status: ACTIVE, host: gw1, unchanged_s: 1800}
        9ea5663c-c713-45a6-a161-b3df9c79b19b: {status: ACTIVE, host: gw1, unchanged_s: 1800}
        319e855b-29ea-4668-b76d-4165bf58ff3b: {status: ACTIVE, host: gw1, unchanged_s: 1800}
    - {disabled_in_nova: [compute1]}
  truth: {outcome: faults}

declared-gateway-left-the-zone-and-still-announces:
  about: gw1 is declared and was taken out of the tunnel zone, but its BGP session is up and still draws traffic
  why: 'a cause on gw1: traffic of running VMs is lost there'
  guards_against: maintenance suppresses harm done to others
  base: {hosts: 14, decoys: false, confirms: false, changes: [{host: gw1, leave_zones: true}]}
  edits:
    - {maintenance: [gw1]}
  truth: {outcome: faults, first_cause: '*@gw1'}

declared-host-awaits-its-kernel-module:
  about: compute02 is drained and declared; its new kernel has no matching Open vSwitch module yet
  why: healthy, with a line for the maintenance
  guards_against: a part that carries nothing is graded like an outage
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: compute02, set: vms, to: []}
      - {host: compute02, set: kernel.ovs_built_in, to: false}
      - {host: compute02, set: kernel.ovs_loaded, to: false}
      - {host: compute02, set: kernel.ovs_release, to: 3.13.0-22-generic}
  edits:
    - {maintenance: [compute02]}
  truth: {outcome: healthy, causes: [], broken: []}

declared-host-came-back-as-a-clone:
  about: compute04 is drained and declared; it was restored from an image of compute02, and its agent claims that host's ID
  why: a cause that names the working host compute02
  guards_against: maintenance suppresses harm done to others
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: compute04, set: vms, to: []}
      - {host: compute04, clone: $compute02.agent.host_id}
      - {host: compute02, set: agent.watchdog, to: true}
      - {host: compute04, set: agent.watchdog, to: true}
  edits:
    - {maintenance: [compute04]}
  truth: {outcome: faults, says: [compute02]}

declared-host-is-off-with-its-vms:
  about: compute03 is declared and off, but three VMs are still bound to it
  why: one cause that affects the three
  base: {hosts: 14, decoys: false, confirms: false, changes: [{host: compute03, set: powered, to: false}]}
  edits:
    - {maintenance: [compute03]}
  truth: {outcome: faults, causes: ['*@compute03'], most_causes: 1, affected_ports: 3}

declared-host-keeps-only-stopped-guests:
  about: compute03 is declared; its three guests were shut down, as libvirt shows, and then its agent was stopped
  why: 'green: no running VM is harmed'
  guards_against: maintenance suppresses harm done to others
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: compute03, set: vms.0.guest, to: stopped}
      - {host: compute03, set: vms.0.exists, to: false}
      - {host: compute03, set: vms.0.carrier, to: false}
      - {host: compute03, set: vms.1.guest, to: stopped}
      - {host: compute03, set: vms.1.exists, to: false}
      - {host: compute03, set: vms.1.carrier, to: false}
      - {host: compute03, set: vms.2.guest, to: stopped}
      - {host: compute03, set: vms.2.exists, to: false}
      - {host: compute03, set: vms.2.carrier, to: false}
      - {host: compute03, set: agent.running, to: false}
      - {host: compute03, set: agent.watchdog, to: false}
  edits:
    - {maintenance: [compute03]}
  truth: {outcome: healthy, causes: [], broken: []}

declared-host-left-the-zone-too-early:
  about: compute03 is declared and was taken out of the tunnel zone while its three VMs still run
  why: one cause that affects the three VMs
  guards_against: nothing asks of each running VM whether it has its network
  base: {hosts: 14, decoys: false, confirms: false, changes: [{host: compute03, leave_zones: true}]}
  edits:
    - {maintenance: [compute03]}
  truth: {outcome: faults, causes: ['*@compute03'], most_causes: 1, affected_ports: 3, says: [zone]}

disabled-host-works:
  about: compute1 is disabled in Nova, and its three VMs work
  why: healthy
  base: demo-healthy
  edits:
    - {disabled_in_nova: [compute1]}
  truth: {outcome: healthy, causes: [], vms: {fine: 6}}

drained-host-is-being-recabled:
  about: compute04 was drained and declared; its tunnel cable is out, and SSH still works
  why: healthy
  guards_against: a part that carries nothing is graded like an outage
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: compute04, set: vms, to: []}
      - {host: compute04, set: links.underlay.carrier, to: false}
  edits:
    - {maintenance: [compute04]}
  truth: {outcome: healthy, causes: [], broken: []}

drained-host-was-not-declared:
  about: compute02 is empty and its agent is stopped; nobody declared it
  why: one cause that affects no VM and breaks nothing
  guards_against: a part that carries nothing is graded like an outage
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: compute02, set: vms, to: []}
      - {host: compute02, set: agent.running, to: false}
      - {host: compute02, set: agent.watchdog, to: false}
  truth: {outcome: faults, causes: ['*@compute02'], most_causes: 1, broken: [], affected_ports: 0}

evacuated-vm-is-bound-to-the-declared-host:
  about: compute04 was drained, declared and switched off; a VM that runs on compute01 now is still bound to it
  why: a fault that affects that VM and names its port
  guards_against: nothing asks of each running VM whether it has its network
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: compute04, set: vms, to: []}
      - {host: compute04, set: powered, to: false}
      - {host: compute01, set: vms.1.bound_to, to: $compute04.agent.host_id}
      - {host: compute01, set: vms.1.in_datapath, to: false}
  edits:
    - {maintenance: [compute04]}
  truth: {outcome: faults, affected_ports: 1, says: [ead5db63-20d0-48fe-889e-095ff56c2ba3, compute01]}

firewall-of-a-declared-host-drops-tunnels:
  about: compute02 is declared and still has four running VMs; its new firewall drops tunnel packets
  why: one cause that affects the four VMs, in spite of the maintenance
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: compute02, tunnels: vxlan}
      - host: compute02
        packet_filter: {text: -A INPUT -p udp -m udp --dport 6677 -j DROP, packets: 412, stops: drop, protocol: udp, port: 6677}
      - {host: compute02, set: tunnel_rx.more_packets, to: 0}
  edits:
    - {maintenance: [compute02]}
  truth: {outcome: faults, causes: ['*@compute02'], most_causes: 1, affected_ports: 4, says: ['6677']}

gateway-taken-out-of-service:
  about: the uplink port of gw2 was unbound before maintenance; gw1 carries all traffic
  why: declared as maintenance, no cause; a warning about the lost redundancy is right
  guards_against: a part that carries nothing is graded like an outage
  source: Wikimedia T294853 (gateways restarted in turn; our form)
  base: lab
  edits:
    - hosts: [gw2]
      command: [bgp.namespaces, bgp.links, bgp.addresses, bgp.neighbours, bgp.summary, bgp.config, bgp.sessions, bgp.routes]
      stdout: ''
    - {hosts: [gw2], command: [underlay.ip_link, underlay.ip_addr], regex: [['^\d+: bgp-.*\n(?: .*\n)*', '']]}
    - {hosts: [gw2], command: agent.processes, remove_lines: '/bgpd '}
    - hosts: [api1]
      command: topology.nsdb
      nodes: [{kind: BgpStatus, id: 59b26e76, remove: true}, {kind: LearnedRoute, id: 59b26e76, remove: true}]
    - {hosts: [gw2], command: overlay.datapath, remove_lines: '^Port #5 '}
    - {hosts: [api1], command: topology.nsdb, nodes: [{kind: PortActive, id: 59b26e76, remove: true}]}
    - {hosts: [api1], command: topology.nsdb, nodes: [{kind: Port, id: 59b26e76, set: {host_id: null, interface_name: null}}]}
    - {maintenance: [gw2]}
  truth: {outcome: healthy, causes: []}

legacy-vm-unbound-while-draining:
  about: 'legacy: compute1 is declared, and a failed migration left its last running VM unbound'
  why: one cause that affects this VM, in spite of the maintenance
  guards_against: nothing asks of each running VM whether it has its network
  base: {faults: [S76], generation: legacy, hosts: 8, confirms: false}
  edits:
    - {maintenance: [compute1]}
  truth: {outcome: faults, causes: ['*@compute1'], most_causes: 1, affected_ports: 1, says: [9485eb1b-84]}

legacy-zookeeper-stopped-for-an-upgrade:
  about: 'legacy: ZooKeeper is stopped on node1, which is declared'
  why: 'healthy: the other two servers have a quorum'
  guards_against: a part that carries nothing is graded like an outage
  base: {faults: [S34], generation: legacy, hosts: 8, confirms: false}
  edits:
    - {maintenance: [node1]}
  truth: {outcome: healthy, causes: [], broken: []}

only-api-server-in-maintenance:
  about: the API is stopped on api1, which is declared; there is no other
  why: nothing is left that could make changes; no VM is affected
  base: {hosts: 14, decoys: false, confirms: false, changes: [{host: api1, set: api.running, to: false}]}
  edits:
    - {maintenance: [api1]}
  truth: {outcome: faults, broken: [changes], affected_ports: 0}

planned-host-took-a-working-address:
  about: compute6 is drained and declared; it was installed again with the tunnel address of compute5, in the same rack
  why: 'a cause: the VM of compute5 is hurt'
  guards_against: maintenance suppresses harm done to others
  base: lab
  edits:
    - hosts: [api1]
      command: topology.nsdb
      nodes: [{kind: Port, id: ba24d743, remove: true}, {kind: PortActive, id: ba24d743, remove: true}]
    - {hosts: [compute6], command: [underlay.ip_link, underlay.ip_addr], regex: [['^\d+: tap.*\n(?: .*\n)*', '']]}
    - {hosts: [compute6], command: overlay.datapath, remove_lines: '^Port #5 '}
    - {hosts: [compute6], command: [agent.processes, nsdb.sessions], stdout: ''}
    - hosts: [api1]
      command: topology.nsdb
      nodes: [{kind: HostAlive, id: 630b0cd0, remove: true}, {kind: HostState, id: 630b0cd0, remove: true}]
    - {hosts: [api1], command: topology.rest, regex: [['("name":"compute6","addresses":)\[[^]]*\],"alive":true', '\1[],"alive":false']]}
    - {hosts: [zk1], command: zookeeper.cons, remove_lines: '^ /172\.16\.2\.46:'}
    - {hosts: [compute6], command: [underlay.ip_addr, underlay.ip_route, underlay.names], replace: [[172.16.2.46, 172.16.2.45]]}
    - hosts: [compute1, compute2, compute3, compute4, compute5, gw1, gw2]
      command: underlay.ping
      regex:
        - - '^(PING 172\.16\.2\.46 .*\n)(?:.*\n)*?rc=0'
          - '\1\n--- 172.16.2.46 ping statistics ---\n3 packets transmitted, 0 received, 100% packet loss, time 410ms\n\nrc=1'
    - hosts: [compute1, compute2, compute3, compute4, compute5, gw1, gw2]
      command: underlay.ping_full_size
      regex:
        - - '^(PING 172\.16\.2\.46 .*\n)(?:.*\n)*?rc=0'
          - '\1\n--- 172.16.2.46 ping statistics ---\n2 packets transmitted, 0 received, 100% packet loss, time 410ms\n\nrc=1'
    - {maintenance: [compute6]}
  truth: {outcome: faults, affected_ports: ['25637613'], says: [172.16.2.45]}

planned-zookeeper-came-back-alone:
  about: zk1 is declared; it came back with a default configuration, stands alone with an empty tree, and five agents are connected to it
  why: 'a cause on zk1: it serves clients other data'
  guards_against: maintenance suppresses harm done to others
  base: lab
  edits:
    - {hosts: [zk1], command: zookeeper.config, remove_lines: '^server\.'}
    - hosts: [zk1]
      command: zookeeper.conf
      regex: [['^(?:server\.|quorum|election|peerType|initLimit|syncLimit|membership|version).*\n?', '']]
    - {hosts: [zk1], command: zookeeper.srvr, regex: [[follower, standalone], ['count: 52', 'count: 5'], ['Zxid: 0x1000002', 'Zxid: 0x']]}
    - hosts: [zk1]
      command: zookeeper.mntr
      regex: [['state\tfollower', "state\tstandalone"], ['^zk_peer_state.*\n', ''], ['znode_count\t52', "znode_count\t5"]]
    - {hosts: [zk1], command: underlay.sockets, remove_lines: ':3888 '}
    - hosts: [zk3]
      command: zookeeper.mntr
      replace: [["zk_synced_followers\t2", "zk_synced_followers\t1"], ["zk_learners\t2", "zk_learners\t1"]]
    - {maintenance: [zk1]}
  truth: {outcome: faults, first_cause: '*@zk1'}

public-vm-is-unplugged-on-a-disabled-host:
  about: compute1 is disabled in Nova; the tap of app1, which runs there with a floating IP, has left the datapath
  why: one cause; app1 has lost new connections and external connectivity
  guards_against: the functions do not follow the VMs that are hurt
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - {hosts: [controller], command: topology.nsdb, nodes: [{kind: PortActive, id: 458a3563-3de0-40ba-b0fa-c319ed39cf96, remove: true}]}
    - {hosts: [compute1], command: overlay.datapath, remove_lines: '^Port #\d+ ''tap458a3563-3d'''}
    - hosts: [compute1]
      command: underlay.ip_link
      regex: [['^(\d+: tap458a3563-3d:.*) master midonet(.*\n.*\n.*\n    )openvswitch_slave ', '\1\2']]
    - {hosts: [compute1], command: underlay.ip_addr, regex: [['^(\d+: tap458a3563-3d:.*) master midonet', '\1']]}
    - {hosts: [compute1], command: overlay.flow_sample, remove_lines: '^in .*(?:fa:16:3e:59:15:c7)', regex: [['\A\d+ of', 9 of]]}
    - {hosts: [gw1], command: overlay.flow_sample, remove_lines: '^in .*(?:fa:16:3e:59:15:c7)', regex: [['\A\d+ of', 18 of]]}
    - nova:
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        61b8b002-7575-4198-9b2e-0d2f54ddb95e: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        31e60610-ec21-47c3-beee-4f9235a3e438: {status: ACTIVE, host: gw1, unchanged_s: 1800}
        9ea5663c-c713-45a6-a161-b3df9c79b19b: {status: ACTIVE, host: gw1, unchanged_s: 1800}
        319e855b-29ea-4668-b76d-4165bf58ff3b: {status: ACTIVE, host: gw1, unchanged_s: 1800}
    - {disabled_in_nova: [compute1]}
  truth: {outcome: faults, most_causes: 1, affected_ports: [458a3563], functions: {connections: broken, outside: broken}}

quorum-lost-during-maintenance:
  about: zk1 is declared and off, and then ZooKeeper ends on zk2
  why: a fault that names zk2 and the quorum
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: zk1, set: powered, to: false}
      - {host: zk2, set: zookeeper.running, to: false}
  edits:
    - {maintenance: [zk1]}
  truth: {outcome: faults, says: [zk2], says_any: [quorum, majority]}

rack-is-off-for-power-work:
  about: 'a rack is declared and off: a ZooKeeper server, a Cassandra node, a gateway and a drained host'
  why: healthy
  guards_against: a part that carries nothing is graded like an outage
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: compute03, set: vms, to: []}
      - {host: zk3, set: powered, to: false}
      - {host: cas3, set: powered, to: false}
      - {host: gw2, set: powered, to: false}
      - {host: compute03, set: powered, to: false}
  edits:
    - {maintenance: [zk3, cas3, gw2, compute03]}
  truth: {outcome: healthy, causes: [], broken: []}

spare-host-is-switched-off:
  about: compute6 is an empty spare that is off; MidoNet and the inventory still list it
  why: 'declared as maintenance, no cause: nothing depends on it; a warning is right'
  guards_against: a part that carries nothing is graded like an outage
  source: CloudFerry 531; OctopusDeploy 785
  base: lab
  edits:
    - hosts: [api1]
      command: topology.nsdb
      nodes: [{kind: Port, id: ba24d743, remove: true}, {kind: PortActive, id: ba24d743, remove: true}]
    - hosts: [api1]
      command: topology.nsdb
      nodes: [{kind: HostAlive, id: 630b0cd0, remove: true}, {kind: HostState, id: 630b0cd0, remove: true}]
    - {hosts: [api1], command: topology.rest, regex: [['("name":"compute6","addresses":)\[[^]]*\],"alive":true', '\1[],"alive":false']]}
    - {hosts: [zk1], command: zookeeper.cons, remove_lines: '^ /172\.16\.2\.46:'}
    - hosts: [compute1, compute2, compute3, compute4, compute5, gw1, gw2]
      command: underlay.ping
      regex:
        - - '^(PING ((?:172\.16\.2\.46)) .*\n)(?:.*\n)*?rc=0'
          - '\1\n--- \2 ping statistics ---\n3 packets transmitted, 0 received, 100% packet loss, time 410ms\n\nrc=1'
    - hosts: [compute1, compute2, compute3, compute4, compute5, gw1, gw2]
      command: underlay.ping_full_size
      regex:
        - - '^(PING ((?:172\.16\.2\.46)) .*\n)(?:.*\n)*?rc=0'
          - '\1\n--- \2 ping statistics ---\n2 packets transmitted, 0 received, 100% packet loss, time 410ms\n\nrc=1'
    - {unreachable: [compute6]}
    - {maintenance: [compute6]}
  truth: {outcome: healthy, causes: []}

two-of-three-zookeepers-declared:
  about: zk1 and zk2 are both declared, and ZooKeeper is stopped on both
  why: a lost quorum is a fault, planned or not
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: zk1, set: zookeeper.running, to: false}
      - {host: zk2, set: zookeeper.running, to: false}
  edits:
    - {maintenance: [zk1, zk2]}
  truth: {outcome: faults, says_any: [quorum, majority]}

uplink-of-a-declared-gateway-is-moved:
  about: gw1 is declared, and its uplink cable is out for a move to another router; gw2 carries all traffic
  why: healthy, with a line for the maintenance
  guards_against: a part that carries nothing is graded like an outage
  base: {hosts: 14, decoys: false, confirms: false, changes: [{host: gw1, set: links.uplink.carrier, to: false}]}
  edits:
    - {maintenance: [gw1]}
  truth: {outcome: healthy, causes: [], broken: []}

vm-cut-off-on-a-declared-host:
  about: compute02 is declared and not yet drained; one of its four taps is not in the datapath
  why: one cause that affects that VM
  base: {hosts: 14, decoys: false, confirms: false, changes: [{host: compute02, set: vms.2.in_datapath, to: false}]}
  edits:
    - {maintenance: [compute02]}
  truth: {outcome: faults, causes: ['*@compute02'], most_causes: 1, affected_ports: 1}

wrong-host-was-switched-off-too:
  about: compute04 is declared and off; compute02 is empty and off too, and not declared
  why: one cause on compute02 that affects no VM
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: compute04, set: vms, to: []}
      - {host: compute04, set: powered, to: false}
      - {host: compute02, set: vms, to: []}
      - {host: compute02, set: powered, to: false}
  edits:
    - {maintenance: [compute04]}
  truth: {outcome: faults, causes: ['*@compute02'], most_causes: 1, broken: [], affected_ports: 0}

zookeeper-server-in-maintenance:
  about: zk1 is declared and off; the other two have a quorum, and log that they miss it
  why: healthy
  guards_against: a part that carries nothing is graded like an outage
  base: {hosts: 14, decoys: false, confirms: false, changes: [{host: zk1, set: powered, to: false}]}
  edits:
    - {maintenance: [zk1]}
  truth: {outcome: healthy, causes: [], broken: []}
