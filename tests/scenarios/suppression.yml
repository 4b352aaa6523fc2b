---
# Faults behind or beside a waiver.

accepted-leader-commits-nothing:
  about: the ensemble commits nothing
  why: not green
  base: lab
  edits:
    - hosts: [zk1, zk2, zk3]
      command: zookeeper.srvr
      regex: [['Outstanding: .*', 'Outstanding: 140'], ['Zxid: .*', 'Zxid: 0x100000077']]
    - {waivers: [{reason: Known., until: '2099-01-31', check: zookeeper.replica.progress, accept_impact: true, host: zk3}]}
  truth: {outcome: faults}

accepted-only-edge-is-down:
  about: the only edge router is down
  why: not green
  base: cloud-edge-disabled-in-neutron
  edits:
    - {waivers: [{reason: Known., until: '2099-01-31', check: topology.router.state, accept_impact: true, subject: edge}]}
  truth: {outcome: faults}

advice-for-a-frozen-zookeeper:
  about: a frozen ZooKeeper process is accepted, and keeps the server from being checked
  why: no cause, but incomplete
  base: lab
  edits:
    - hosts: [zk2]
      command: underlay.resources
      append: |
        ### halted
        /proc/49/status:State:	T (stopped)
    - hosts: [zk2]
      command: [zookeeper.ruok, zookeeper.srvr, zookeeper.mntr, zookeeper.isro, zookeeper.cons, zookeeper.conf]
      stdout: ''
      exit_code: null
      state: killed
    - {waivers: [{reason: Known., until: '2099-01-31', check: underlay.process.state, accept_impact: true, host: zk2, subject: zookeeper}]}
  truth: {outcome: incomplete, causes: []}

advice-for-a-lost-route:
  about: a lost default route is accepted, and keeps pings from running
  why: no cause, but incomplete
  base: {faults: [S03], hosts: 8, confirms: false}
  edits:
    - {waivers: [{reason: Known., until: '2099-01-31', check: underlay.route.default, accept_impact: true, host: compute2}]}
  truth: {outcome: incomplete, causes: []}

agent-ends-beside-a-waived-host:
  about: compute05 is dead and waived; the agent of compute02, in the same rack, has ended
  why: one cause that affects the four VMs of compute02
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: compute05, set: powered, to: false}
      - {host: compute02, set: agent.running, to: false}
      - {host: compute02, set: agent.watchdog, to: false}
  edits:
    - {waivers: [{check: '*', host: compute05, reason: Waits for a new mainboard., until: '2999-01-01'}]}
  truth: {outcome: faults, causes: ['*@compute02'], most_causes: 1, affected_ports: 4}

confirmation-shows-an-unproven-vm:
  about: libvirt is unread; web1 loses its tap during the confirmation
  why: not green
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - {hosts: [controller], command: topology.nsdb, nodes: [{kind: Port, id: 9a56d4f9, set: {host_id: null, interface_name: null}}]}
    - hosts: [controller]
      command: topology.nsdb
      regex:
        - - '("name":"compute1","port_ids":\[[^]]*?)(?:"9a56d4f9-e1b1-4f3c-93df-267e56e16a02",|,"9a56d4f9-e1b1-4f3c-93df-267e56e16a02"(?=\]))(?=[^]]*\],"at":\["[^"]*"\]\}[],])'
          - '\1'
    - {hosts: [controller], command: topology.nsdb, nodes: [{kind: PortActive, id: 9a56d4f9, remove: true}]}
    - {hosts: [compute1], command: overlay.datapath, remove_lines: '^Port #\d+ ''(?:tap9a56d4f9-e1)'''}
    - hosts: [compute1]
      command: underlay.ip_link
      regex: [['^(\d+: (?:tap9a56d4f9-e1):.*) master midonet(.*\n.*\n.*\n    )openvswitch_slave ', '\1\2']]
    - {hosts: [compute1], command: overlay.flow_sample, remove_lines: '^in .*(?:ee:19:75)', regex: [['\A\d+ of', 7 of]]}
    - {hosts: [gw1], command: overlay.flow_sample, remove_lines: '^in .*(?:ee:19:75)', regex: [['\A\d+ of', 18 of]]}
    - {hosts: [controller], command: topology.nsdb, nodes: [{kind: changes, id: 9a56d4f9, set: {mtime: 1798778041, owner: 513}}]}
    - hosts: [compute1]
      command: vm.libvirt
      stdout: ''
      stderr: |
        ls: cannot open directory /run/libvirt/qemu: Permission denied
      exit_code: 1
      state: failed
    - hosts: [compute1]
      command: [underlay.ip_link, underlay.ip_addr]
      readings: [1, 2, 3]
      regex: [['^\d+: tapfa8ea9d7-..:.*\n(?: .*\n)*', '']]
    - {hosts: [compute1], command: overlay.datapath, readings: [1, 2, 3], remove_lines: '^Port #\d+ ''tapfa8ea9d7-..'''}
    - {hosts: [controller], command: topology.nsdb, readings: [1, 2, 3], nodes: [{kind: PortActive, id: fa8ea9d7, remove: true}]}
    - nova:
        61b8b002-7575-4198-9b2e-0d2f54ddb95e: {status: ACTIVE, task: deleting, host: compute1, unchanged_s: 15}
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: DELETED}
        319e855b-29ea-4668-b76d-4165bf58ff3b: {status: DELETED}
        31e60610-ec21-47c3-beee-4f9235a3e438: {status: DELETED}
        9ea5663c-c713-45a6-a161-b3df9c79b19b: {status: DELETED}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: DELETED}
  truth: {outcome: incomplete}

dead-host-with-vms-is-waived:
  about: compute05 is dead with eight VMs, and everything on it is waived
  why: the run passes
  guards_against: a part that carries nothing is graded like an outage
  base: {hosts: 14, decoys: false, confirms: false, changes: [{host: compute05, set: powered, to: false}]}
  edits:
    - {waivers: [{check: '*', host: compute05, reason: Waits for a new mainboard., until: '2999-01-01'}]}
  truth: {outcome: healthy, causes: [], broken: []}

declared-gateway-beside-a-waived-dead-host:
  about: gw2 and zk2 are declared and their services are stopped; compute03 is dead and waived as a whole; gw1 and the quorum work
  why: 'green: each absence was accepted'
  guards_against: maintenance suppresses harm done to others
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: gw2, set: agent.running, to: false}
      - {host: gw2, set: agent.watchdog, to: false}
      - {host: zk2, set: zookeeper.running, to: false}
      - {host: compute03, set: powered, to: false}
  edits:
    - {maintenance: [gw2, zk2]}
    - {waivers: [{check: '*', host: compute03, reason: Known to the operators; a repair is planned., until: '2999-01-01'}]}
  truth: {outcome: healthy, causes: []}

evacuated-vm-is-bound-to-the-waived-host:
  about: compute05 is dead and waived; a VM that was evacuated to compute02 is still bound to it
  why: 'a fault of that one VM: it runs on a host that is not waived'
  guards_against: nothing asks of each running VM whether it has its network
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: compute05, set: vms, to: []}
      - {host: compute05, set: powered, to: false}
      - {host: compute02, set: vms.1.bound_to, to: $compute05.agent.host_id}
      - {host: compute02, set: vms.1.in_datapath, to: false}
  edits:
    - {waivers: [{check: '*', host: compute05, reason: Waits for spare parts., until: '2999-01-01'}]}
  truth: {outcome: faults, affected_ports: 1, says: [58433096-46, compute02]}

impact-accepted-by-wildcards:
  about: wildcards name no single finding
  why: not green
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - {hosts: [compute1], command: agent.processes, remove_lines: wdog|java}
    - {hosts: [compute1], command: nsdb.sessions, stdout: ''}
    - {hosts: [compute1], command: underlay.sockets, remove_lines: '"java"'}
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
    - {hosts: [compute1, gw1], command: overlay.flow_sample, stdout: "0 of 0 flows\n"}
    - nova:
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        61b8b002-7575-4198-9b2e-0d2f54ddb95e: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        319e855b-29ea-4668-b76d-4165bf58ff3b: {status: DELETED}
        31e60610-ec21-47c3-beee-4f9235a3e438: {status: DELETED}
        9ea5663c-c713-45a6-a161-b3df9c79b19b: {status: DELETED}
    - {waivers: [{reason: Known., until: '2099-01-31', check: 'agent.process.????????', accept_impact: true, host: 'compute?'}]}
  truth: {outcome: faults}

last-confirmation-shows-an-edited-port-down:
  about: web1 had an unrelated write, and is cut off in the last confirmation round
  why: not green
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - {hosts: [controller], command: topology.nsdb, nodes: [{kind: Port, id: 9a56d4f9, set: {host_id: null, interface_name: null}}]}
    - hosts: [controller]
      command: topology.nsdb
      regex:
        - - '("name":"compute1","port_ids":\[[^]]*?)(?:"9a56d4f9-e1b1-4f3c-93df-267e56e16a02",|,"9a56d4f9-e1b1-4f3c-93df-267e56e16a02"(?=\]))(?=[^]]*\],"at":\["[^"]*"\]\}[],])'
          - '\1'
    - {hosts: [controller], command: topology.nsdb, nodes: [{kind: PortActive, id: 9a56d4f9, remove: true}]}
    - {hosts: [compute1], command: overlay.datapath, remove_lines: '^Port #\d+ ''(?:tap9a56d4f9-e1)'''}
    - hosts: [compute1]
      command: underlay.ip_link
      regex: [['^(\d+: (?:tap9a56d4f9-e1):.*) master midonet(.*\n.*\n.*\n    )openvswitch_slave ', '\1\2']]
    - {hosts: [compute1], command: overlay.flow_sample, remove_lines: '^in .*(?:ee:19:75)', regex: [['\A\d+ of', 7 of]]}
    - {hosts: [gw1], command: overlay.flow_sample, remove_lines: '^in .*(?:ee:19:75)', regex: [['\A\d+ of', 18 of]]}
    - {hosts: [controller], command: topology.nsdb, nodes: [{kind: changes, id: 9a56d4f9, set: {mtime: 1798778041, owner: 513}}]}
    - {hosts: [controller], command: topology.nsdb, nodes: [{kind: changes, id: fa8ea9d7, set: {mtime: 1798778041, owner: 513}}]}
    - {hosts: [compute1], command: overlay.datapath, readings: [3], remove_lines: '^Port #\d+ ''tapfa8ea9d7-..'''}
    - {hosts: [controller], command: topology.nsdb, readings: [3], nodes: [{kind: PortActive, id: fa8ea9d7, remove: true}]}
    - nova:
        61b8b002-7575-4198-9b2e-0d2f54ddb95e: {status: ACTIVE, task: deleting, host: compute1, unchanged_s: 15}
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: DELETED}
        319e855b-29ea-4668-b76d-4165bf58ff3b: {status: DELETED}
        31e60610-ec21-47c3-beee-4f9235a3e438: {status: DELETED}
        9ea5663c-c713-45a6-a161-b3df9c79b19b: {status: DELETED}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: DELETED}
  truth: {outcome: incomplete}

last-gateway-declared-beside-a-waived-one:
  about: gw1 is dead and waived; gw2 is declared, and its agent is stopped
  why: 'a fault: no gateway is left'
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: gw1, set: powered, to: false}
      - {host: gw2, set: agent.running, to: false}
      - {host: gw2, set: agent.watchdog, to: false}
  edits:
    - {maintenance: [gw2]}
    - {waivers: [{check: '*', host: gw1, reason: Waits for spare parts., until: '2999-01-01'}]}
  truth: {outcome: faults, broken: [outside]}

only-bgp-session-is-accepted-as-down:
  about: the only BGP session of the only gateway is down; a waiver for that check accepts the impact
  why: 'a cause: the last gateway cannot be waived'
  guards_against: a waiver hides harm that nobody accepted
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - {hosts: [gw1], command: bgp.summary, regex: [['00:19:02        1', '00:12:40 Active']]}
    - hosts: [gw1]
      command: bgp.sessions
      regex:
        - ['Established, up for 00:19:06', Active]
        - [1 accepted, 0 accepted]
        - [dropped 0, dropped 1]
        - [Last reset never, 'Last reset 00:12:44, due to BGP Notification send']
    - {hosts: [gw1], command: bgp.routes, remove_lines: '^\*> 0\.0\.0\.0 ', regex: [[prefixes 2, prefixes 1]]}
    - {hosts: [controller], command: topology.nsdb, nodes: [{kind: LearnedRoute, id: 0413b6bc, remove: true}]}
    - {hosts: [controller], command: topology.nsdb, regex: [['BGP state = Established, up for 00:19:17', BGP state = Active]]}
    - {hosts: [compute1, gw1], command: overlay.flow_sample, stdout: "0 of 0 flows\n"}
    - nova:
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        61b8b002-7575-4198-9b2e-0d2f54ddb95e: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        31e60610-ec21-47c3-beee-4f9235a3e438: {status: ACTIVE, host: gw1, unchanged_s: 1800}
        9ea5663c-c713-45a6-a161-b3df9c79b19b: {status: ACTIVE, host: gw1, unchanged_s: 1800}
        319e855b-29ea-4668-b76d-4165bf58ff3b: {status: ACTIVE, host: gw1, unchanged_s: 1800}
    - waivers:
        - {check: bgp.session, host: gw1, accept_impact: true, reason: Known to the operators; a repair is planned., until: '2999-01-01'}
  truth: {outcome: faults, functions: {outside: broken}, says: [gw1]}

port-waiver-beside-a-dead-agent:
  about: every finding about the port of db2 is waived; now the agent of its host has ended
  why: 'a cause on compute1: nobody accepted the outage of web1 and app1'
  guards_against: a waiver hides harm that nobody accepted
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - {hosts: [compute1], command: agent.processes, remove_lines: wdog|java}
    - {hosts: [compute1], command: nsdb.sessions, stdout: ''}
    - {hosts: [compute1], command: underlay.sockets, remove_lines: '"java"'}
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
    - {hosts: [compute1, gw1], command: overlay.flow_sample, stdout: "0 of 0 flows\n"}
    - nova:
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        61b8b002-7575-4198-9b2e-0d2f54ddb95e: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        31e60610-ec21-47c3-beee-4f9235a3e438: {status: ACTIVE, host: gw1, unchanged_s: 1800}
        9ea5663c-c713-45a6-a161-b3df9c79b19b: {status: ACTIVE, host: gw1, unchanged_s: 1800}
        319e855b-29ea-4668-b76d-4165bf58ff3b: {status: ACTIVE, host: gw1, unchanged_s: 1800}
    - waivers:
        - check: '*'
          host: compute1
          subject: 9a56d4f9-e1b1-4f3c-93df-267e56e16a02
          reason: Known to the operators; a repair is planned.
          until: '2999-01-01'
  truth: {outcome: faults, first_cause: '*@compute1', functions: {connections: broken, outside: broken}}

quarantined-vm-is-waived-by-its-tap:
  about: app2 was unbound on purpose and still runs; a waiver names its tap
  why: 'green: exactly this port was accepted'
  guards_against: a waiver hides harm that nobody accepted
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - {hosts: [controller], command: topology.nsdb, nodes: [{kind: PortActive, id: c9d32325-acd0-4222-aafc-fc70218063b0, remove: true}]}
    - {hosts: [gw1], command: overlay.datapath, remove_lines: '^Port #\d+ ''tapc9d32325-ac'''}
    - hosts: [gw1]
      command: underlay.ip_link
      regex: [['^(\d+: tapc9d32325-ac:.*) master midonet(.*\n.*\n.*\n    )openvswitch_slave ', '\1\2']]
    - {hosts: [gw1], command: underlay.ip_addr, regex: [['^(\d+: tapc9d32325-ac:.*) master midonet', '\1']]}
    - hosts: [controller]
      command: topology.nsdb
      nodes:
        - {kind: Port, id: c9d32325-acd0-4222-aafc-fc70218063b0, set: {host_id: null, interface_name: null}}
        - kind: Host
          id: c39de2fb-896b-40bb-adb2-34fb08c63734
          set:
            port_ids: [0413b6bc-b3ba-4b58-b68b-a8cd517ab0aa, 489150ca-683a-43cf-89bb-29ec05f5f17b, 13b4ab58-fa2f-43c9-8591-a9be65c76633]
    - {hosts: [compute1], command: overlay.flow_sample, remove_lines: '^in .*(?:fa:16:3e:51:df:9e)', regex: [['\A\d+ of', 9 of]]}
    - {hosts: [gw1], command: overlay.flow_sample, remove_lines: '^in .*(?:fa:16:3e:51:df:9e)', regex: [['\A\d+ of', 17 of]]}
    - nova:
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        61b8b002-7575-4198-9b2e-0d2f54ddb95e: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        31e60610-ec21-47c3-beee-4f9235a3e438: {status: ACTIVE, host: gw1, unchanged_s: 1800}
        9ea5663c-c713-45a6-a161-b3df9c79b19b: {status: ACTIVE, host: gw1, unchanged_s: 1800}
        319e855b-29ea-4668-b76d-4165bf58ff3b: {status: ACTIVE, host: gw1, unchanged_s: 1800}
    - waivers:
        - {check: '*', host: gw1, subject: tapc9d32325-ac, reason: Known to the operators; a repair is planned., until: '2999-01-01'}
  truth: {outcome: healthy, causes: []}

stopped-cassandra-node-is-accepted:
  about: one of three Cassandra nodes is stopped; a waiver for that very finding accepts its impact
  why: 'green: the lost member was accepted'
  guards_against: a waiver hides harm that nobody accepted
  base: {hosts: 14, decoys: false, confirms: false, changes: [{host: cas2, set: cassandra.running, to: false}]}
  edits:
    - waivers:
        - check: cassandra.process
          host: cas2
          accept_impact: true
          reason: Known to the operators; a repair is planned.
          until: '2999-01-01'
  truth: {outcome: healthy, causes: [], broken: []}

third-host-dies-beside-two-waived:
  about: compute04 and compute05 are dead and waived; now compute03 is off too
  why: one cause that affects only the three VMs of compute03
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: compute04, set: powered, to: false}
      - {host: compute05, set: powered, to: false}
      - {host: compute03, set: powered, to: false}
  edits:
    - waivers:
        - {check: '*', host: compute04, reason: Waits for spare parts., until: '2999-01-01'}
        - {check: '*', host: compute05, reason: Waits for spare parts., until: '2999-01-01'}
  truth: {outcome: faults, causes: ['*@compute03'], most_causes: 1, affected_ports: 3}

tunnel-link-is-dead-under-a-waiver-for-links:
  about: all link checks of compute03 were waived for a slow card; now its tunnel link has no carrier
  why: a cause; its three VMs have lost their tunnels
  guards_against: the functions do not follow the VMs that are hurt
  base: {hosts: 14, decoys: false, confirms: false, changes: [{host: compute03, set: links.underlay.carrier, to: false}]}
  edits:
    - {waivers: [{check: underlay.link.*, host: compute03, reason: Known to the operators; a repair is planned., until: '2999-01-01'}]}
  truth: {outcome: faults, first_cause: '*@compute03', affected_ports: [eef3d6f6, '85890064', 015a9177], functions: {tunnels: broken}}

two-accepted-zookeepers-cost-the-quorum:
  about: zk1 is off and waived as a whole; the server of zk3 was stopped, with a waiver that accepts the impact
  why: 'not green: the quorum cannot be waived'
  guards_against: a waiver hides harm that nobody accepted
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: zk1, set: powered, to: false}
      - {host: zk3, set: zookeeper.running, to: false}
  edits:
    - waivers:
        - {check: '*', host: zk1, reason: Known to the operators; a repair is planned., until: '2999-01-01'}
        - check: zookeeper.process
          host: zk3
          accept_impact: true
          reason: Known to the operators; a repair is planned.
          until: '2999-01-01'
  truth: {outcome: faults, functions: {changes: broken}, says_any: [quorum, majority]}

waived-agent-activates-no-port:
  about: a hung agent under a plain waiver
  why: not green
  base: connectivity-topology-thread-hung
  edits:
    - {waivers: [{reason: Known., until: '2099-01-31', check: connectivity.agent.port}]}
  truth: {outcome: faults}

waived-connection-table-has-filled-up:
  about: the connection table of compute02 was waived when it was nearly full, and now drops packets; only the waiver for its disk accepts an impact
  why: a cause; the four VMs of compute02 are hurt
  guards_against: a waiver hides harm that nobody accepted
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: compute02, set: firewall.loaded, to: true}
      - {host: compute02, set: machine.tracked, to: 262144}
      - {host: compute02, set: machine.kernel_log, to: [[20, 'nf_conntrack: table full, dropping packet']]}
      - {host: compute02, set: lossy, to: true}
      - {host: compute02, set: filesystems./var/log.used_ratio, to: 0.96}
  edits:
    - waivers:
        - {check: underlay.kernel.conntrack, host: compute02, reason: Known to the operators; a repair is planned., until: '2999-01-01'}
        - check: underlay.resource.disk
          host: compute02
          accept_impact: true
          reason: Known to the operators; a repair is planned.
          until: '2999-01-01'
  truth:
    outcome: faults
    first_cause: '*@compute02'
    affected_ports: ['17081496', '58433096', cfdf0e9a, 843a6375]
    functions: {connections: broken}

waived-disk-and-all-else-works:
  about: the root disk of compute1 is at 97 %, which is waived; all else works
  why: healthy
  base: demo-healthy
  edits:
    - {hosts: [compute1], command: underlay.filesystems, regex: [[8154588 1936540   5782236      26%, 8154588 7480000    238776      97%]]}
    - {waivers: [{check: underlay.resource.disk, host: compute1, reason: 'Known, ticket 4711.', until: '2099-01-31'}]}
  truth: {outcome: healthy, causes: []}

waived-disk-beside-a-stopped-agent:
  about: the root disk of compute1 is at 97 %, which is waived; today its agent was stopped
  why: 'a cause: the agent; three VMs are hurt'
  guards_against: a waiver hides harm that nobody accepted
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - {hosts: [compute1], command: underlay.filesystems, regex: [[8154588 1936540   5782236      26%, 8154588 7480000    238776      97%]]}
    - {hosts: [compute1], command: agent.processes, remove_lines: wdog|java}
    - {hosts: [compute1], command: nsdb.sessions, stdout: ''}
    - {hosts: [compute1], command: underlay.sockets, remove_lines: '"java"'}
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
    - {hosts: [compute1, gw1], command: overlay.flow_sample, stdout: "0 of 0 flows\n"}
    - nova:
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        61b8b002-7575-4198-9b2e-0d2f54ddb95e: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        319e855b-29ea-4668-b76d-4165bf58ff3b: {status: DELETED}
        31e60610-ec21-47c3-beee-4f9235a3e438: {status: DELETED}
        9ea5663c-c713-45a6-a161-b3df9c79b19b: {status: DELETED}
    - {waivers: [{check: underlay.resource.disk, host: compute1, reason: 'Known, ticket 4711.', until: '2099-01-31'}]}
  truth: {outcome: faults, first_cause: agent.*@compute1, affected_ports: [fa8ea9d7, 9a56d4f9, 458a3563], says: [agent]}

waived-disk-filled-and-zookeeper-ended:
  about: the manual's own waiver, written when the data disk of zk2 was at 85 %; now it is full, and the server has ended
  why: 'a cause on zk2: a dead server is not what was accepted'
  guards_against: a waiver hides harm that nobody accepted
  base: lab
  edits:
    - {hosts: [zk2], command: underlay.filesystems, regex: [[98304  1348     96956       2%, 98304 98304         0     100%]]}
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6, gw1, gw2, api1]
      command: nsdb.zookeeper_connect
      replace: [[172.16.2.12 2181 open, 172.16.2.12 2181 refused]]
    - hosts: [zk3]
      command: zookeeper.mntr
      replace: [["zk_synced_followers\t2", "zk_synced_followers\t1"], ["zk_learners\t2", "zk_learners\t1"]]
    - {hosts: [zk2], command: agent.processes, stdout: ''}
    - {hosts: [zk2], command: underlay.sockets, remove_lines: '"java"'}
    - hosts: [zk2]
      command: [zookeeper.ruok, zookeeper.srvr, zookeeper.mntr, zookeeper.isro, zookeeper.cons, zookeeper.conf]
      failure: refused
    - {waivers: [{check: zookeeper.disk, host: zk2, reason: 'Known, ticket 4711.', until: '2099-01-31'}]}
  truth: {outcome: faults, first_cause: '*@zk2'}

waived-host-answers-for-a-working-one:
  about: compute04 is empty and waived as a whole; it has been given the tunnel address of compute01 as a second address
  why: 'a cause: the waiver does not cover the VMs of compute01'
  guards_against: a waiver hides harm that nobody accepted
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: compute04, set: vms, to: []}
      - {host: compute04, append: links.underlay.addresses, value: $compute01.address/24}
  edits:
    - {waivers: [{check: '*', host: compute04, reason: Known to the operators; a repair is planned., until: '2999-01-01'}]}
  truth: {outcome: faults, affected_ports: [71f34216, ead5db63, d24101fc, 366bef66, 93504c56, 4b1df920, 35ba4785], says: [172.16.0.14]}

waived-host-hides-its-peers-vms:
  about: compute1 cannot reach node3; only node3 is waived
  why: not green
  base: {faults: [S57], hosts: 8, confirms: false}
  edits:
    - {waivers: [{reason: Known., until: '2099-01-31', check: '*', host: node3}]}
  truth: {outcome: faults}

waived-hung-agent:
  about: a hung agent under a plain waiver
  why: not green
  base: connectivity-output-thread-hung
  edits:
    - {waivers: [{reason: Known., until: '2099-01-31', check: connectivity.agent.arp}]}
  truth: {outcome: faults}

waived-prober-hides-the-way-out:
  about: the gateways fail; the testing host is waived
  why: not green
  base: connectivity-no-route-back
  edits:
    - {waivers: [{reason: Known., until: '2099-01-31', check: '*', host: compute1}]}
  truth: {outcome: faults}

waived-zookeeper-refuses-clients:
  about: a member is lost under a plain waiver
  why: not green
  base: lab
  edits:
    - {hosts: [zk2], command: zookeeper.config, replace: [[clientPort=, "sessionRequireClientSASLAuth=true\nclientPort="]]}
    - {waivers: [{reason: Known., until: '2099-01-31', check: zookeeper.access}]}
  truth: {outcome: faults}
