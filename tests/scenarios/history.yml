---
# Old faults beside new ones.

old-outage-beside-a-new-trifle:
  about: the only BGP session was down at the last run, and still is; since then Cassandra has ended, which hurts nobody
  why: the outage is first, with its fix
  guards_against: causes are ordered, joined and dated without the account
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
    - {hosts: [controller], command: agent.processes, remove_lines: CassandraDaemon}
    - {hosts: [controller], command: underlay.sockets, remove_lines: 'pid=44,'}
    - {hosts: [controller], command: cassandra.native_handshake, failure: refused}
    - hosts: [controller]
      command: [cassandra.nodetool_status, cassandra.nodetool_details]
      stdout: ''
      stderr: |
        nodetool: Failed to connect to '127.0.0.1:7199' - ConnectException: 'Connection refused'.
      exit_code: 1
      state: failed
    - {hosts: [compute1, gw1], command: nsdb.cassandra_connect, replace: [[open, refused]]}
    - {hosts: [compute1, gw1], command: nsdb.sessions, remove_lines: ':9042 '}
  earlier_edits:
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
  truth: {outcome: faults, first_cause: bgp.*@gw1, functions: {outside: broken}}

old-unbound-vm-beside-a-new-full-disk:
  about: db1 was unbound at the last run and still is; since then the disk of compute1 has reached 97 %
  why: the outage of db1 is first; the disk lists no VM
  guards_against: causes are ordered, joined and dated without the account
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - {hosts: [controller], command: topology.nsdb, nodes: [{kind: PortActive, id: 13b4ab58-fa2f-43c9-8591-a9be65c76633, remove: true}]}
    - {hosts: [gw1], command: overlay.datapath, remove_lines: '^Port #\d+ ''tap13b4ab58-fa'''}
    - hosts: [gw1]
      command: underlay.ip_link
      regex: [['^(\d+: tap13b4ab58-fa:.*) master midonet(.*\n.*\n.*\n    )openvswitch_slave ', '\1\2']]
    - {hosts: [gw1], command: underlay.ip_addr, regex: [['^(\d+: tap13b4ab58-fa:.*) master midonet', '\1']]}
    - hosts: [controller]
      command: topology.nsdb
      nodes:
        - {kind: Port, id: 13b4ab58-fa2f-43c9-8591-a9be65c76633, set: {host_id: null, interface_name: null}}
        - kind: Host
          id: c39de2fb-896b-40bb-adb2-34fb08c63734
          set:
            port_ids: [0413b6bc-b3ba-4b58-b68b-a8cd517ab0aa, 489150ca-683a-43cf-89bb-29ec05f5f17b, c9d32325-acd0-4222-aafc-fc70218063b0]
    - {hosts: [compute1], command: overlay.flow_sample, remove_lines: '^in .*(?:fa:16:3e:ee:38:65)', regex: [['\A\d+ of', 10 of]]}
    - {hosts: [gw1], command: overlay.flow_sample, remove_lines: '^in .*(?:fa:16:3e:ee:38:65)', regex: [['\A\d+ of', 18 of]]}
    - {hosts: [compute1], command: underlay.filesystems, regex: [[8154588 1936540   5782236      26%, 8154588 7480000    238776      97%]]}
    - nova:
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        61b8b002-7575-4198-9b2e-0d2f54ddb95e: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        31e60610-ec21-47c3-beee-4f9235a3e438: {status: ACTIVE, host: gw1, unchanged_s: 1800}
        9ea5663c-c713-45a6-a161-b3df9c79b19b: {status: ACTIVE, host: gw1, unchanged_s: 1800}
        319e855b-29ea-4668-b76d-4165bf58ff3b: {status: ACTIVE, host: gw1, unchanged_s: 1800}
  earlier_edits:
    - {hosts: [controller], command: topology.nsdb, nodes: [{kind: PortActive, id: 13b4ab58-fa2f-43c9-8591-a9be65c76633, remove: true}]}
    - {hosts: [gw1], command: overlay.datapath, remove_lines: '^Port #\d+ ''tap13b4ab58-fa'''}
    - hosts: [gw1]
      command: underlay.ip_link
      regex: [['^(\d+: tap13b4ab58-fa:.*) master midonet(.*\n.*\n.*\n    )openvswitch_slave ', '\1\2']]
    - {hosts: [gw1], command: underlay.ip_addr, regex: [['^(\d+: tap13b4ab58-fa:.*) master midonet', '\1']]}
    - hosts: [controller]
      command: topology.nsdb
      nodes:
        - {kind: Port, id: 13b4ab58-fa2f-43c9-8591-a9be65c76633, set: {host_id: null, interface_name: null}}
        - kind: Host
          id: c39de2fb-896b-40bb-adb2-34fb08c63734
          set:
            port_ids: [0413b6bc-b3ba-4b58-b68b-a8cd517ab0aa, 489150ca-683a-43cf-89bb-29ec05f5f17b, c9d32325-acd0-4222-aafc-fc70218063b0]
    - {hosts: [compute1], command: overlay.flow_sample, remove_lines: '^in .*(?:fa:16:3e:ee:38:65)', regex: [['\A\d+ of', 10 of]]}
    - {hosts: [gw1], command: overlay.flow_sample, remove_lines: '^in .*(?:fa:16:3e:ee:38:65)', regex: [['\A\d+ of', 18 of]]}
    - nova:
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        61b8b002-7575-4198-9b2e-0d2f54ddb95e: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        31e60610-ec21-47c3-beee-4f9235a3e438: {status: ACTIVE, host: gw1, unchanged_s: 1800}
        9ea5663c-c713-45a6-a161-b3df9c79b19b: {status: ACTIVE, host: gw1, unchanged_s: 1800}
        319e855b-29ea-4668-b76d-4165bf58ff3b: {status: ACTIVE, host: gw1, unchanged_s: 1800}
  truth:
    outcome: faults
    first_cause: topology.port.bound@*
    most_causes: 2
    affected_ports: [13b4ab58]
    functions: {connections: broken}
