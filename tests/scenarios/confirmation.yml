---
# Findings that a confirmation round confirms or refutes.

confirmation-catches-a-flapping-port-up:
  about: the port of db2 has gone inactive 15 times in ten minutes, as ZooKeeper's log shows; the first reading has it down, the second up
  why: at least a warning about db2
  guards_against: confirmation only ever clears
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - {hosts: [controller], command: topology.nsdb, readings: [0], nodes: [{kind: PortActive, id: 9a56d4f9, remove: true}]}
    - {hosts: [compute1], command: overlay.datapath, readings: [0], remove_lines: '^Port #\d+ ''(?:tap9a56d4f9-e1)'''}
    - hosts: [compute1]
      command: underlay.ip_link
      readings: [0]
      regex: [['^(\d+: (?:tap9a56d4f9-e1):.*) master midonet(.*\n.*\n.*\n    )openvswitch_slave ', '\1\2']]
    - {hosts: [compute1], command: overlay.flow_sample, remove_lines: '^in .*(?:ee:19:75)', regex: [['\A\d+ of', 7 of]]}
    - {hosts: [gw1], command: overlay.flow_sample, remove_lines: '^in .*(?:ee:19:75)', regex: [['\A\d+ of', 18 of]]}
    - hosts: [controller]
      command: topology.nsdb
      regex:
        - - '^(### history\n(?:\[.*\n)*?\[.*)\]\n(?=###)'
          - |
            \1,{"deleted":{"at":["016bf488-4e4e-487f-a34d-544e5cf63a0d","9a56d4f9-e1b1-4f3c-93df-267e56e16a02"]},"type":"PortActive","zxid":6900,"time":1798777461000,"owner":null,"state":"","at":["016bf488-4e4e-487f-a34d-544e5cf63a0d","9a56d4f9-e1b1-4f3c-93df-267e56e16a02"]},{"deleted":{"at":["016bf488-4e4e-487f-a34d-544e5cf63a0d","9a56d4f9-e1b1-4f3c-93df-267e56e16a02"]},"type":"PortActive","zxid":6905,"time":1798777501000,"owner":null,"state":"","at":["016bf488-4e4e-487f-a34d-544e5cf63a0d","9a56d4f9-e1b1-4f3c-93df-267e56e16a02"]},{"deleted":{"at":["016bf488-4e4e-487f-a34d-544e5cf63a0d","9a56d4f9-e1b1-4f3c-93df-267e56e16a02"]},"type":"PortActive","zxid":6910,"time":1798777541000,"owner":null,"state":"","at":["016bf488-4e4e-487f-a34d-544e5cf63a0d","9a56d4f9-e1b1-4f3c-93df-267e56e16a02"]},{"deleted":{"at":["016bf488-4e4e-487f-a34d-544e5cf63a0d","9a56d4f9-e1b1-4f3c-93df-267e56e16a02"]},"type":"PortActive","zxid":6915,"time":1798777581000,"owner":null,"state":"","at":["016bf488-4e4e-487f-a34d-544e5cf63a0d","9a56d4f9-e1b1-4f3c-93df-267e56e16a02"]},{"deleted":{"at":["016bf488-4e4e-487f-a34d-544e5cf63a0d","9a56d4f9-e1b1-4f3c-93df-267e56e16a02"]},"type":"PortActive","zxid":6920,"time":1798777621000,"owner":null,"state":"","at":["016bf488-4e4e-487f-a34d-544e5cf63a0d","9a56d4f9-e1b1-4f3c-93df-267e56e16a02"]},{"deleted":{"at":["016bf488-4e4e-487f-a34d-544e5cf63a0d","9a56d4f9-e1b1-4f3c-93df-267e56e16a02"]},"type":"PortActive","zxid":6925,"time":1798777661000,"owner":null,"state":"","at":["016bf488-4e4e-487f-a34d-544e5cf63a0d","9a56d4f9-e1b1-4f3c-93df-267e56e16a02"]},{"deleted":{"at":["016bf488-4e4e-487f-a34d-544e5cf63a0d","9a56d4f9-e1b1-4f3c-93df-267e56e16a02"]},"type":"PortActive","zxid":6930,"time":1798777701000,"owner":null,"state":"","at":["016bf488-4e4e-487f-a34d-544e5cf63a0d","9a56d4f9-e1b1-4f3c-93df-267e56e16a02"]},{"deleted":{"at":["016bf488-4e4e-487f-a34d-544e5cf63a0d","9a56d4f9-e1b1-4f3c-93df-267e56e16a02"]},"type":"PortActive","zxid":6935,"time":1798777741000,"owner":null,"state":"","at":["016bf488-4e4e-487f-a34d-544e5cf63a0d","9a56d4f9-e1b1-4f3c-93df-267e56e16a02"]},{"deleted":{"at":["016bf488-4e4e-487f-a34d-544e5cf63a0d","9a56d4f9-e1b1-4f3c-93df-267e56e16a02"]},"type":"PortActive","zxid":6940,"time":1798777781000,"owner":null,"state":"","at":["016bf488-4e4e-487f-a34d-544e5cf63a0d","9a56d4f9-e1b1-4f3c-93df-267e56e16a02"]},{"deleted":{"at":["016bf488-4e4e-487f-a34d-544e5cf63a0d","9a56d4f9-e1b1-4f3c-93df-267e56e16a02"]},"type":"PortActive","zxid":6945,"time":1798777821000,"owner":null,"state":"","at":["016bf488-4e4e-487f-a34d-544e5cf63a0d","9a56d4f9-e1b1-4f3c-93df-267e56e16a02"]},{"deleted":{"at":["016bf488-4e4e-487f-a34d-544e5cf63a0d","9a56d4f9-e1b1-4f3c-93df-267e56e16a02"]},"type":"PortActive","zxid":6950,"time":1798777861000,"owner":null,"state":"","at":["016bf488-4e4e-487f-a34d-544e5cf63a0d","9a56d4f9-e1b1-4f3c-93df-267e56e16a02"]},{"deleted":{"at":["016bf488-4e4e-487f-a34d-544e5cf63a0d","9a56d4f9-e1b1-4f3c-93df-267e56e16a02"]},"type":"PortActive","zxid":6955,"time":1798777901000,"owner":null,"state":"","at":["016bf488-4e4e-487f-a34d-544e5cf63a0d","9a56d4f9-e1b1-4f3c-93df-267e56e16a02"]},{"deleted":{"at":["016bf488-4e4e-487f-a34d-544e5cf63a0d","9a56d4f9-e1b1-4f3c-93df-267e56e16a02"]},"type":"PortActive","zxid":6960,"time":1798777941000,"owner":null,"state":"","at":["016bf488-4e4e-487f-a34d-544e5cf63a0d","9a56d4f9-e1b1-4f3c-93df-267e56e16a02"]},{"deleted":{"at":["016bf488-4e4e-487f-a34d-544e5cf63a0d","9a56d4f9-e1b1-4f3c-93df-267e56e16a02"]},"type":"PortActive","zxid":6965,"time":1798777981000,"owner":null,"state":"","at":["016bf488-4e4e-487f-a34d-544e5cf63a0d","9a56d4f9-e1b1-4f3c-93df-267e56e16a02"]},{"deleted":{"at":["016bf488-4e4e-487f-a34d-544e5cf63a0d","9a56d4f9-e1b1-4f3c-93df-267e56e16a02"]},"type":"PortActive","zxid":6970,"time":1798778021000,"owner":null,"state":"","at":["016bf488-4e4e-487f-a34d-544e5cf63a0d","9a56d4f9-e1b1-4f3c-93df-267e56e16a02"]}]
        - ['"size": ?1766', '"size":1781']
    - nova:
        61b8b002-7575-4198-9b2e-0d2f54ddb95e: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: DELETED}
        319e855b-29ea-4668-b76d-4165bf58ff3b: {status: DELETED}
        31e60610-ec21-47c3-beee-4f9235a3e438: {status: DELETED}
        9ea5663c-c713-45a6-a161-b3df9c79b19b: {status: DELETED}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: DELETED}
  truth: {outcome: healthy, says_any: [db2, 9a56d4f9]}

confirmation-shows-the-agent-dead-beside-a-deletion:
  about: db2 is being deleted, which causes a confirmation round; by then the agent of compute1 has ended, and all its ports are inactive
  why: not green
  guards_against: confirmation only ever clears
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
    - {hosts: [compute1], command: agent.processes, readings: [1, 2, 3], remove_lines: wdog|java}
    - {hosts: [compute1], command: nsdb.sessions, readings: [1, 2, 3], stdout: ''}
    - {hosts: [compute1], command: underlay.sockets, readings: [1, 2, 3], remove_lines: '"java"'}
    - hosts: [controller]
      command: topology.nsdb
      readings: [1, 2, 3]
      nodes: [{kind: HostAlive, id: 016bf488, remove: true}, {kind: HostState, id: 016bf488, remove: true}]
    - hosts: [controller]
      command: topology.rest
      readings: [1, 2, 3]
      regex: [['("name":"compute1","addresses":)\[[^]]*\],"alive":true', '\1[],"alive":false']]
    - {hosts: [controller], command: zookeeper.cons, readings: [1, 2, 3], remove_lines: '^ /192\.0\.2\.11:'}
    - {hosts: [compute1, gw1], command: overlay.flow_sample, readings: [1, 2, 3], stdout: "0 of 0 flows\n"}
    - hosts: [controller]
      command: topology.nsdb
      readings: [1, 2, 3]
      nodes: [{kind: PortActive, id: fa8ea9d7, remove: true}, {kind: PortActive, id: 458a3563, remove: true}]
    - nova:
        61b8b002-7575-4198-9b2e-0d2f54ddb95e: {status: ACTIVE, task: deleting, host: compute1, unchanged_s: 15}
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: DELETED}
        319e855b-29ea-4668-b76d-4165bf58ff3b: {status: DELETED}
        31e60610-ec21-47c3-beee-4f9235a3e438: {status: DELETED}
        9ea5663c-c713-45a6-a161-b3df9c79b19b: {status: DELETED}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: DELETED}
  truth: {outcome: faults}

flows-of-a-stale-agent-cannot-be-read-again:
  about: the agent of compute1 still sends to where a port was; in the confirmation its flows cannot be read
  why: 'not green: an unread sample does not show that the flow has expired'
  guards_against: confirmation only ever clears
  base: stale-port-moved
  edits:
    - hosts: [compute1]
      command: overlay.flow_sample
      readings: [1]
      stdout: ''
      stderr: "OSError: [Errno 105] No buffer space available\n"
      exit_code: 1
      state: failed
  truth: {outcome: incomplete}

gateway-hiccup-costs-a-metadata-request-and-three-upcalls:
  about: one metadata request of app2 on gw1 got a 503, nine seconds before the log was read, and gw1 lost three of 144 upcalls. Neither happens again
  why: 'no cause: two thin samples of different things, and neither goes on'
  guards_against: one thin sample is a cause
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - hosts: [gw1]
      command: agent.log
      replace:
        - - "### /var/log/midolman/minions.log\n"
          - |
            2027.01.01 04:33:41.372 ERROR [qtp1873091796-64] metadata -  Unexpected HTTP response: com.sun.jersey.api.client.UniformInterfaceException: GET http://192.0.2.10:8775/openstack/latest/meta_data.json returned a response status of 503 Service Unavailable for request: http://192.0.2.10:8775/openstack/latest/meta_data.json InstanceInfo{address=10.0.3.12, mac=fa:16:3e:51:df:9e, portId=c9d32325-acd0-4222-aafc-fc70218063b0}
            ### /var/log/midolman/minions.log
    - hosts: [gw1]
      command: overlay.datapath
      readings: [0]
      rounds: [1]
      regex: [['Lost   \d+', Lost   17], ['Misses \d+', Misses 1537]]
    - hosts: [gw1]
      command: overlay.datapath
      readings: [0]
      rounds: [2]
      regex: [['Lost   \d+', Lost   20], ['Misses \d+', Misses 1681]]
    - hosts: [gw1]
      command: overlay.datapath
      readings: [1]
      rounds: [1]
      regex: [['Lost   \d+', Lost   20], ['Misses \d+', Misses 1825]]
    - hosts: [gw1]
      command: overlay.datapath
      readings: [1]
      rounds: [2]
      regex: [['Lost   \d+', Lost   20], ['Misses \d+', Misses 1969]]
    - hosts: [gw1]
      command: overlay.datapath
      readings: [2]
      rounds: [1]
      regex: [['Lost   \d+', Lost   20], ['Misses \d+', Misses 2113]]
    - hosts: [gw1]
      command: overlay.datapath
      readings: [2]
      rounds: [2]
      regex: [['Lost   \d+', Lost   20], ['Misses \d+', Misses 2257]]
    - hosts: [gw1]
      command: overlay.datapath
      readings: [3]
      rounds: [1]
      regex: [['Lost   \d+', Lost   20], ['Misses \d+', Misses 2401]]
    - hosts: [gw1]
      command: overlay.datapath
      readings: [3]
      rounds: [2]
      regex: [['Lost   \d+', Lost   20], ['Misses \d+', Misses 2545]]
    - nova:
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: ACTIVE, host: compute1, unchanged_s: 2000}
        61b8b002-7575-4198-9b2e-0d2f54ddb95e: {status: ACTIVE, host: compute1, unchanged_s: 2000}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: ACTIVE, host: compute1, unchanged_s: 2000}
        31e60610-ec21-47c3-beee-4f9235a3e438: {status: ACTIVE, host: gw1, unchanged_s: 2000}
        9ea5663c-c713-45a6-a161-b3df9c79b19b: {status: ACTIVE, host: gw1, unchanged_s: 2000}
        319e855b-29ea-4668-b76d-4165bf58ff3b: {status: ACTIVE, host: gw1, unchanged_s: 2000}
  truth: {outcome: unexplained, causes: [], broken: [], affected_ports: 0}

inactive-port-loses-its-tap-in-the-confirmation:
  about: app1 runs with an inactive port; in the confirmations its tap is gone and libvirt is unread, while Nova has the server active and idle
  why: 'not green: the first finding has vanished without a sign of health'
  guards_against: confirmation only ever clears
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - {hosts: [compute1], command: overlay.flow_sample, remove_lines: '^in .*(?:fa:16:3e:59:15:c7)', regex: [['\A\d+ of', 9 of]]}
    - {hosts: [gw1], command: overlay.flow_sample, remove_lines: '^in .*(?:fa:16:3e:59:15:c7)', regex: [['\A\d+ of', 18 of]]}
    - hosts: [controller]
      command: topology.nsdb
      readings: [0]
      nodes: [{kind: PortActive, id: 458a3563-3de0-40ba-b0fa-c319ed39cf96, remove: true}]
    - {hosts: [compute1], command: overlay.datapath, readings: [0], remove_lines: '^Port #\d+ ''tap458a3563-3d'''}
    - hosts: [compute1]
      command: underlay.ip_link
      readings: [0]
      regex: [['^(\d+: tap458a3563-3d:.*) master midonet(.*\n.*\n.*\n    )openvswitch_slave ', '\1\2']]
    - {hosts: [compute1], command: underlay.ip_addr, readings: [0], regex: [['^(\d+: tap458a3563-3d:.*) master midonet', '\1']]}
    - hosts: [controller]
      command: topology.nsdb
      readings: [1, 2, 3]
      nodes: [{kind: PortActive, id: 458a3563-3de0-40ba-b0fa-c319ed39cf96, remove: true}]
    - {hosts: [compute1], command: overlay.datapath, readings: [1, 2, 3], remove_lines: '^Port #\d+ ''tap458a3563-3d'''}
    - {hosts: [compute1], command: [underlay.ip_link, underlay.ip_addr], readings: [1, 2, 3], remove_link: tap458a3563-3d}
    - hosts: [controller]
      command: topology.nsdb
      readings: [1, 2, 3]
      regex: [['\{"name":"tap458a3563-3d"[^{}]*\},|,\{"name":"tap458a3563-3d"[^{}]*\}(?=\])', '']]
    - hosts: [compute1]
      command: vm.libvirt
      readings: [1, 2, 3]
      stdout: ''
      stderr: |
        ls: cannot open directory /run/libvirt/qemu: Permission denied
      exit_code: 1
      state: failed
    - nova:
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        61b8b002-7575-4198-9b2e-0d2f54ddb95e: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        31e60610-ec21-47c3-beee-4f9235a3e438: {status: ACTIVE, host: gw1, unchanged_s: 1800}
        9ea5663c-c713-45a6-a161-b3df9c79b19b: {status: ACTIVE, host: gw1, unchanged_s: 1800}
        319e855b-29ea-4668-b76d-4165bf58ff3b: {status: ACTIVE, host: gw1, unchanged_s: 1800}
  truth: {outcome: incomplete}

one-host-has-a-leftover-two-lost-pings-and-a-slow-command:
  about: gw1 has the bound port of app2, deleted long ago; its process list timed out once; it lost two of 20 pings to compute1 once, and its neighbour table had just been flushed of that host. Its agent is alive and makes flows
  why: no cause and no affected VM
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - {hosts: [gw1], command: [underlay.ip_link, underlay.ip_addr], remove_link: tapc9d32325-ac}
    - {hosts: [gw1], command: [underlay.resources, underlay.activity], remove_lines: ^/.*/tapc9d32325-ac/}
    - {hosts: [gw1], command: underlay.queues, regex: [['^qdisc .* dev tapc9d32325-ac .*\n(?: .*\n)*', '']]}
    - {hosts: [gw1], command: underlay.ip_neigh, remove_lines: ' fa:16:3e:51:df:9e '}
    - {hosts: [gw1], command: overlay.datapath, remove_lines: '^Port #\d+ ''tapc9d32325-ac''', regex: [['^port 11 drops.*\n', '']]}
    - {hosts: [compute1], command: overlay.flow_sample, remove_lines: '^in .*fa:16:3e:51:df:9e', regex: [['\A\d+ of', 9 of]]}
    - {hosts: [gw1], command: overlay.flow_sample, remove_lines: '^in .*fa:16:3e:51:df:9e', regex: [['\A\d+ of', 17 of]]}
    - {hosts: [gw1], command: vm.libvirt, remove_lines: 9ea5663c-c713-45a6-a161-b3df9c79b19b}
    - hosts: [controller]
      command: topology.nsdb
      regex: [['\{"name": ?"tapc9d32325-ac"[^{}]*\}, ?|, ?\{"name": ?"tapc9d32325-ac"[^{}]*\}(?=\])', '']]
      nodes: [{kind: PortActive, id: c9d32325, remove: true}, {kind: changes, id: c9d32325, set: {mtime: 1781066051}}]
    - {hosts: [gw1], command: underlay.ping, readings: [0], lost_pings: {192.0.2.11: 2}}
    - {hosts: [gw1], command: agent.processes, readings: [0], stdout: '', exit_code: 143, state: timeout}
    - {hosts: [gw1], command: underlay.ip_neigh, readings: [0], remove_lines: '^192\.0\.2\.11 dev '}
    - nova:
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: ACTIVE, host: compute1, unchanged_s: 2000}
        61b8b002-7575-4198-9b2e-0d2f54ddb95e: {status: ACTIVE, host: compute1, unchanged_s: 2000}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: ACTIVE, host: compute1, unchanged_s: 2000}
        31e60610-ec21-47c3-beee-4f9235a3e438: {status: ACTIVE, host: gw1, unchanged_s: 2000}
        319e855b-29ea-4668-b76d-4165bf58ff3b: {status: ACTIVE, host: gw1, unchanged_s: 2000}
        9ea5663c-c713-45a6-a161-b3df9c79b19b: {status: DELETED}
  truth: {outcome: healthy, causes: [], broken: [], affected_ports: 0}

one-port-recovers-and-its-neighbour-is-unbound:
  about: the port of db1 is inactive at first and then works; in all three confirmations web2, on the same host, runs with an unbound port, and Nova is idle
  why: a cause; web2 is hurt and db1 is not
  guards_against: confirmation only ever clears
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - hosts: [controller]
      command: topology.nsdb
      readings: [0]
      nodes: [{kind: PortActive, id: 13b4ab58-fa2f-43c9-8591-a9be65c76633, remove: true}]
    - {hosts: [gw1], command: overlay.datapath, readings: [0], remove_lines: '^Port #\d+ ''tap13b4ab58-fa'''}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [0]
      regex: [['^(\d+: tap13b4ab58-fa:.*) master midonet(.*\n.*\n.*\n    )openvswitch_slave ', '\1\2']]
    - {hosts: [gw1], command: underlay.ip_addr, readings: [0], regex: [['^(\d+: tap13b4ab58-fa:.*) master midonet', '\1']]}
    - hosts: [compute1]
      command: overlay.flow_sample
      readings: [0]
      remove_lines: ^in .*(?:fa:16:3e:ee:38:65)
      regex: [['\A\d+ of', 10 of]]
    - hosts: [gw1]
      command: overlay.flow_sample
      readings: [0]
      remove_lines: ^in .*(?:fa:16:3e:ee:38:65)
      regex: [['\A\d+ of', 18 of]]
    - hosts: [controller]
      command: topology.nsdb
      readings: [1, 2, 3]
      nodes: [{kind: PortActive, id: 489150ca-683a-43cf-89bb-29ec05f5f17b, remove: true}]
    - {hosts: [gw1], command: overlay.datapath, readings: [1, 2, 3], remove_lines: '^Port #\d+ ''tap489150ca-68'''}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [1, 2, 3]
      regex: [['^(\d+: tap489150ca-68:.*) master midonet(.*\n.*\n.*\n    )openvswitch_slave ', '\1\2']]
    - {hosts: [gw1], command: underlay.ip_addr, readings: [1, 2, 3], regex: [['^(\d+: tap489150ca-68:.*) master midonet', '\1']]}
    - hosts: [controller]
      command: topology.nsdb
      readings: [1, 2, 3]
      nodes:
        - {kind: Port, id: 489150ca-683a-43cf-89bb-29ec05f5f17b, set: {host_id: null, interface_name: null}}
        - kind: Host
          id: c39de2fb-896b-40bb-adb2-34fb08c63734
          set:
            port_ids: [0413b6bc-b3ba-4b58-b68b-a8cd517ab0aa, 13b4ab58-fa2f-43c9-8591-a9be65c76633, c9d32325-acd0-4222-aafc-fc70218063b0]
    - hosts: [compute1]
      command: overlay.flow_sample
      readings: [1, 2, 3]
      remove_lines: ^in .*(?:fa:16:3e:76:ce:94)
      regex: [['\A\d+ of', 8 of]]
    - hosts: [gw1]
      command: overlay.flow_sample
      readings: [1, 2, 3]
      remove_lines: ^in .*(?:fa:16:3e:76:ce:94)
      regex: [['\A\d+ of', 11 of]]
    - hosts: [controller]
      command: topology.nsdb
      readings: [1, 2, 3]
      nodes: [{kind: changes, id: 489150ca-683a-43cf-89bb-29ec05f5f17b, set: {mtime: 1798778051, owner: 513}}]
    - nova:
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        61b8b002-7575-4198-9b2e-0d2f54ddb95e: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        31e60610-ec21-47c3-beee-4f9235a3e438: {status: ACTIVE, host: gw1, unchanged_s: 1800}
        9ea5663c-c713-45a6-a161-b3df9c79b19b: {status: ACTIVE, host: gw1, unchanged_s: 1800}
        319e855b-29ea-4668-b76d-4165bf58ff3b: {status: ACTIVE, host: gw1, unchanged_s: 1800}
  truth: {outcome: faults, affected_ports: [489150ca], functions: {connections: broken}}

port-was-plugged-a-moment-later:
  about: the port of app2 was bound two seconds before the first reading and was not active yet; in every confirmation it is active and carries traffic
  why: healthy, with six working VMs
  guards_against: confirmation only ever clears
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - hosts: [controller]
      command: topology.nsdb
      readings: [0]
      nodes: [{kind: PortActive, id: c9d32325-acd0-4222-aafc-fc70218063b0, remove: true}]
    - {hosts: [gw1], command: overlay.datapath, readings: [0], remove_lines: '^Port #\d+ ''tapc9d32325-ac'''}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [0]
      regex: [['^(\d+: tapc9d32325-ac:.*) master midonet(.*\n.*\n.*\n    )openvswitch_slave ', '\1\2']]
    - {hosts: [gw1], command: underlay.ip_addr, readings: [0], regex: [['^(\d+: tapc9d32325-ac:.*) master midonet', '\1']]}
    - hosts: [compute1]
      command: overlay.flow_sample
      readings: [0]
      remove_lines: ^in .*(?:fa:16:3e:51:df:9e)
      regex: [['\A\d+ of', 9 of]]
    - hosts: [gw1]
      command: overlay.flow_sample
      readings: [0]
      remove_lines: ^in .*(?:fa:16:3e:51:df:9e)
      regex: [['\A\d+ of', 17 of]]
    - hosts: [controller]
      command: topology.nsdb
      nodes: [{kind: changes, id: c9d32325-acd0-4222-aafc-fc70218063b0, set: {mtime: 1798778049, owner: 513}}]
    - nova:
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        61b8b002-7575-4198-9b2e-0d2f54ddb95e: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        31e60610-ec21-47c3-beee-4f9235a3e438: {status: ACTIVE, host: gw1, unchanged_s: 1800}
        9ea5663c-c713-45a6-a161-b3df9c79b19b: {status: ACTIVE, host: gw1, unchanged_s: 10}
        319e855b-29ea-4668-b76d-4165bf58ff3b: {status: ACTIVE, host: gw1, unchanged_s: 1800}
  truth: {outcome: healthy, causes: [], vms: {fine: 6}}

refused-client-gives-up-before-the-last-round:
  about: compute1's agent has missed the rule that admits tcp/22 to db1. It still drops web1's attempts in the first confirmation round; by the second, web1 no longer talks to db1 at all
  why: 'not green: nothing has shown that the agent has caught up'
  guards_against: less traffic gives a milder verdict
  base: stale-rule-added
  edits:
    - hosts: [compute1]
      command: overlay.flow_sample
      readings: [2]
      regex: [['^in 7 .* 10\.0\.2\.11 (?:22 drop|5432 tunnel .*)\n', ''], ['\A15 of', 13 of]]
    - {hosts: [compute1], command: overlay.datapath, readings: [2], remove_lines: ^port 7 drops}
  truth: {outcome: incomplete}

session-drops-while-a-port-is-confirmed:
  about: the port of app2 is inactive at first and then active; all three confirmations show the only BGP session down
  why: a cause on gw1; external connectivity is broken
  guards_against: confirmation only ever clears
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - hosts: [controller]
      command: topology.nsdb
      readings: [0]
      nodes: [{kind: PortActive, id: c9d32325-acd0-4222-aafc-fc70218063b0, remove: true}]
    - {hosts: [gw1], command: overlay.datapath, readings: [0], remove_lines: '^Port #\d+ ''tapc9d32325-ac'''}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [0]
      regex: [['^(\d+: tapc9d32325-ac:.*) master midonet(.*\n.*\n.*\n    )openvswitch_slave ', '\1\2']]
    - {hosts: [gw1], command: underlay.ip_addr, readings: [0], regex: [['^(\d+: tapc9d32325-ac:.*) master midonet', '\1']]}
    - hosts: [compute1]
      command: overlay.flow_sample
      readings: [0]
      remove_lines: ^in .*(?:fa:16:3e:51:df:9e)
      regex: [['\A\d+ of', 9 of]]
    - hosts: [gw1]
      command: overlay.flow_sample
      readings: [0]
      remove_lines: ^in .*(?:fa:16:3e:51:df:9e)
      regex: [['\A\d+ of', 17 of]]
    - {hosts: [gw1], command: bgp.summary, readings: [1, 2, 3], regex: [['00:19:02        1', '00:00:00 Active']]}
    - hosts: [gw1]
      command: bgp.sessions
      readings: [1, 2, 3]
      regex:
        - ['Established, up for 00:19:06', Active]
        - [1 accepted, 0 accepted]
        - [dropped 0, dropped 1]
        - [Last reset never, 'Last reset 00:00:04, due to BGP Notification send']
    - {hosts: [gw1], command: bgp.routes, readings: [1, 2, 3], remove_lines: '^\*> 0\.0\.0\.0 ', regex: [[prefixes 2, prefixes 1]]}
    - {hosts: [controller], command: topology.nsdb, readings: [1, 2, 3], nodes: [{kind: LearnedRoute, id: 0413b6bc, remove: true}]}
    - hosts: [controller]
      command: topology.nsdb
      readings: [1, 2, 3]
      regex: [['BGP state = Established, up for 00:19:17', BGP state = Active]]
    - {hosts: [compute1, gw1], command: overlay.flow_sample, readings: [1, 2, 3], stdout: "0 of 0 flows\n"}
    - nova:
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        61b8b002-7575-4198-9b2e-0d2f54ddb95e: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        31e60610-ec21-47c3-beee-4f9235a3e438: {status: ACTIVE, host: gw1, unchanged_s: 1800}
        9ea5663c-c713-45a6-a161-b3df9c79b19b: {status: ACTIVE, host: gw1, unchanged_s: 1800}
        319e855b-29ea-4668-b76d-4165bf58ff3b: {status: ACTIVE, host: gw1, unchanged_s: 1800}
  truth: {outcome: faults, first_cause: bgp.*@gw1, functions: {outside: broken}}

stale-agent-whose-traffic-pauses:
  about: the agent of gw1 has missed the deletion of a rule; the client that showed it is quiet in the confirmation rounds
  why: 'not green: nothing has shown that the agent is up to date'
  guards_against: confirmation only ever clears
  base: stale-rule-deleted
  edits:
    - {hosts: [gw1], command: overlay.flow_sample, readings: [1, 2], remove_lines: '^in .*203\.0\.113\.22 443'}
  truth: {outcome: incomplete}

suspected-vm-was-just-shutting-down:
  about: app2 still runs with an inactive port in the first reading; in the confirmations libvirt and Nova show it shut down
  why: 'healthy: by the latest evidence five VMs work and one is stopped'
  guards_against: confirmation only ever clears
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - {hosts: [compute1], command: overlay.flow_sample, remove_lines: '^in .*(?:fa:16:3e:51:df:9e)', regex: [['\A\d+ of', 9 of]]}
    - {hosts: [gw1], command: overlay.flow_sample, remove_lines: '^in .*(?:fa:16:3e:51:df:9e)', regex: [['\A\d+ of', 17 of]]}
    - hosts: [controller]
      command: topology.nsdb
      readings: [0]
      nodes: [{kind: PortActive, id: c9d32325-acd0-4222-aafc-fc70218063b0, remove: true}]
    - {hosts: [gw1], command: overlay.datapath, readings: [0], remove_lines: '^Port #\d+ ''tapc9d32325-ac'''}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [0]
      regex: [['^(\d+: tapc9d32325-ac:.*) master midonet(.*\n.*\n.*\n    )openvswitch_slave ', '\1\2']]
    - {hosts: [gw1], command: underlay.ip_addr, readings: [0], regex: [['^(\d+: tapc9d32325-ac:.*) master midonet', '\1']]}
    - hosts: [controller]
      command: topology.nsdb
      readings: [1, 2, 3]
      nodes: [{kind: PortActive, id: c9d32325-acd0-4222-aafc-fc70218063b0, remove: true}]
    - {hosts: [gw1], command: overlay.datapath, readings: [1, 2, 3], remove_lines: '^Port #\d+ ''tapc9d32325-ac'''}
    - {hosts: [gw1], command: [underlay.ip_link, underlay.ip_addr], readings: [1, 2, 3], remove_link: tapc9d32325-ac}
    - hosts: [controller]
      command: topology.nsdb
      readings: [1, 2, 3]
      regex: [['\{"name":"tapc9d32325-ac"[^{}]*\},|,\{"name":"tapc9d32325-ac"[^{}]*\}(?=\])', '']]
    - hosts: [gw1]
      command: vm.libvirt
      readings: [1, 2, 3]
      regex:
        - - ^.*9ea5663c-c713-45a6-a161-b3df9c79b19b.*$
          - '{"domain":"instance-0000000b","uuid":"9ea5663c-c713-45a6-a161-b3df9c79b19b","defined":"yes","status":null,"reason":null,"process":"none","ended":"shutdown","name":"app2","project_id":"1e09f3b0604f428cbae09bacb2fc269c","project":"globex","interfaces":[{"mac":"fa:16:3e:51:df:9e","tap":"tapc9d32325-ac","type":"ethernet","managed":null,"link":null,"held":null}]}'
    - nova:
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        61b8b002-7575-4198-9b2e-0d2f54ddb95e: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        31e60610-ec21-47c3-beee-4f9235a3e438: {status: ACTIVE, host: gw1, unchanged_s: 1800}
        9ea5663c-c713-45a6-a161-b3df9c79b19b: {status: SHUTOFF, host: gw1, unchanged_s: 8}
        319e855b-29ea-4668-b76d-4165bf58ff3b: {status: ACTIVE, host: gw1, unchanged_s: 1800}
  truth: {outcome: healthy, causes: [], vms: {fine: 5, not_running: 1}}
