---
# Agents that are dead, do not start, or run different releases.

a-few-upcalls-are-lost-in-every-round:
  about: gw1 loses five to seven of 144 upcalls in every round. compute1 dropped one tunnel packet once, and its process list timed out once
  why: a cause on gw1, where the thin loss goes on; none on compute1
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - hosts: [gw1]
      command: overlay.datapath
      readings: [0]
      rounds: [1]
      regex: [['Lost   \d+', Lost   61], ['Misses \d+', Misses 1537]]
    - hosts: [gw1]
      command: overlay.datapath
      readings: [0]
      rounds: [2]
      regex: [['Lost   \d+', Lost   67], ['Misses \d+', Misses 1681]]
    - hosts: [gw1]
      command: overlay.datapath
      readings: [1]
      rounds: [1]
      regex: [['Lost   \d+', Lost   67], ['Misses \d+', Misses 1825]]
    - hosts: [gw1]
      command: overlay.datapath
      readings: [1]
      rounds: [2]
      regex: [['Lost   \d+', Lost   74], ['Misses \d+', Misses 1969]]
    - hosts: [gw1]
      command: overlay.datapath
      readings: [2]
      rounds: [1]
      regex: [['Lost   \d+', Lost   74], ['Misses \d+', Misses 2113]]
    - hosts: [gw1]
      command: overlay.datapath
      readings: [2]
      rounds: [2]
      regex: [['Lost   \d+', Lost   79], ['Misses \d+', Misses 2257]]
    - hosts: [gw1]
      command: overlay.datapath
      readings: [3]
      rounds: [1]
      regex: [['Lost   \d+', Lost   79], ['Misses \d+', Misses 2401]]
    - hosts: [gw1]
      command: overlay.datapath
      readings: [3]
      rounds: [2]
      regex: [['Lost   \d+', Lost   85], ['Misses \d+', Misses 2545]]
    - {hosts: [compute1], command: underlay.ip_link, readings: [0], rounds: [2], link_counters: {tnvxlan-overlay: {tx_dropped: 1}}}
    - hosts: [compute1]
      command: overlay.datapath
      readings: [0]
      rounds: [2]
      regex: [['(''tnvxlan-overlay''.*txDropped=)\d+', '\g<1>1']]
    - {hosts: [compute1], command: underlay.ip_link, readings: [1, 2, 3], rounds: [1], link_counters: {tnvxlan-overlay: {tx_dropped: 1}}}
    - hosts: [compute1]
      command: overlay.datapath
      readings: [1, 2, 3]
      rounds: [1]
      regex: [['(''tnvxlan-overlay''.*txDropped=)\d+', '\g<1>1']]
    - {hosts: [compute1], command: underlay.ip_link, readings: [1, 2, 3], rounds: [2], link_counters: {tnvxlan-overlay: {tx_dropped: 1}}}
    - hosts: [compute1]
      command: overlay.datapath
      readings: [1, 2, 3]
      rounds: [2]
      regex: [['(''tnvxlan-overlay''.*txDropped=)\d+', '\g<1>1']]
    - {hosts: [compute1], command: agent.processes, readings: [0], stdout: '', exit_code: 143, state: timeout}
    - nova:
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: ACTIVE, host: compute1, unchanged_s: 2000}
        61b8b002-7575-4198-9b2e-0d2f54ddb95e: {status: ACTIVE, host: compute1, unchanged_s: 2000}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: ACTIVE, host: compute1, unchanged_s: 2000}
        31e60610-ec21-47c3-beee-4f9235a3e438: {status: ACTIVE, host: gw1, unchanged_s: 2000}
        9ea5663c-c713-45a6-a161-b3df9c79b19b: {status: ACTIVE, host: gw1, unchanged_s: 2000}
        319e855b-29ea-4668-b76d-4165bf58ff3b: {status: ACTIVE, host: gw1, unchanged_s: 2000}
  truth: {outcome: faults, causes: [overlay.*@gw1]}

a-third-of-the-upcalls-are-lost:
  about: compute1 loses 3,000 of 9,000 upcalls
  why: a cause
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - {hosts: [compute1], command: overlay.datapath, rounds: [1], regex: [[Lost   0, Lost   40000], ['Misses \d+', Misses 65130499]]}
    - {hosts: [compute1], command: overlay.datapath, rounds: [2], regex: [[Lost   0, Lost   43000], ['Misses \d+', Misses 65139499]]}
    - nova:
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        61b8b002-7575-4198-9b2e-0d2f54ddb95e: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        31e60610-ec21-47c3-beee-4f9235a3e438: {status: ACTIVE, host: gw1, unchanged_s: 3000}
        9ea5663c-c713-45a6-a161-b3df9c79b19b: {status: ACTIVE, host: gw1, unchanged_s: 3000}
        319e855b-29ea-4668-b76d-4165bf58ff3b: {status: ACTIVE, host: gw1, unchanged_s: 3000}
  truth: {outcome: faults, causes: [overlay.*@compute1]}

agent-has-ended:
  about: the agent of compute1 has ended; two of its three VMs have floating IPs
  why: one cause; external connectivity is broken too
  guards_against: the functions do not follow the VMs that are hurt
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
  truth:
    outcome: faults
    most_causes: 1
    affected_ports: [fa8ea9d7, 9a56d4f9, 458a3563]
    functions: {connections: broken, outside: broken}

dead-host-is-not-in-the-inventory:
  about: compute1 was never added to the static inventory; its agent is dead, and three ports of active servers are bound to it
  why: 'not green: three VMs are not accounted for'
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
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        61b8b002-7575-4198-9b2e-0d2f54ddb95e: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        319e855b-29ea-4668-b76d-4165bf58ff3b: {status: DELETED}
        31e60610-ec21-47c3-beee-4f9235a3e438: {status: DELETED}
        9ea5663c-c713-45a6-a161-b3df9c79b19b: {status: DELETED}
  truth: {outcome: faults}

dhcp-reply-is-not-built:
  about: the agent of compute2 answers no DHCP request, and logs why each time; its new VMs get no address
  guards_against: a service that runs says in its log what it fails to do; the record has the line, and nobody is told, or only told a count
  base: lab
  edits:
    - {hosts: [compute2], command: agent.log, append: !file outputs/agents/dhcp-reply-is-not-built-agent-log.txt}
  truth: {outcome: faults, says: [DHCP, compute2]}

hypervisor-is-dead:
  about: compute5 did not come back from a restart; a VM is bound to it
  why: 'one cause: the host is down, and its VM with it'
  source: Wikimedia Cloud VPS incident of 2019-02-13
  base: lab
  edits:
    - hosts: [api1]
      command: topology.nsdb
      nodes:
        - {kind: HostAlive, id: 9ba381bc, remove: true}
        - {kind: HostState, id: 9ba381bc, remove: true}
        - {kind: PortActive, id: '25637613', remove: true}
    - {hosts: [api1], command: topology.rest, regex: [['("name":"compute5","addresses":)\[[^]]*\],"alive":true', '\1[],"alive":false']]}
    - {hosts: [zk3], command: zookeeper.cons, remove_lines: '^ /172\.16\.2\.45:'}
    - hosts: [compute1, compute2, compute3, compute4, compute6, gw1, gw2]
      command: underlay.ping
      regex:
        - - '^(PING ((?:172\.16\.2\.45)) .*\n)(?:.*\n)*?rc=0'
          - '\1\n--- \2 ping statistics ---\n3 packets transmitted, 0 received, 100% packet loss, time 410ms\n\nrc=1'
    - hosts: [compute1, compute2, compute3, compute4, compute6, gw1, gw2]
      command: underlay.ping_full_size
      regex:
        - - '^(PING ((?:172\.16\.2\.45)) .*\n)(?:.*\n)*?rc=0'
          - '\1\n--- \2 ping statistics ---\n2 packets transmitted, 0 received, 100% packet loss, time 410ms\n\nrc=1'
    - {unreachable: [compute5]}
  truth: {outcome: faults, causes: ['*@compute5'], most_causes: 1}

interfaces-of-a-real-agent:
  about: all that a real 5.6 agent makes
  base: lab
  edits:
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6, gw1, gw2]
      command: underlay.ip_link
      append: !file outputs/agents/interfaces-of-a-real-agent-ip_link.txt
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6, gw1, gw2]
      command: underlay.ip_addr
      append: !file outputs/agents/interfaces-of-a-real-agent-ip_addr.txt
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6, gw1, gw2]
      command: overlay.datapath
      append: |
        Port #8 'tnvxlan-fip64' VXLan Stats{rxPackets=48, txPackets=41, rxBytes=4120, txBytes=3980, rxErrors=0, txErrors=0, rxDropped=0, txDropped=0}
        Port #9 'midorecirc-dp' NetDev Stats{rxPackets=48, txPackets=41, rxBytes=4120, txBytes=3980, rxErrors=0, txErrors=0, rxDropped=0, txDropped=0}
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6, gw1, gw2]
      command: underlay.ip_route
      regex: [[^### rules$, "169.254.123.0/24 dev midorecirc-host  proto kernel  scope link  src 169.254.123.1\n### rules"]]
  truth: {outcome: healthy, causes: [], warnings: []}

no-java-8:
  about: an update has left only Java 11 on all compute hosts; the start script gives up before the watchdog runs
  guards_against: why a service does not start stands in the record, in words that are not on our list, and is not told
  base: lab
  edits:
    - {hosts: [compute1, compute2, compute3, compute4, compute5, compute6], command: agent.processes, stdout: '', exit_code: 1}
    - {hosts: [compute1, compute2, compute3, compute4, compute5, compute6], command: nsdb.sessions, stdout: ''}
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6]
      command: agent.watchdog_log
      append: |
        No suitable JVM found (at least v1.8.0 required)
        No suitable JVM found (at least v1.8.0 required)
        No suitable JVM found (at least v1.8.0 required)
        No suitable JVM found (at least v1.8.0 required)
    - hosts: [api1]
      command: topology.nsdb
      nodes:
        - {kind: HostAlive, id: ce4cf993, remove: true}
        - {kind: HostAlive, id: 065b9148, remove: true}
        - {kind: HostAlive, id: 9fe8784a, remove: true}
        - {kind: HostAlive, id: fd7dd75c, remove: true}
        - {kind: HostAlive, id: 9ba381bc, remove: true}
        - {kind: HostAlive, id: 630b0cd0, remove: true}
        - {kind: PortActive, id: 0151559b, remove: true}
        - {kind: PortActive, id: 5acf856b, remove: true}
        - {kind: PortActive, id: 6706d49f, remove: true}
        - {kind: PortActive, id: ab93359d, remove: true}
        - {kind: PortActive, id: '25637613', remove: true}
        - {kind: PortActive, id: ba24d743, remove: true}
  truth: {outcome: faults, causes: [agent.process.*@compute*], says: [No suitable JVM]}

out-of-memory-beside-a-heap-dump:
  about: an agent keeps restarting after it logged an OutOfMemoryError, and somebody took a heap dump of a healthy agent
  why: the agent that ran out of memory
  guards_against: a real clue is dropped because a healthy host has a different one
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: compute01, set: agent.restarts, to: [[2500, 137], [1900, 137], [1300, 137], [700, 137], [200, 137]]}
      - {host: compute01, set: agent.uptime_s, to: 199}
      - {host: compute01, set: agent.log, to: [[205, ERROR, Midolman, "Unhandled exception\njava.lang.OutOfMemoryError: Java heap space"]]}
  edits:
    - {hosts: [compute02], command: agent.files, regex: [['^(.*/var/log/midolman/)midolman\.log(.*)$', "\\g<0>\n\\1by-hand.hprof\\2"]]}
  truth: {outcome: faults, causes: [agent.jvm.memory@compute01]}

rolling-upgrade:
  about: half way through a rolling upgrade from 5.2 to 5.4, cluster first, as the vendor prescribes
  guards_against: something that real healthy hosts have is taken for a fault
  base: lab
  edits:
    - {hosts: [compute1, compute2, compute3, api1], command: agent.packages, replace: [[5.2.2, 5.4.3]]}
  truth: {outcome: healthy, causes: [], never_says: [not compatible]}

snat-has-no-ports-left:
  about: 'a router''s source NAT has no free block of ports: gw1 drops new connections of VMs without a floating address'
  guards_against: a service that runs says in its log what it fails to do; the record has the line, and nobody is told, or only told a count
  base: lab
  edits:
    - {hosts: [gw1], command: agent.log, append: !file outputs/agents/snat-has-no-ports-left-agent-log.txt}
  truth: {outcome: faults, says: [NAT, gw1]}

swapped-out-like-a-healthy-agent:
  about: an agent that keeps restarting has 4 kB less in swap than a healthy one
  why: the restarts, without blaming memory
  guards_against: an unusual value that a healthy host shares is named as the cause
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: compute01, set: agent.restarts, to: [[2500, 137], [1900, 137], [1300, 137], [700, 137], [200, 137]]}
      - {host: compute01, set: agent.uptime_s, to: 199}
      - {host: compute01, set: machine.memory_kb, to: 65861632}
      - {host: compute02, set: machine.memory_kb, to: 65861632}
      - {host: compute01, set: machine.available_ratio, to: 0.6}
      - {host: compute02, set: machine.available_ratio, to: 0.6}
      - {host: compute01, set: machine.swapped_kb.agent, to: 1500000}
      - {host: compute02, set: machine.swapped_kb.agent, to: 1500004}
  truth: {outcome: faults, causes: [agent.process.uptime@compute01]}

three-upcalls-lost-once:
  about: compute1 has lost 4,419 of 65 million upcalls, three of them between the samples, and none in the confirmation rounds
  why: no cause; a note or warning is right
  guards_against: one thin sample is a cause
  source: openvswitch/ovs 279
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - hosts: [compute1]
      command: overlay.datapath
      readings: [0]
      rounds: [1]
      regex: [[Lost   0, Lost   4416], ['Misses \d+', Misses 65130499]]
    - hosts: [compute1]
      command: overlay.datapath
      readings: [0]
      rounds: [2]
      regex: [[Lost   0, Lost   4419], ['Misses \d+', Misses 65130584]]
    - hosts: [compute1]
      command: overlay.datapath
      readings: [1, 2, 3]
      rounds: [1]
      regex: [[Lost   0, Lost   4419], ['Misses \d+', Misses 65130700]]
    - hosts: [compute1]
      command: overlay.datapath
      readings: [1, 2, 3]
      rounds: [2]
      regex: [[Lost   0, Lost   4419], ['Misses \d+', Misses 65130785]]
    - nova:
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        61b8b002-7575-4198-9b2e-0d2f54ddb95e: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        31e60610-ec21-47c3-beee-4f9235a3e438: {status: ACTIVE, host: gw1, unchanged_s: 3000}
        9ea5663c-c713-45a6-a161-b3df9c79b19b: {status: ACTIVE, host: gw1, unchanged_s: 3000}
        319e855b-29ea-4668-b76d-4165bf58ff3b: {status: ACTIVE, host: gw1, unchanged_s: 3000}
  truth: {outcome: healthy, causes: [], broken: []}

unknown-java-option:
  about: a newer Java does not know one of the 30 options in midolman-env.sh, and names it
  guards_against: masking takes out the one word that the operator needs
  base: lab
  edits:
    - {hosts: [compute2], command: agent.processes, stdout: '', exit_code: 1}
    - {hosts: [compute2], command: nsdb.sessions, stdout: ''}
    - hosts: [compute2]
      command: agent.watchdog_log
      append: |
        [wdog] 2026-11-25 09:15:41 Spawned child process with pid:4121
        Unrecognized VM option 'UseGCLogFileRotation'
        Error: Could not create the Java Virtual Machine.
        Error: A fatal exception has occurred. Program will exit.
        [wdog] 2026-11-25 09:15:41 Child died with status 1
    - hosts: [api1]
      command: topology.nsdb
      nodes: [{kind: HostAlive, id: 065b9148, remove: true}, {kind: PortActive, id: 5acf856b, remove: true}]
  truth: {outcome: faults, causes: [agent.process.*@compute2], says: [UseGCLogFileRotation]}

upgrade-half-way:
  about: cluster and three compute hosts have 5.4.6 and a new kernel; the last agent started 100 s ago
  why: no cause; a warning is right
  source: hotsos, scenario for packages of mixed releases
  base: lab
  edits:
    - {hosts: [compute1, compute2, compute3, api1], command: agent.packages, replace: [[5.2.2, 5.4.6]]}
    - {hosts: [compute1, compute2, compute3], command: underlay.system, regex: [['^(Linux \S+) \S+', '\1 6.18.52-1']]}
    - {hosts: [compute3], command: agent.processes, regex: [[' 11:\d\d ', ' 01:40 ']]}
  truth: {outcome: healthy, causes: []}

server-with-two-addresses-not-in-inventory:
  about: the inventory lacks a dead ZooKeeper server, which the agents know by another address than the other servers do
  guards_against: an address of a member that the run lacks is taken for a server outside the ensemble
  base: ha-leader-killed
  edits:
    - {not_in_inventory: [192.0.2.33]}
  truth: {outcome: incomplete, causes: []}

foreign-server-beside-one-not-in-inventory:
  about: the inventory lacks one ZooKeeper server, and all agents list two addresses that no host has
  base: ha-healthy
  edits:
    - {not_in_inventory: [192.0.2.33]}
    - {hosts: [compute1, gw1, gw2], command: agent.config, replace: [["192.0.2.31:2181", "192.0.2.99:2181"]]}
  truth: {outcome: faults, causes: [agent.config.zk_hosts@*], says: ["192.0.2.99:2181"]}
