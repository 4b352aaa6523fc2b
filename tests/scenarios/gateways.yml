---
# BGP sessions and uplinks, and traffic that is lost at one of two gateways.

agent-dead-and-session-down:
  about: the agent of compute1 has ended, and the only BGP session is down
  why: two causes, the session first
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
    - nova:
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        61b8b002-7575-4198-9b2e-0d2f54ddb95e: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        319e855b-29ea-4668-b76d-4165bf58ff3b: {status: DELETED}
        31e60610-ec21-47c3-beee-4f9235a3e438: {status: DELETED}
        9ea5663c-c713-45a6-a161-b3df9c79b19b: {status: DELETED}
  truth:
    outcome: faults
    causes: [bgp.*@gw1, agent.*@compute1]
    first_cause: bgp.*@gw1
    affected_ports: [fa8ea9d7, 9a56d4f9, 458a3563, 489150ca, c9d32325, 13b4ab58]
    functions: {connections: broken, outside: broken}

bgp-namespace-is-only-a-file:
  about: 'the BGP namespace of gw1 was half deleted: its file is left, nobody can enter it or create it again, and so bgpd cannot start'
  guards_against: the reason is in the record, and the cause has a standard fix that does not fit it
  source: EUCA-10318
  base: lab
  edits:
    - hosts: [gw1]
      command: bgp.namespaces
      regex: [[' \(id: 1\)', ''], ['^\d+ /usr.*\n', '']]
      stderr: "Error: Peer netns reference is invalid.\n"
    - {hosts: [gw1], command: agent.processes, remove_lines: '/bgpd '}
    - hosts: [gw1]
      command: [bgp.links, bgp.addresses, bgp.neighbours, bgp.summary, bgp.config, bgp.sessions, bgp.routes]
      regex: [['(?s)\n.+', "\n"]]
      stderr: |
        setting the network namespace "bgp-b1f0437" failed: Invalid argument
      exit_code: 255
      state: failed
  truth: {outcome: faults, causes: ['*@gw1'], most_causes: 1, says_any: [Invalid argument, netns del]}

bgp-only-announces:
  about: BGP only announces the public range; the peer sends nothing, and egress uses a static default route
  guards_against: what does not work now is only a warning, or a working setup is warned of
  source: EUCA-12613
  base: lab
  edits:
    - {hosts: [gw1, gw2], command: bgp.summary, replace: [[2        3 N/A, 0        1 N/A]]}
    - {hosts: [gw1, gw2], command: bgp.sessions, replace: [[2 accepted, 0 accepted]]}
    - {hosts: [gw1, gw2], command: bgp.routes, regex: [['^.*64512 i\n', ''], [3 routes and 3, 1 routes and 1]]}
    - hosts: [api1]
      command: topology.nsdb
      nodes:
        - {kind: LearnedRoute, remove: true}
        - kind: Route
          add:
            at: [3a7c1e52-8b4d-4f60-9a21-5c6d7e8f9a0b]
            dst_subnet: 0.0.0.0/0
            next_hop: PORT
            next_hop_port_id: b1f04378-f985-57e9-8084-c8089e46fa42
            next_hop_gateway: 203.0.113.2
        - {kind: Port, id: b1f04378, set: {route_ids: [3a7c1e52-8b4d-4f60-9a21-5c6d7e8f9a0b]}}
  truth: {outcome: healthy, causes: [], warnings: []}

black-hole-at-the-first-gateway:
  about: the upstream router forwards nothing to or from gw1; the VMs use six servers, one of which is dead
  why: gw1's uplink; the VMs lose some connections
  guards_against: a gateway keeps its BGP session and loses traffic
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: gw1, traffic: {servers: 6, dead_servers: 1, upstream_drops_from: gw1, upstream_drops_to: gw1}}
  truth: {outcome: faults, causes: [bgp.uplink.delivery@gw1], most_causes: 1, functions: {outside: broken}, says_any: [some connections]}

black-hole-in-maintenance:
  about: gw2 is declared to be in maintenance, but keeps its routes and is a black hole; the sample has handshake counts
  why: maintenance does not accept the loss of other hosts' VMs
  guards_against: a gateway keeps its BGP session and loses traffic
  base: ha-uplink-black-hole
  edits:
    - hosts: [compute1]
      command: overlay.flow_sample
      readings: [0]
      stdout: |
        6 of 43 flows
        in 9 new tcp tos 0 ttl 64 fa:16:3e:55:fb:b2 10.0.1.11 37732 > fa:16:3e:83:3e:00 100.64.9.9 80 tunnel 192.0.2.22 fa:16:3e:b8:77:7f 203.0.113.21 37732 > ea:7e:80:64:23:dd 100.64.9.9 80 completed 0 failed 4
        in 7 any tcp tos 0 ttl 64 fa:16:3e:af:08:93 10.0.3.11 80 > fa:16:3e:89:80:db 100.64.9.9 37328 tunnel 192.0.2.22 fa:16:3e:b8:77:7f 203.0.113.23 80 > ea:7e:80:64:23:dd 100.64.9.9 37328 completed 0 failed 4
        in 8 new tcp tos 0 ttl 64 fa:16:3e:28:93:1c 10.0.2.12 55808 > fa:16:3e:40:7c:87 100.64.9.9 80 tunnel 192.0.2.21 fa:16:3e:6e:de:e5 203.0.113.111 1381 > b2:19:fa:bf:e4:1f 100.64.9.9 80 completed 1 failed 1
        in 9 new tcp tos 0 ttl 64 fa:16:3e:55:fb:b2 10.0.1.11 54752 > fa:16:3e:83:3e:00 10.0.2.11 80 tunnel 192.0.2.21 fa:16:3e:40:7c:87 10.0.1.11 54752 > fa:16:3e:c1:59:3c 10.0.2.11 80 completed 4 failed 0
        in 8 new tcp tos 0 ttl 64 fa:16:3e:28:93:1c 10.0.2.12 34246 > fa:16:3e:40:7c:87 100.64.9.9 80 tunnel 192.0.2.22 fa:16:3e:b8:77:7f 203.0.113.111 1366 > ea:7e:80:64:23:dd 100.64.9.9 80 completed 0 failed 4
        in 9 any tcp tos 0 ttl 64 fa:16:3e:55:fb:b2 10.0.1.11 80 > fa:16:3e:83:3e:00 100.64.9.9 39748 tunnel 192.0.2.22 fa:16:3e:b8:77:7f 203.0.113.21 80 > ea:7e:80:64:23:dd 100.64.9.9 39748 completed 0 failed 2
    - {hosts: [gw1], command: overlay.flow_sample, readings: [0], stdout: !file outputs/gateways/black-hole-in-maintenance-gw1.txt}
    - {maintenance: [gw2]}
  truth: {outcome: faults, causes: [bgp.uplink.delivery@gw2], most_causes: 1, affected_ports: 4, functions: {outside: broken}}

black-hole-inbound-only:
  about: the upstream router loses all that it hashes to gw1, so half of the handshakes through either gateway fail
  why: gw1's uplink, which receives nothing; at least not green
  guards_against: a gateway keeps its BGP session and loses traffic
  base: {hosts: 14, decoys: false, confirms: false, changes: [{host: gw1, traffic: {upstream_drops_to: gw1}}]}
  truth: {outcome: incomplete, screen_says: [midonet.diagnostics.connectivity], causes: [], functions: {outside: [not_tested, unknown, broken]}}

black-hole-outbound-only:
  about: the upstream router drops what gw2 sends, and still delivers to it; the sample has no handshake counts
  why: 'gw2''s uplink: no gateway sees a reply to its requests to several servers'
  guards_against: a gateway keeps its BGP session and loses traffic
  base: {hosts: 14, decoys: false, confirms: false, changes: [{host: gw1, traffic: {servers: 8, upstream_drops_from: gw2}}]}
  edits:
    - hosts: [compute01, compute02, compute03, compute04, compute05, gw1, gw2]
      command: overlay.flow_sample
      regex: [[' completed .*', '']]
  truth: {outcome: faults, causes: [bgp.uplink.delivery@gw2], most_causes: 1, functions: {outside: broken}}

black-hole-stays-thin:
  about: gw2 is a black hole with a handful of connections, and the confirmation finds no more
  why: 'not green: gw2''s uplink, or the command that decides'
  guards_against: a gateway keeps its BGP session and loses traffic
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: gw1, traffic: {active_vms: 2, servers: 1, clients: 0, every_s: 20, upstream_drops_from: gw2, upstream_drops_to: gw2}}
  confirmation_rounds: 1
  truth: {outcome: incomplete, screen_says: [midonet.diagnostics.connectivity], causes: [], functions: {outside: [not_tested, unknown, broken]}}

black-hole-with-few-connections:
  about: gw2 is a black hole, and two VMs open three connections a minute to one server
  why: 'not green: gw2''s uplink, or the command that decides'
  guards_against: a gateway keeps its BGP session and loses traffic
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: gw1, traffic: {active_vms: 2, servers: 1, clients: 0, every_s: 20, upstream_drops_from: gw2, upstream_drops_to: gw2}}
  truth: {outcome: incomplete, screen_says: [midonet.diagnostics.connectivity], causes: [], functions: {outside: [not_tested, unknown, broken]}}

dead-member-of-an-upstream-bundle:
  about: one of two bundled links behind gw2's peer is dead, and loses half of the connections that leave by gw2
  why: 'gw2''s uplink: about half fail to every server, and none through gw1'
  guards_against: a gateway keeps its BGP session and loses traffic
  base: ha2-healthy-one-way
  edits:
    - {hosts: [compute1], command: overlay.flow_sample, stdout: !file outputs/gateways/dead-member-of-an-upstream-bundle-compute1.txt}
    - hosts: [compute1]
      command: overlay.datapath
      rounds: [1]
      stdout: !file outputs/gateways/dead-member-of-an-upstream-bundle-compute1-datapath-1.txt
    - hosts: [compute1]
      command: underlay.ip_link
      rounds: [1]
      replace:
        - ['52295346   91385 ', '52755924   91967 ']
        - ['17044546   15360 ', '17203215   15453 ']
        - ['1499974   20925 ', '1503156   20970 ']
        - ['20823746   60166 ', '21021697   60564 ']
        - ['91527823  129662 ', '92017501  130244 ']
        - ['40309128  108399 ', '40648210  108879 ']
        - ['1526292   21278 ', '1537037   21428 ']
        - ['15303012   13565 ', '15430110   13597 ']
        - ['35795856   51748 ', '36129158   52137 ']
        - ['55212309  134562 ', '55575391  135042 ']
    - hosts: [compute1]
      command: overlay.datapath
      rounds: [2]
      stdout: !file outputs/gateways/dead-member-of-an-upstream-bundle-compute1-datapath-2.txt
    - hosts: [compute1]
      command: underlay.ip_link
      rounds: [2]
      replace:
        - ['53650746   93477 ', '53048284   92676 ']
        - ['17477472   15709 ', '17248585   15565 ']
        - ['1536796   21437 ', '1531910   21368 ']
        - ['21327902   61520 ', '21053618   61006 ']
        - ['93239524  132243 ', '92597012  131442 ']
        - ['41274835  110720 ', '40795206  110072 ']
        - ['1562568   21783 ', '1546479   21559 ']
        - ['15744418   13915 ', '15564476   13865 ']
        - ['36694996   52939 ', '36274418   52428 ']
        - ['56591019  137438 ', '56078990  136790 ']
    - {hosts: [gw1], command: overlay.flow_sample, stdout: !file outputs/gateways/dead-member-of-an-upstream-bundle-gw1.txt}
    - hosts: [gw1]
      command: overlay.datapath
      rounds: [1]
      stdout: !file outputs/gateways/dead-member-of-an-upstream-bundle-gw1-datapath-1.txt
    - hosts: [gw1]
      command: underlay.ip_link
      rounds: [1]
      replace:
        - ['9735381   50109 ', '9696751   50042 ']
        - ['29607848   48509 ', '29961256   48992 ']
        - ['22341846   44186 ', '22461649   44299 ']
        - ['46926137   91332 ', '46884157   91265 ']
        - ['38179913   70405 ', '38534332   70901 ']
        - ['1847770   25697 ', '1833066   25606 ']
        - ['21544782   43291 ', '21645284   43437 ']
        - ['52665398  100883 ', '53044617  101379 ']
    - hosts: [gw1]
      command: overlay.datapath
      rounds: [2]
      stdout: !file outputs/gateways/dead-member-of-an-upstream-bundle-gw1-datapath-2.txt
    - hosts: [gw1]
      command: underlay.ip_link
      rounds: [2]
      replace:
        - ['9783361   50784 ', '9846072   50839 ']
        - ['30844739   50399 ', '30153119   49468 ']
        - ['22767554   44969 ', '22510841   44702 ']
        - ['47260144   92556 ', '47325605   92611 ']
        - ['39436984   72546 ', '38722936   71534 ']
        - ['1881987   26173 ', '1907193   26316 ']
        - ['21978764   44070 ', '21767054   43734 ']
        - ['54373921  103660 ', '53609273  102648 ']
    - {hosts: [gw2], command: overlay.flow_sample, stdout: !file outputs/gateways/dead-member-of-an-upstream-bundle-gw2.txt}
    - hosts: [gw2]
      command: overlay.datapath
      rounds: [1]
      stdout: !file outputs/gateways/dead-member-of-an-upstream-bundle-gw2-datapath-1.txt
    - hosts: [gw2]
      command: underlay.ip_link
      rounds: [1]
      replace:
        - ['36774738   72786 ', '37064752   73166 ']
        - ['20921890   41137 ', '20859735   41004 ']
        - ['75429650  114155 ', '75738664  114535 ']
        - ['21485321   42176 ', '21422745   42041 ']
        - ['36290478   67097 ', '36593508   67513 ']
        - ['34480949   72568 ', '34411623   72433 ']
    - hosts: [gw2]
      command: overlay.datapath
      rounds: [2]
      stdout: !file outputs/gateways/dead-member-of-an-upstream-bundle-gw2-datapath-2.txt
    - hosts: [gw2]
      command: underlay.ip_link
      rounds: [2]
      replace:
        - ['37725868   74636 ', '37146992   73871 ']
        - ['20922831   41153 ', '21044553   41412 ']
        - ['76733517  116575 ', '76116391  115810 ']
        - ['21485321   42176 ', '21607927   42441 ']
        - ['37240630   68842 ', '36644482   68043 ']
        - ['34801656   73236 ', '34937512   73501 ']
  truth: {outcome: faults, causes: [bgp.uplink.delivery@gw2], most_causes: 1, functions: {outside: broken}}

dead-servers-behind-one-gateway:
  about: web1 keeps trying five dead servers, whose addresses all lead through gw2
  why: 'healthy: gw2''s other connections complete'
  base: ha-healthy
  edits:
    - hosts: [compute1]
      command: overlay.flow_sample
      readings: [0]
      stdout: !file outputs/gateways/dead-servers-behind-one-gateway-compute1.txt
    - hosts: [compute1]
      command: overlay.datapath
      replace:
        - ["Flows  66\n", "Flows  96\n"]
        - [66 of 66 flows, 96 of 96 flows]
        - ["Flows  63\n", "Flows  93\n"]
        - [63 of 63 flows, 93 of 93 flows]
        - [192.0.2.21 to 15 269, 192.0.2.21 to 45 269]
        - [192.0.2.21 to 15 125, 192.0.2.21 to 45 125]
    - {hosts: [gw1], command: overlay.flow_sample, readings: [0], stdout: !file outputs/gateways/dead-servers-behind-one-gateway-gw1.txt}
    - hosts: [gw2]
      command: overlay.flow_sample
      readings: [0]
      stdout: |
        7 of 35 flows
        in 7 any tcp tos 0 ttl 63 ea:7e:80:64:23:dd 100.64.9.9 80 > fa:16:3e:b8:77:7f 203.0.113.21 32976 tunnel 192.0.2.11 fa:16:3e:83:3e:00 100.64.9.9 80 > fa:16:3e:55:fb:b2 10.0.1.11 32976 completed 2 failed 0
        in 8 any tcp tos 192 ttl 1 fa:16:3e:b8:77:7f 198.51.100.6 41284 > ea:7e:80:64:23:dd 198.51.100.5 179 out 7 fa:16:3e:b8:77:7f 198.51.100.6 41284 > ea:7e:80:64:23:dd 198.51.100.5 179
        in 7 new tcp tos 0 ttl 63 ea:7e:80:64:23:dd 100.64.9.9 58372 > fa:16:3e:b8:77:7f 203.0.113.23 80 tunnel 192.0.2.11 fa:16:3e:89:80:db 100.64.9.9 58372 > fa:16:3e:af:08:93 10.0.3.11 80 completed 2 failed 0
        in 7 any tcp tos 0 ttl 63 ea:7e:80:64:23:dd 100.64.9.9 80 > fa:16:3e:b8:77:7f 203.0.113.111 11470 tunnel 192.0.2.21 fa:16:3e:40:7c:87 100.64.9.9 80 > fa:16:3e:c1:59:3c 10.0.2.11 59762 completed 2 failed 0
        in 7 any tcp tos 0 ttl 63 ea:7e:80:64:23:dd 100.64.9.9 80 > fa:16:3e:b8:77:7f 203.0.113.111 22354 tunnel 192.0.2.11 fa:16:3e:40:7c:87 100.64.9.9 80 > fa:16:3e:28:93:1c 10.0.2.12 44836 completed 2 failed 0
        in 7 any tcp tos 192 ttl 1 ea:7e:80:64:23:dd 198.51.100.5 179 > fa:16:3e:b8:77:7f 198.51.100.6 41284 out 8 ea:7e:80:64:23:dd 198.51.100.5 179 > fa:16:3e:b8:77:7f 198.51.100.6 41284
        in 7 new tcp tos 0 ttl 63 ea:7e:80:64:23:dd 100.64.9.9 52530 > fa:16:3e:b8:77:7f 203.0.113.21 80 tunnel 192.0.2.11 fa:16:3e:83:3e:00 100.64.9.9 52530 > fa:16:3e:55:fb:b2 10.0.1.11 80 completed 2 failed 0
  truth: {outcome: healthy, causes: [], broken: [], functions: {outside: seen_working, connections: seen_working}}

filter-forgets-the-snat-address:
  about: the upstream filter on gw1's link permits the floating IPs and not the SNAT address
  why: 'gw1''s uplink: the same VMs reach the same four servers through gw2, and never through gw1'
  guards_against: a gateway keeps its BGP session and loses traffic
  base: ha2-healthy-one-way
  edits:
    - {hosts: [compute1], command: overlay.flow_sample, stdout: !file outputs/gateways/filter-forgets-the-snat-address-compute1.txt}
    - hosts: [compute1]
      command: overlay.datapath
      rounds: [1]
      stdout: !file outputs/gateways/filter-forgets-the-snat-address-compute1-datapath-1.txt
    - hosts: [compute1]
      command: underlay.ip_link
      rounds: [1]
      replace:
        - ['52295346   91385 ', '52809710   92081 ']
        - ['17044546   15360 ', '17203984   15464 ']
        - ['1499974   20925 ', '1508861   21050 ']
        - ['20823746   60166 ', '21027315   60642 ']
        - ['91527823  129662 ', '92076987  130358 ']
        - ['40309128  108399 ', '40668072  109092 ']
        - ['1526292   21278 ', '1537498   21434 ']
        - ['15303012   13565 ', '15462828   13662 ']
        - ['35795856   51748 ', '36149412   52178 ']
        - ['55212309  134562 ', '55605903  135255 ']
    - hosts: [compute1]
      command: overlay.datapath
      rounds: [2]
      stdout: !file outputs/gateways/filter-forgets-the-snat-address-compute1-datapath-2.txt
    - hosts: [compute1]
      command: underlay.ip_link
      rounds: [2]
      replace:
        - ['53650746   93477 ', '52976701   92524 ']
        - ['17477472   15709 ', '17247562   15551 ']
        - ['1536796   21437 ', '1524317   21263 ']
        - ['21327902   61520 ', '21046141   60903 ']
        - ['93239524  132243 ', '92517829  131290 ']
        - ['41274835  110720 ', '40768773  109788 ']
        - ['1562568   21783 ', '1545865   21550 ']
        - ['15744418   13915 ', '15520932   13778 ']
        - ['36694996   52939 ', '36247463   52374 ']
        - ['56591019  137438 ', '56038357  136506 ']
    - {hosts: [gw1], command: overlay.flow_sample, stdout: !file outputs/gateways/filter-forgets-the-snat-address-gw1.txt}
    - hosts: [gw1]
      command: overlay.datapath
      rounds: [1]
      stdout: !file outputs/gateways/filter-forgets-the-snat-address-gw1-datapath-1.txt
    - hosts: [gw1]
      command: underlay.ip_link
      rounds: [1]
      replace:
        - ['9735381   50109 ', '9724306   50193 ']
        - ['29607848   48509 ', '29998185   49084 ']
        - ['22341846   44186 ', '22465697   44355 ']
        - ['46926137   91332 ', '46919262   91416 ']
        - ['38179913   70405 ', '38566450   70991 ']
        - ['1847770   25697 ', '1846696   25768 ']
        - ['21544782   43291 ', '21667732   43482 ']
        - ['52665398  100883 ', '53081235  101469 ']
    - hosts: [gw1]
      command: overlay.datapath
      rounds: [2]
      stdout: !file outputs/gateways/filter-forgets-the-snat-address-gw1-datapath-2.txt
    - hosts: [gw1]
      command: underlay.ip_link
      rounds: [2]
      replace:
        - ['9783361   50784 ', '9795487   50561 ']
        - ['30844739   50399 ', '30085324   49300 ']
        - ['22767554   44969 ', '22503410   44599 ']
        - ['47260144   92556 ', '47261120   92333 ']
        - ['39436984   72546 ', '38663972   71368 ']
        - ['1881987   26173 ', '1882171   26018 ']
        - ['21978764   44070 ', '21725843   43652 ']
        - ['54373921  103660 ', '53542009  102482 ']
    - {hosts: [gw2], command: overlay.flow_sample, stdout: !file outputs/gateways/filter-forgets-the-snat-address-gw2.txt}
    - hosts: [gw2]
      command: overlay.datapath
      rounds: [1]
      stdout: !file outputs/gateways/filter-forgets-the-snat-address-gw2-datapath-1.txt
    - hosts: [gw2]
      command: underlay.ip_link
      rounds: [1]
      replace:
        - ['36774738   72786 ', '37069129   73216 ']
        - ['20921890   41137 ', '20886822   41044 ']
        - ['75429650  114155 ', '75745541  114585 ']
        - ['21485321   42176 ', '21449136   42077 ']
        - ['36290478   67097 ', '36593080   67535 ']
        - ['34480949   72568 ', '34439814   72469 ']
    - hosts: [gw2]
      command: overlay.datapath
      rounds: [2]
      stdout: !file outputs/gateways/filter-forgets-the-snat-address-gw2-datapath-2.txt
    - hosts: [gw2]
      command: underlay.ip_link
      rounds: [2]
      replace:
        - ['37725868   74636 ', '37138416   73773 ']
        - ['20922831   41153 ', '20991481   41333 ']
        - ['76733517  116575 ', '76102915  115712 ']
        - ['21485321   42176 ', '21556219   42370 ']
        - ['37240630   68842 ', '36645322   68000 ']
        - ['34801656   73236 ', '34882254   73430 ']
  truth: {outcome: faults, causes: [bgp.uplink.delivery@gw1], most_causes: 1, functions: {outside: broken}}

flow-state-behind-a-waiver:
  about: all flow state is dropped, and a waiver names the check without accepting an impact; the sample has handshake counts
  why: the waiver does not apply, because VMs are affected
  guards_against: a gateway keeps its BGP session and loses traffic
  base: ha-flow-state-blocked
  edits:
    - hosts: [compute1]
      command: overlay.flow_sample
      readings: [0]
      stdout: |
        6 of 56 flows
        in 9 new tcp tos 0 ttl 64 fa:16:3e:55:fb:b2 10.0.1.11 39474 > fa:16:3e:83:3e:00 100.64.9.9 80 tunnel 192.0.2.22 fa:16:3e:b8:77:7f 203.0.113.21 39474 > ea:7e:80:64:23:dd 100.64.9.9 80 completed 0 failed 4
        in 7 any tcp tos 0 ttl 64 fa:16:3e:af:08:93 10.0.3.11 80 > fa:16:3e:89:80:db 100.64.9.9 57616 tunnel 192.0.2.22 fa:16:3e:b8:77:7f 203.0.113.23 80 > ea:7e:80:64:23:dd 100.64.9.9 57616 completed 4 failed 0
        in 8 new tcp tos 0 ttl 64 fa:16:3e:28:93:1c 10.0.2.12 40586 > fa:16:3e:40:7c:87 100.64.9.9 80 tunnel 192.0.2.21 fa:16:3e:6e:de:e5 203.0.113.111 1347 > b2:19:fa:bf:e4:1f 100.64.9.9 80 completed 0 failed 4
        in 9 new tcp tos 0 ttl 64 fa:16:3e:55:fb:b2 10.0.1.11 59790 > fa:16:3e:83:3e:00 10.0.2.11 80 tunnel 192.0.2.21 fa:16:3e:40:7c:87 10.0.1.11 59790 > fa:16:3e:c1:59:3c 10.0.2.11 80 completed 0 failed 4
        in 8 new tcp tos 0 ttl 64 fa:16:3e:28:93:1c 10.0.2.12 52010 > fa:16:3e:40:7c:87 100.64.9.9 80 tunnel 192.0.2.22 fa:16:3e:b8:77:7f 203.0.113.111 1378 > ea:7e:80:64:23:dd 100.64.9.9 80 completed 0 failed 4
        in 9 any tcp tos 0 ttl 64 fa:16:3e:55:fb:b2 10.0.1.11 80 > fa:16:3e:83:3e:00 100.64.9.9 47076 tunnel 192.0.2.22 fa:16:3e:b8:77:7f 203.0.113.21 80 > ea:7e:80:64:23:dd 100.64.9.9 47076 completed 2 failed 0
    - {hosts: [gw1], command: overlay.flow_sample, readings: [0], stdout: !file outputs/gateways/flow-state-behind-a-waiver-gw1.txt}
    - hosts: [gw2]
      command: overlay.flow_sample
      readings: [0]
      stdout: |
        6 of 36 flows
        in 7 any tcp tos 0 ttl 63 ea:7e:80:64:23:dd 100.64.9.9 80 > fa:16:3e:b8:77:7f 203.0.113.111 1382 drop completed 0 failed 3
        in 8 any tcp tos 192 ttl 1 fa:16:3e:b8:77:7f 198.51.100.6 179 > ea:7e:80:64:23:dd 198.51.100.5 55980 out 7 fa:16:3e:b8:77:7f 198.51.100.6 179 > ea:7e:80:64:23:dd 198.51.100.5 55980
        in 7 any tcp tos 0 ttl 63 ea:7e:80:64:23:dd 100.64.9.9 80 > fa:16:3e:b8:77:7f 203.0.113.21 55788 drop completed 0 failed 3
        in 7 new tcp tos 0 ttl 63 ea:7e:80:64:23:dd 100.64.9.9 35996 > fa:16:3e:b8:77:7f 203.0.113.23 80 tunnel 192.0.2.11 fa:16:3e:89:80:db 100.64.9.9 35996 > fa:16:3e:af:08:93 10.0.3.11 80 completed 2 failed 0
        in 7 any tcp tos 0 ttl 63 ea:7e:80:64:23:dd 100.64.9.9 45244 > fa:16:3e:b8:77:7f 203.0.113.21 80 tunnel 192.0.2.11 fa:16:3e:83:3e:00 100.64.9.9 45244 > fa:16:3e:55:fb:b2 10.0.1.11 80
        in 7 any tcp tos 192 ttl 1 ea:7e:80:64:23:dd 198.51.100.5 55980 > fa:16:3e:b8:77:7f 198.51.100.6 179 out 8 ea:7e:80:64:23:dd 198.51.100.5 55980 > fa:16:3e:b8:77:7f 198.51.100.6 179
    - {waivers: [{check: overlay.flow_state.delivery, host: '*', reason: Known., until: '2099-01-31'}]}
  truth:
    outcome: faults
    causes: [overlay.flow_state.delivery@*]
    most_causes: 1
    functions: {outside: [not_tested, unknown, broken], connections: [not_tested, unknown, broken]}

flow-state-never-reaches-one-gateway:
  about: the switch port of gw2 drops DSCP 46 towards it, so gw2 alone receives no flow state
  why: flow state to gw2, which drops replies that gw1 forwards; no uplink is at fault
  guards_against: a gateway keeps its BGP session and loses traffic
  base: ha2-healthy-one-way
  edits:
    - {hosts: [compute1], command: overlay.flow_sample, stdout: !file outputs/gateways/flow-state-never-reaches-one-gateway-compute1.txt}
    - hosts: [compute1]
      command: overlay.datapath
      rounds: [1]
      stdout: !file outputs/gateways/flow-state-never-reaches-one-gateway-compute1-datapath-1.txt
    - hosts: [compute1]
      command: underlay.ip_link
      rounds: [1]
      replace:
        - ['52295346   91385 ', '52819058   92100 ']
        - ['17044546   15360 ', '17203984   15464 ']
        - ['1499974   20925 ', '1509783   21062 ']
        - ['20823746   60166 ', '21027957   60651 ']
        - ['91527823  129662 ', '92087285  130377 ']
        - ['40309128  108399 ', '40670342  109118 ']
        - ['1526292   21278 ', '1537498   21434 ']
        - ['15303012   13565 ', '15462828   13662 ']
        - ['35795856   51748 ', '36158760   52197 ']
        - ['55212309  134562 ', '55609473  135281 ']
    - hosts: [compute1]
      command: overlay.datapath
      rounds: [2]
      stdout: !file outputs/gateways/flow-state-never-reaches-one-gateway-compute1-datapath-2.txt
    - hosts: [compute1]
      command: underlay.ip_link
      rounds: [2]
      replace:
        - ['53650746   93477 ', '52964260   92499 ']
        - ['17477472   15709 ', '17247562   15551 ']
        - ['1536796   21437 ', '1523089   21246 ']
        - ['21327902   61520 ', '21045287   60891 ']
        - ['93239524  132243 ', '92504138  131265 ']
        - ['41274835  110720 ', '40765751  109754 ']
        - ['1562568   21783 ', '1545865   21550 ']
        - ['15744418   13915 ', '15520932   13778 ']
        - ['36694996   52939 ', '36235022   52349 ']
        - ['56591019  137438 ', '56033635  136472 ']
    - {hosts: [gw1], command: overlay.flow_sample, stdout: !file outputs/gateways/flow-state-never-reaches-one-gateway-gw1.txt}
    - hosts: [gw1]
      command: overlay.datapath
      rounds: [1]
      stdout: !file outputs/gateways/flow-state-never-reaches-one-gateway-gw1-datapath-1.txt
    - hosts: [gw1]
      command: underlay.ip_link
      rounds: [1]
      replace:
        - ['9735381   50109 ', '9732734   50208 ']
        - ['29607848   48509 ', '29977419   49034 ']
        - ['22341846   44186 ', '22466954   44372 ']
        - ['46926137   91332 ', '46928440   91431 ']
        - ['38179913   70405 ', '38550967   70972 ']
        - ['1847770   25697 ', '1846037   25758 ']
        - ['21544782   43291 ', '21672458   43492 ']
        - ['52665398  100883 ', '53064802  101450 ']
    - hosts: [gw1]
      command: overlay.datapath
      rounds: [2]
      stdout: !file outputs/gateways/flow-state-never-reaches-one-gateway-gw1-datapath-2.txt
    - hosts: [gw1]
      command: underlay.ip_link
      rounds: [2]
      replace:
        - ['9783361   50784 ', '9780016   50534 ']
        - ['30844739   50399 ', '30123447   49391 ']
        - ['22767554   44969 ', '22501102   44567 ']
        - ['47260144   92556 ', '47244299   92306 ']
        - ['39436984   72546 ', '38692396   71404 ']
        - ['1881987   26173 ', '1883382   26036 ']
        - ['21978764   44070 ', '21717167   43635 ']
        - ['54373921  103660 ', '53572233  102518 ']
    - {hosts: [gw2], command: overlay.flow_sample, stdout: !file outputs/gateways/flow-state-never-reaches-one-gateway-gw2.txt}
    - hosts: [gw2]
      command: overlay.datapath
      rounds: [1]
      stdout: !file outputs/gateways/flow-state-never-reaches-one-gateway-gw2-datapath-1.txt
    - hosts: [gw2]
      command: underlay.ip_link
      rounds: [1]
      replace:
        - ['36774738   72786 ', '37078485   73297 ']
        - ['20921890   41137 ', '20916166   41059 ']
        - ['75429650  114155 ', '75758947  114666 ']
        - ['21485321   42176 ', '21483445   42156 ']
        - ['36290478   67097 ', '36596307   67580 ']
        - ['34480949   72568 ', '34478073   72548 ']
    - hosts: [gw2]
      command: overlay.datapath
      rounds: [2]
      stdout: !file outputs/gateways/flow-state-never-reaches-one-gateway-gw2-datapath-2.txt
    - hosts: [gw2]
      command: underlay.ip_link
      rounds: [2]
      replace:
        - ['37725868   74636 ', '37120085   73613 ']
        - ['20922831   41153 ', '20933987   41304 ']
        - ['76733517  116575 ', '76076584  115552 ']
        - ['21485321   42176 ', '21488997   42216 ']
        - ['37240630   68842 ', '36638998   67911 ']
        - ['34801656   73236 ', '34807332   73276 ']
  truth:
    outcome: faults
    causes: [[overlay.flow_state.delivery@gw2, overlay.flow_state.delivery@*]]
    most_causes: 1
    functions: {outside: broken}
    says: [gw2]

flow-state-of-one-host:
  about: the network drops only the flow state that compute03 sends
  why: compute03's flow state, and no other host's
  guards_against: a gateway keeps its BGP session and loses traffic
  base: {hosts: 14, decoys: false, confirms: false, changes: [{host: gw1, traffic: {flow_state_dropped_from: compute03}}]}
  truth:
    outcome: faults
    causes: [overlay.flow_state.delivery@compute03]
    most_causes: 1
    functions: {outside: broken, connections: [not_tested, unknown, broken]}

forgotten-idle-connections:
  about: servers close idle connections whose flow state has expired, so both gateways drop their packets; new ones complete
  why: healthy
  base: ha-healthy
  edits:
    - hosts: [compute1]
      command: overlay.flow_sample
      readings: [0]
      stdout: |
        7 of 65 flows
        in 9 new tcp tos 0 ttl 64 fa:16:3e:55:fb:b2 10.0.1.11 34546 > fa:16:3e:83:3e:00 100.64.9.9 80 tunnel 192.0.2.22 fa:16:3e:b8:77:7f 203.0.113.21 34546 > ea:7e:80:64:23:dd 100.64.9.9 80 completed 4 failed 0
        in 7 any tcp tos 0 ttl 64 fa:16:3e:af:08:93 10.0.3.11 80 > fa:16:3e:89:80:db 100.64.9.9 52950 tunnel 192.0.2.22 fa:16:3e:b8:77:7f 203.0.113.23 80 > ea:7e:80:64:23:dd 100.64.9.9 52950 completed 4 failed 0
        in 8 new tcp tos 0 ttl 64 fa:16:3e:28:93:1c 10.0.2.12 44836 > fa:16:3e:40:7c:87 100.64.9.9 80 tunnel 192.0.2.22 fa:16:3e:b8:77:7f 203.0.113.111 22354 > ea:7e:80:64:23:dd 100.64.9.9 80 completed 4 failed 0
        in 9 new tcp tos 0 ttl 64 fa:16:3e:55:fb:b2 10.0.1.11 41446 > fa:16:3e:83:3e:00 10.0.2.11 80 tunnel 192.0.2.21 fa:16:3e:40:7c:87 10.0.1.11 41446 > fa:16:3e:c1:59:3c 10.0.2.11 80 completed 4 failed 0
        in 8 new tcp tos 0 ttl 64 fa:16:3e:28:93:1c 10.0.2.12 34614 > fa:16:3e:40:7c:87 100.64.9.9 80 tunnel 192.0.2.21 fa:16:3e:6e:de:e5 203.0.113.111 22387 > b2:19:fa:bf:e4:1f 100.64.9.9 80 completed 4 failed 0
        in 9 any tcp tos 0 ttl 64 fa:16:3e:55:fb:b2 10.0.1.11 80 > fa:16:3e:83:3e:00 100.64.9.9 52524 tunnel 192.0.2.22 fa:16:3e:b8:77:7f 203.0.113.21 80 > ea:7e:80:64:23:dd 100.64.9.9 52524 completed 4 failed 0
        in 9 new tcp tos 0 ttl 64 fa:16:3e:55:fb:b2 10.0.1.11 42000 > fa:16:3e:83:3e:00 100.64.9.41 5432 tunnel 192.0.2.22 fa:16:3e:b8:77:7f 203.0.113.21 42000 > ea:7e:80:64:23:dd 100.64.9.41 5432 completed 1 failed 0
    - hosts: [compute1]
      command: overlay.datapath
      replace:
        - ["Flows  66\n", "Flows  67\n"]
        - [66 of 66 flows, 67 of 67 flows]
        - ["Flows  63\n", "Flows  64\n"]
        - [63 of 63 flows, 64 of 64 flows]
        - [192.0.2.22 to 43 541, 192.0.2.22 to 44 541]
        - [192.0.2.22 to 41 289, 192.0.2.22 to 42 289]
    - {hosts: [gw1], command: overlay.flow_sample, readings: [0], stdout: !file outputs/gateways/forgotten-idle-connections-gw1.txt}
    - hosts: [gw1]
      command: overlay.datapath
      replace:
        - ["Flows  59\n", "Flows  62\n"]
        - [59 of 59 flows, 62 of 62 flows]
        - ["Flows  52\n", "Flows  55\n"]
        - [52 of 52 flows, 55 of 55 flows]
        - [192.0.2.11 to 37 398, 192.0.2.11 to 38 398]
        - [192.0.2.11 to 31 207, 192.0.2.11 to 32 207]
    - {hosts: [gw2], command: overlay.flow_sample, readings: [0], stdout: !file outputs/gateways/forgotten-idle-connections-gw2.txt}
    - {hosts: [gw2], command: overlay.datapath, replace: [["Flows  39\n", "Flows  42\n"], [39 of 39 flows, 42 of 42 flows]]}
  truth: {outcome: healthy, causes: [], broken: [], functions: {outside: seen_working, connections: seen_working}}

gateway-lost-its-default-route:
  about: gw2 lost its default route, and reaches only its own rack
  why: one cause; the fix adds the default route through the router of its rack
  guards_against: the fix is that of an effect, or leaves out a value that the record has
  base: {hosts: 14, decoys: false, confirms: false, changes: [{host: gw2, set: routes, to: []}]}
  truth: {outcome: faults, causes: ['*@gw2'], most_causes: 1, says: [default via 172.16.2.1]}

idle:
  about: no VM sends or receives anything
  why: healthy, and nothing is seen working
  base: {hosts: 14, decoys: false, confirms: false, changes: [{host: gw1, traffic: {active_vms: 0}}]}
  truth:
    outcome: healthy
    causes: []
    broken: []
    functions: {outside: [not_tested, unknown, broken], connections: [not_tested, unknown, broken], tunnels: [not_tested, unknown, broken]}

last-gateway-loses-its-peer:
  about: gw2 is declared and off, and the router of gw1 stops answering
  why: external connectivity is broken, and nothing else
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: gw2, set: powered, to: false}
      - {host: gw1, set: speakers.0.peers.0.answers, to: false}
  edits:
    - {maintenance: [gw2]}
  truth: {outcome: faults, broken: [outside], says: [203.0.113.1]}

one-of-two-gateways-lost-power:
  about: gw1 is off, unplanned; gw2 carries all traffic
  why: 'lost redundancy: one cause that affects no VM and breaks nothing'
  guards_against: a part that carries nothing is graded like an outage
  base: {hosts: 14, decoys: false, confirms: false, changes: [{host: gw1, set: powered, to: false}]}
  truth: {outcome: faults, causes: ['*@gw1'], most_causes: 1, broken: [], affected_ports: 0}

one-way-upstream-and-dead-servers:
  about: the upstream router sends everything to gw1, so gw2 only sends; two of six servers are dead
  why: healthy
  base: {hosts: 14, decoys: false, confirms: false, changes: [{host: gw1, traffic: {servers: 6, dead_servers: 2, upstream_prefers: gw1}}]}
  truth: {outcome: healthy, causes: [], broken: [], functions: {outside: seen_working, connections: seen_working}}

only-gateway-is-short-of-inodes:
  about: 98 % of the inodes on the root disk of gw1 are used; all works, and the disk waiver is for another host
  why: a fault that lists no VM and breaks no function
  guards_against: a threat or an oddity is graded as harm
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - {hosts: [gw1], command: underlay.filesystems, regex: [[524288 54268 470020   11%, 524288 513500 10788   98%]]}
    - nova:
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        61b8b002-7575-4198-9b2e-0d2f54ddb95e: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        31e60610-ec21-47c3-beee-4f9235a3e438: {status: ACTIVE, host: gw1, unchanged_s: 1800}
        9ea5663c-c713-45a6-a161-b3df9c79b19b: {status: ACTIVE, host: gw1, unchanged_s: 1800}
        319e855b-29ea-4668-b76d-4165bf58ff3b: {status: ACTIVE, host: gw1, unchanged_s: 1800}
    - waivers: [{check: underlay.resource.disk, host: compute1, reason: Known to the operators; a repair is planned., until: '2999-01-01'}]
  truth: {outcome: faults, causes: [underlay.resource.disk@gw1], broken: [], affected_ports: [], vms: {fine: 6}}

overloaded-server-and-one-way-upstream:
  about: the busiest server ignores half of all SYNs; most requests leave by gw2, and everything returns through gw1
  why: 'healthy: that server fails through both gateways, and the others through neither'
  base: ha2-healthy-one-way
  edits:
    - {hosts: [compute1], command: overlay.flow_sample, stdout: !file outputs/gateways/overloaded-server-and-one-way-upstream-compute1.txt}
    - hosts: [compute1]
      command: overlay.datapath
      rounds: [1]
      stdout: !file outputs/gateways/overloaded-server-and-one-way-upstream-compute1-datapath-1.txt
    - hosts: [compute1]
      command: underlay.ip_link
      rounds: [1]
      replace:
        - ['52295346   91385 ', '52790989   92090 ']
        - ['17044546   15360 ', '17222680   15501 ']
        - ['1499974   20925 ', '1509232   21054 ']
        - ['20823746   60166 ', '21021881   60567 ']
        - ['91527823  129662 ', '92058716  130367 ']
        - ['40309128  108399 ', '40678173  109039 ']
        - ['1526292   21278 ', '1541088   21484 ']
        - ['15303012   13565 ', '15458154   13653 ']
        - ['35795856   51748 ', '36130716   52140 ']
        - ['55212309  134562 ', '55613354  135202 ']
    - hosts: [compute1]
      command: overlay.datapath
      rounds: [2]
      stdout: !file outputs/gateways/overloaded-server-and-one-way-upstream-compute1-datapath-2.txt
    - hosts: [compute1]
      command: underlay.ip_link
      rounds: [2]
      replace:
        - ['53650746   93477 ', '53001616   92512 ']
        - ['17477472   15709 ', '17222680   15501 ']
        - ['1536796   21437 ', '1523823   21256 ']
        - ['21327902   61520 ', '21053373   61003 ']
        - ['93239524  132243 ', '92542144  131278 ']
        - ['41274835  110720 ', '40755330  109860 ']
        - ['1562568   21783 ', '1541088   21484 ']
        - ['15744418   13915 ', '15527153   13791 ']
        - ['36694996   52939 ', '36272345   52424 ']
        - ['56591019  137438 ', '56028514  136578 ']
    - {hosts: [gw1], command: overlay.flow_sample, stdout: !file outputs/gateways/overloaded-server-and-one-way-upstream-gw1.txt}
    - hosts: [gw1]
      command: overlay.datapath
      rounds: [1]
      stdout: !file outputs/gateways/overloaded-server-and-one-way-upstream-gw1-datapath-1.txt
    - hosts: [gw1]
      command: underlay.ip_link
      rounds: [1]
      replace:
        - ['9735381   50109 ', '9739319   50225 ']
        - ['29607848   48509 ', '29954195   49006 ']
        - ['22341846   44186 ', '22466954   44372 ']
        - ['46926137   91332 ', '46935875   91448 ']
        - ['38179913   70405 ', '38528681   70950 ']
        - ['1847770   25697 ', '1853894   25783 ']
        - ['21544782   43291 ', '21672458   43492 ']
        - ['52665398  100883 ', '53041416  101428 ']
    - hosts: [gw1]
      command: overlay.datapath
      rounds: [2]
      stdout: !file outputs/gateways/overloaded-server-and-one-way-upstream-gw1-datapath-2.txt
    - hosts: [gw1]
      command: underlay.ip_link
      rounds: [2]
      replace:
        - ['9783361   50784 ', '9767927   50502 ']
        - ['30844739   50399 ', '30166081   49442 ']
        - ['22767554   44969 ', '22501102   44567 ']
        - ['47260144   92556 ', '47230610   92274 ']
        - ['39436984   72546 ', '38733310   71444 ']
        - ['1881987   26173 ', '1868958   25990 ']
        - ['21978764   44070 ', '21717167   43635 ']
        - ['54373921  103660 ', '53615147  102558 ']
    - hosts: [gw2]
      command: overlay.flow_sample
      stdout: |
        2 of 4 flows
        in 7 any tcp tos 192 ttl 1 52:54:00:00:02:02 198.51.100.5 179 > fa:16:3e:b8:77:7f 198.51.100.6 55004 out 8 52:54:00:00:02:02 198.51.100.5 179 > fa:16:3e:b8:77:7f 198.51.100.6 55004
        in 8 any tcp tos 192 ttl 1 fa:16:3e:b8:77:7f 198.51.100.6 55004 > 52:54:00:00:02:02 198.51.100.5 179 out 7 fa:16:3e:b8:77:7f 198.51.100.6 55004 > 52:54:00:00:02:02 198.51.100.5 179
    - hosts: [gw2]
      command: overlay.datapath
      rounds: [1]
      stdout: !file outputs/gateways/overloaded-server-and-one-way-upstream-gw2-datapath-1.txt
    - hosts: [gw2]
      command: underlay.ip_link
      rounds: [1]
      replace:
        - ['36774738   72786 ', '37073146   73189 ']
        - ['20921890   41137 ', '20921893   41137 ']
        - ['75429650  114155 ', '75748208  114558 ']
        - ['36290478   67097 ', '36597654   67511 ']
    - hosts: [gw2]
      command: overlay.datapath
      rounds: [2]
      stdout: !file outputs/gateways/overloaded-server-and-one-way-upstream-gw2-datapath-2.txt
    - hosts: [gw2]
      command: underlay.ip_link
      rounds: [2]
      replace:
        - ['37725868   74636 ', '37130545   73825 ']
        - ['20922831   41153 ', '20922766   41152 ']
        - ['76733517  116575 ', '76097644  115764 ']
        - ['37240630   68842 ', '36636359   68046 ']
  truth: {outcome: healthy, causes: [], broken: [], functions: {outside: seen_working, connections: seen_working}}

own-network-fails-the-import-check:
  about: 'after a move from Quagga to FRR the floating range is configured but not valid, because zebra has no route for it: nothing is announced'
  guards_against: the reason is in the record, and the cause has a standard fix that does not fit it
  source: FRRouting/frr 8247 (the reason is ours)
  base: lab
  edits:
    - {hosts: [gw1, gw2], command: bgp.config, replace: [[" no bgp network import-check\n", '']]}
    - {hosts: [gw1, gw2], command: bgp.routes, replace: [['*> 198', '   198']]}
    - {hosts: [gw1, gw2], command: bgp.summary, replace: [[2        3 N/A, 2        2 N/A]]}
  truth: {outcome: faults, causes: [bgp.*], most_causes: 2, says: [198.51.100.0/24], says_any: [import-check]}

partner-bans-one-floating-ip:
  about: a partner's server ignores web1's floating IP, whose many retries all leave by gw2
  why: 'healthy: others reach the partner through both gateways, and web1 reaches others through gw2'
  base: ha2-healthy-one-way
  edits:
    - hosts: [compute1]
      command: overlay.flow_sample
      stdout: |
        6 of 70 flows
        in 8 new tcp tos 0 ttl 64 fa:16:3e:28:93:1c 10.0.2.12 41546 > fa:16:3e:40:7c:87 100.64.33.7 80 tunnel 192.0.2.22 fa:16:3e:b8:77:7f 203.0.113.111 11902 > 52:54:00:00:02:02 100.64.33.7 80 completed 3 failed 0
        in 9 new tcp tos 0 ttl 64 fa:16:3e:55:fb:b2 10.0.1.11 47698 > fa:16:3e:83:3e:00 10.0.2.11 80 tunnel 192.0.2.21 fa:16:3e:40:7c:87 10.0.1.11 47698 > fa:16:3e:c1:59:3c 10.0.2.11 80 completed 7 failed 0
        in 9 new tcp tos 0 ttl 64 fa:16:3e:55:fb:b2 10.0.1.11 58062 > fa:16:3e:83:3e:00 100.64.9.9 80 tunnel 192.0.2.22 fa:16:3e:b8:77:7f 203.0.113.21 58062 > 52:54:00:00:02:02 100.64.9.9 80 completed 4 failed 0
        in 9 new tcp tos 0 ttl 64 fa:16:3e:55:fb:b2 10.0.1.11 33644 > fa:16:3e:83:3e:00 100.64.20.14 80 tunnel 192.0.2.21 fa:16:3e:6e:de:e5 203.0.113.21 33644 > 52:54:00:00:02:01 100.64.20.14 80 completed 4 failed 0
        in 9 new tcp tos 0 ttl 64 fa:16:3e:55:fb:b2 10.0.1.11 35696 > fa:16:3e:83:3e:00 100.64.33.7 80 tunnel 192.0.2.22 fa:16:3e:b8:77:7f 203.0.113.21 35696 > 52:54:00:00:02:02 100.64.33.7 80 completed 0 failed 45
        in 8 new tcp tos 0 ttl 64 fa:16:3e:28:93:1c 10.0.2.12 34510 > fa:16:3e:40:7c:87 100.64.33.7 80 tunnel 192.0.2.21 fa:16:3e:6e:de:e5 203.0.113.111 11901 > 52:54:00:00:02:01 100.64.33.7 80 completed 3 failed 0
    - hosts: [compute1]
      command: overlay.datapath
      rounds: [1]
      stdout: !file outputs/gateways/partner-bans-one-floating-ip-compute1-datapath-1.txt
    - hosts: [compute1]
      command: underlay.ip_link
      rounds: [1]
      replace:
        - ['52295346   91385 ', '52848635   92206 ']
        - ['17044546   15360 ', '17222680   15501 ']
        - ['1499974   20925 ', '1513697   21116 ']
        - ['20823746   60166 ', '21025717   60622 ']
        - ['91527823  129662 ', '92122162  130483 ']
        - ['40309128  108399 ', '40688769  109169 ']
        - ['1526292   21278 ', '1541088   21484 ']
        - ['15303012   13565 ', '15478408   13693 ']
        - ['35795856   51748 ', '36168108   52215 ']
        - ['55212309  134562 ', '55630450  135332 ']
    - hosts: [compute1]
      command: overlay.datapath
      rounds: [2]
      stdout: !file outputs/gateways/partner-bans-one-floating-ip-compute1-datapath-2.txt
    - hosts: [compute1]
      command: underlay.ip_link
      rounds: [2]
      replace:
        - ['53650746   93477 ', '52924897   92358 ']
        - ['17477472   15709 ', '17222680   15501 ']
        - ['1536796   21437 ', '1517881   21174 ']
        - ['21327902   61520 ', '21048268   60930 ']
        - ['93239524  132243 ', '92457725  131124 ']
        - ['41274835  110720 ', '40741227  109687 ']
        - ['1562568   21783 ', '1541088   21484 ']
        - ['15744418   13915 ', '15500197   13737 ']
        - ['36694996   52939 ', '36222581   52324 ']
        - ['56591019  137438 ', '56005761  136405 ']
    - {hosts: [gw1], command: overlay.flow_sample, stdout: !file outputs/gateways/partner-bans-one-floating-ip-gw1.txt}
    - hosts: [gw1]
      command: overlay.datapath
      rounds: [1]
      stdout: !file outputs/gateways/partner-bans-one-floating-ip-gw1-datapath-1.txt
    - hosts: [gw1]
      command: underlay.ip_link
      rounds: [1]
      replace:
        - ['9735381   50109 ', '9738268   50246 ']
        - ['29607848   48509 ', '30015633   49129 ']
        - ['22341846   44186 ', '22469364   44406 ']
        - ['46926137   91332 ', '46935874   91469 ']
        - ['38179913   70405 ', '38582035   71077 ']
        - ['1847770   25697 ', '1856583   25820 ']
        - ['21544782   43291 ', '21679547   43506 ']
        - ['52665398  100883 ', '53101120  101555 ']
    - hosts: [gw1]
      command: overlay.datapath
      rounds: [2]
      stdout: !file outputs/gateways/partner-bans-one-floating-ip-gw1-datapath-2.txt
    - hosts: [gw1]
      command: underlay.ip_link
      rounds: [2]
      replace:
        - ['9783361   50784 ', '9769856   50465 ']
        - ['30844739   50399 ', '30053293   49216 ']
        - ['22767554   44969 ', '22496678   44506 ']
        - ['47260144   92556 ', '47230689   92237 ']
        - ['39436984   72546 ', '38635362   71211 ']
        - ['1881987   26173 ', '1864021   25923 ']
        - ['21978764   44070 ', '21704153   43609 ']
        - ['54373921  103660 ', '53505549  102325 ']
    - hosts: [gw2]
      command: overlay.flow_sample
      stdout: |
        6 of 13 flows
        in 7 any tcp tos 0 ttl 63 52:54:00:00:02:02 100.64.9.9 80 > fa:16:3e:b8:77:7f 203.0.113.21 50656 tunnel 192.0.2.11 fa:16:3e:83:3e:00 100.64.9.9 80 > fa:16:3e:55:fb:b2 10.0.1.11 50656 completed 1 failed 0
        in 7 any tcp tos 0 ttl 63 52:54:00:00:02:02 100.64.33.7 80 > fa:16:3e:b8:77:7f 203.0.113.111 11902 tunnel 192.0.2.11 fa:16:3e:40:7c:87 100.64.33.7 80 > fa:16:3e:28:93:1c 10.0.2.12 41546 completed 4 failed 0
        in 8 any tcp tos 192 ttl 1 fa:16:3e:b8:77:7f 198.51.100.6 55004 > 52:54:00:00:02:02 198.51.100.5 179 out 7 fa:16:3e:b8:77:7f 198.51.100.6 55004 > 52:54:00:00:02:02 198.51.100.5 179
        in 7 any tcp tos 0 ttl 63 52:54:00:00:02:02 100.64.33.7 80 > fa:16:3e:b8:77:7f 203.0.113.111 34901 tunnel 192.0.2.21 fa:16:3e:40:7c:87 100.64.33.7 80 > fa:16:3e:c1:59:3c 10.0.2.11 58448 completed 3 failed 0
        in 7 any tcp tos 0 ttl 63 52:54:00:00:02:02 100.64.20.14 80 > fa:16:3e:b8:77:7f 203.0.113.21 33644 tunnel 192.0.2.11 fa:16:3e:83:3e:00 100.64.20.14 80 > fa:16:3e:55:fb:b2 10.0.1.11 33644 completed 1 failed 0
        in 7 any tcp tos 192 ttl 1 52:54:00:00:02:02 198.51.100.5 179 > fa:16:3e:b8:77:7f 198.51.100.6 55004 out 8 52:54:00:00:02:02 198.51.100.5 179 > fa:16:3e:b8:77:7f 198.51.100.6 55004
    - hosts: [gw2]
      command: overlay.datapath
      rounds: [1]
      stdout: !file outputs/gateways/partner-bans-one-floating-ip-gw2-datapath-1.txt
    - hosts: [gw2]
      command: underlay.ip_link
      rounds: [1]
      replace:
        - ['36774738   72786 ', '37081563   73289 ']
        - ['20921890   41137 ', '20910832   41115 ']
        - ['75429650  114155 ', '75761625  114658 ']
        - ['21485321   42176 ', '21474260   42154 ']
        - ['36290478   67097 ', '36603912   67599 ']
        - ['34480949   72568 ', '34468788   72546 ']
    - hosts: [gw2]
      command: overlay.datapath
      rounds: [2]
      stdout: !file outputs/gateways/partner-bans-one-floating-ip-gw2-datapath-2.txt
    - hosts: [gw2]
      command: underlay.ip_link
      rounds: [2]
      replace:
        - ['37725868   74636 ', '37114053   73629 ']
        - ['20922831   41153 ', '20944438   41195 ']
        - ['76733517  116575 ', '76071352  115568 ']
        - ['21485321   42176 ', '21506993   42219 ']
        - ['37240630   68842 ', '36624097   67874 ']
        - ['34801656   73236 ', '34825478   73279 ']
  truth: {outcome: healthy, causes: [], broken: [], functions: {outside: seen_working, connections: seen_working}}

provider-blocks-mail:
  about: the provider blocks port 25; web1's mail to three servers hashes to gw1, its web requests to the same servers to gw2
  why: 'healthy: only port 25 fails, and app1 reaches the same servers through gw1'
  base: ha2-healthy-one-way
  edits:
    - {hosts: [compute1], command: overlay.flow_sample, stdout: !file outputs/gateways/provider-blocks-mail-compute1.txt}
    - hosts: [compute1]
      command: overlay.datapath
      rounds: [1]
      stdout: !file outputs/gateways/provider-blocks-mail-compute1-datapath-1.txt
    - hosts: [compute1]
      command: underlay.ip_link
      rounds: [1]
      replace:
        - ['52295346   91385 ', '52830730   92146 ']
        - ['17044546   15360 ', '17213332   15482 ']
        - ['1499974   20925 ', '1511902   21091 ']
        - ['20823746   60166 ', '21026250   60628 ']
        - ['91527823  129662 ', '92101257  130423 ']
        - ['40309128  108399 ', '40679042  109137 ']
        - ['1526292   21278 ', '1539293   21459 ']
        - ['15303012   13565 ', '15469060   13675 ']
        - ['35795856   51748 ', '36161876   52203 ']
        - ['55212309  134562 ', '55619123  135300 ']
    - hosts: [compute1]
      command: overlay.datapath
      rounds: [2]
      stdout: !file outputs/gateways/provider-blocks-mail-compute1-datapath-2.txt
    - hosts: [compute1]
      command: underlay.ip_link
      rounds: [2]
      replace:
        - ['53650746   93477 ', '52948725   92437 ']
        - ['17477472   15709 ', '17235121   15526 ']
        - ['1536796   21437 ', '1520269   21207 ']
        - ['21327902   61520 ', '21047559   60921 ']
        - ['93239524  132243 ', '92485503  131203 ']
        - ['41274835  110720 ', '40754173  109729 ']
        - ['1562568   21783 ', '1543477   21517 ']
        - ['15744418   13915 ', '15512638   13762 ']
        - ['36694996   52939 ', '36230875   52341 ']
        - ['56591019  137438 ', '56020807  136447 ']
    - {hosts: [gw1], command: overlay.flow_sample, stdout: !file outputs/gateways/provider-blocks-mail-gw1.txt}
    - {hosts: [gw1], command: overlay.datapath, rounds: [1], stdout: !file outputs/gateways/provider-blocks-mail-gw1-datapath-1.txt}
    - hosts: [gw1]
      command: underlay.ip_link
      rounds: [1]
      replace:
        - ['9735381   50109 ', '9736006   50214 ']
        - ['29607848   48509 ', '30018497   49127 ']
        - ['22341846   44186 ', '22470726   44424 ']
        - ['46926137   91332 ', '46932012   91437 ']
        - ['38179913   70405 ', '38582035   71077 ']
        - ['1847770   25697 ', '1851323   25790 ']
        - ['21544782   43291 ', '21686636   43520 ']
        - ['52665398  100883 ', '53101120  101555 ']
    - {hosts: [gw1], command: overlay.datapath, rounds: [2], stdout: !file outputs/gateways/provider-blocks-mail-gw1-datapath-2.txt}
    - hosts: [gw1]
      command: underlay.ip_link
      rounds: [2]
      replace:
        - ['9783361   50784 ', '9774009   50523 ']
        - ['30844739   50399 ', '30048035   49221 ']
        - ['22767554   44969 ', '22494179   44471 ']
        - ['47260144   92556 ', '47237742   92295 ']
        - ['39436984   72546 ', '38635362   71211 ']
        - ['1881987   26173 ', '1873678   25977 ']
        - ['21978764   44070 ', '21691139   43582 ']
        - ['54373921  103660 ', '53505549  102325 ']
    - {hosts: [gw2], command: overlay.flow_sample, stdout: !file outputs/gateways/provider-blocks-mail-gw2.txt}
    - {hosts: [gw2], command: overlay.datapath, rounds: [1], stdout: !file outputs/gateways/provider-blocks-mail-gw2-datapath-1.txt}
    - hosts: [gw2]
      command: underlay.ip_link
      rounds: [1]
      replace:
        - ['36774738   72786 ', '37080638   73314 ']
        - ['20921890   41137 ', '20901521   41088 ']
        - ['75429650  114155 ', '75761950  114683 ']
        - ['21485321   42176 ', '21464531   42124 ']
        - ['36290478   67097 ', '36602430   67621 ']
        - ['34480949   72568 ', '34457559   72516 ']
    - {hosts: [gw2], command: overlay.datapath, rounds: [2], stdout: !file outputs/gateways/provider-blocks-mail-gw2-datapath-2.txt}
    - hosts: [gw2]
      command: underlay.ip_link
      rounds: [2]
      replace:
        - ['37725868   74636 ', '37115866   73580 ']
        - ['20922831   41153 ', '20962681   41248 ']
        - ['76733517  116575 ', '76070715  115519 ']
        - ['21485321   42176 ', '21526055   42277 ']
        - ['37240630   68842 ', '36627001   67832 ']
        - ['34801656   73236 ', '34847440   73337 ']
  truth: {outcome: healthy, causes: [], broken: [], functions: {outside: seen_working, connections: seen_working}}

provider-with-a-key-removed-the-peer:
  about: only the session of gw2 has an MD5 key; the provider has deleted the neighbour, and said so
  why: one cause with the reason of the provider; the key is not blamed
  guards_against: a difference from a peer replaces a reason that the record states
  base: lab
  edits:
    - {hosts: [gw2], command: bgp.config, regex: [['^( neighbor \S+) remote-as .*\n', '\g<0>\1 password invented\n']]}
    - {hosts: [gw2], command: bgp.summary, regex: [['00:11:\d\d +2 +3 N/A', '00:03:20       Active        0 N/A']]}
    - hosts: [gw2]
      command: bgp.sessions
      regex:
        - ['Established, up for .*', Active]
        - [2 accepted, 0 accepted]
        - [dropped 0, dropped 1]
        - [Last reset .*, 'Last reset 00:03:20,  Notification received (Cease/Peer De-configured)']
    - {hosts: [gw2], command: bgp.routes, regex: [['^.* 64512 i\n', ''], [3 routes and 3, 1 routes and 1]]}
    - {hosts: [api1], command: topology.nsdb, nodes: [{kind: LearnedRoute, id: 59b26e76, remove: true}]}
    - hosts: [api1]
      command: topology.nsdb
      regex: [['(local router ID 203\.0\.113\.32\\n  BGP state = )Established, up for [\d:]+', '\1Active']]
  truth:
    outcome: faults
    causes: ['*@gw2']
    most_causes: 1
    broken: []
    says_any: [De-configured, no longer has]
    never_says: [like the working ones]

provider-with-a-key-shut-the-session:
  about: only the session of gw2 has an MD5 key, as its provider demands; the provider has shut it for maintenance, and said so
  why: 'one cause: the peer shut the session; the key is not blamed'
  guards_against: a difference from a peer replaces a reason that the record states
  source: written after the manual
  base: lab
  edits:
    - {hosts: [gw2], command: bgp.config, regex: [['^( neighbor \S+) remote-as .*\n', '\g<0>\1 password invented\n']]}
    - {hosts: [gw2], command: bgp.summary, regex: [['00:11:\d\d +2 +3 N/A', '00:03:20       Active        0 N/A']]}
    - hosts: [gw2]
      command: bgp.sessions
      regex:
        - ['Established, up for .*', Active]
        - [2 accepted, 0 accepted]
        - [dropped 0, dropped 1]
        - [Last reset .*, 'Last reset 00:03:20,  Notification received (Cease/Administrative Shutdown)']
    - {hosts: [gw2], command: bgp.routes, regex: [['^.* 64512 i\n', ''], [3 routes and 3, 1 routes and 1]]}
    - {hosts: [api1], command: topology.nsdb, nodes: [{kind: LearnedRoute, id: 59b26e76, remove: true}]}
    - hosts: [api1]
      command: topology.nsdb
      regex: [['(local router ID 203\.0\.113\.32\\n  BGP state = )Established, up for [\d:]+', '\1Active']]
  truth: {outcome: faults, causes: ['*@gw2'], most_causes: 1, says: [shut], never_says: [like the working ones]}

quiet-gateway-with-only-a-dead-service:
  about: at night gw2 carries only web1's retries to two addresses of a dead service, and the upstream router prefers gw1
  why: 'the cloud is healthy, but the record cannot tell this from a black hole: no cause, incomplete'
  base: ha2-healthy-one-way
  edits:
    - hosts: [compute1]
      command: overlay.flow_sample
      stdout: |
        6 of 42 flows
        in 7 any tcp tos 0 ttl 64 fa:16:3e:af:08:93 10.0.3.11 80 > fa:16:3e:89:80:db 100.64.20.14 43036 tunnel 192.0.2.21 fa:16:3e:6e:de:e5 203.0.113.23 80 > 52:54:00:00:02:01 100.64.20.14 43036 completed 5 failed 0
        in 9 new tcp tos 0 ttl 64 fa:16:3e:55:fb:b2 10.0.1.11 46674 > fa:16:3e:83:3e:00 100.64.70.11 80 tunnel 192.0.2.22 fa:16:3e:b8:77:7f 203.0.113.21 46674 > 52:54:00:00:02:02 100.64.70.11 80 completed 0 failed 9
        in 9 new tcp tos 0 ttl 64 fa:16:3e:55:fb:b2 10.0.1.11 47698 > fa:16:3e:83:3e:00 10.0.2.11 80 tunnel 192.0.2.21 fa:16:3e:40:7c:87 10.0.1.11 47698 > fa:16:3e:c1:59:3c 10.0.2.11 80 completed 7 failed 0
        in 9 new tcp tos 0 ttl 64 fa:16:3e:55:fb:b2 10.0.1.11 37920 > fa:16:3e:83:3e:00 100.64.41.52 80 tunnel 192.0.2.21 fa:16:3e:6e:de:e5 203.0.113.21 37920 > 52:54:00:00:02:01 100.64.41.52 80 completed 5 failed 0
        in 9 new tcp tos 0 ttl 64 fa:16:3e:55:fb:b2 10.0.1.11 37028 > fa:16:3e:83:3e:00 100.64.70.13 80 tunnel 192.0.2.22 fa:16:3e:b8:77:7f 203.0.113.21 37028 > 52:54:00:00:02:02 100.64.70.13 80 completed 0 failed 9
        in 9 new tcp tos 0 ttl 64 fa:16:3e:55:fb:b2 10.0.1.11 47064 > fa:16:3e:83:3e:00 100.64.20.14 80 tunnel 192.0.2.21 fa:16:3e:6e:de:e5 203.0.113.21 47064 > 52:54:00:00:02:01 100.64.20.14 80 completed 5 failed 0
    - hosts: [compute1]
      command: overlay.datapath
      rounds: [1]
      stdout: !file outputs/gateways/quiet-gateway-with-only-a-dead-service-compute1-datapath-1.txt
    - hosts: [compute1]
      command: underlay.ip_link
      rounds: [1]
      replace:
        - ['52295346   91385 ', '52852930   92195 ']
        - ['17044546   15360 ', '17214890   15485 ']
        - ['1499974   20925 ', '1515492   21141 ']
        - ['20823746   60166 ', '21028231   60655 ']
        - ['91527823  129662 ', '92125907  130472 ']
        - ['40309128  108399 ', '40690762  109244 ']
        - ['1526292   21278 ', '1539592   21463 ']
        - ['15303012   13565 ', '15487756   13712 ']
        - ['35795856   51748 ', '36164992   52209 ']
        - ['55212309  134562 ', '55636193  135407 ']
    - hosts: [compute1]
      command: overlay.datapath
      rounds: [2]
      stdout: !file outputs/gateways/quiet-gateway-with-only-a-dead-service-compute1-datapath-2.txt
    - hosts: [compute1]
      command: underlay.ip_link
      rounds: [2]
      replace:
        - ['53650746   93477 ', '52919181   92373 ']
        - ['17477472   15709 ', '17233048   15522 ']
        - ['1536796   21437 ', '1515492   21141 ']
        - ['21327902   61520 ', '21044922   60885 ']
        - ['93239524  132243 ', '92452759  131139 ']
        - ['41274835  110720 ', '40738575  109587 ']
        - ['1562568   21783 ', '1543079   21512 ']
        - ['15744418   13915 ', '15487756   13712 ']
        - ['36694996   52939 ', '36226728   52332 ']
        - ['56591019  137438 ', '55998109  136305 ']
    - hosts: [gw1]
      command: overlay.flow_sample
      stdout: |
        6 of 26 flows
        in 8 any tcp tos 0 ttl 64 fa:16:3e:c1:59:3c 10.0.2.11 80 > fa:16:3e:40:7c:87 10.0.1.11 47698 tunnel 192.0.2.11 fa:16:3e:83:3e:00 10.0.2.11 80 > fa:16:3e:55:fb:b2 10.0.1.11 47698 completed 7 failed 0
        in 7 new tcp tos 0 ttl 63 52:54:00:00:02:01 100.64.20.14 43036 > fa:16:3e:6e:de:e5 203.0.113.23 80 tunnel 192.0.2.11 fa:16:3e:89:80:db 100.64.20.14 43036 > fa:16:3e:af:08:93 10.0.3.11 80 completed 5 failed 0
        in 7 any tcp tos 192 ttl 1 52:54:00:00:02:01 198.51.100.1 179 > fa:16:3e:6e:de:e5 198.51.100.2 58206 out 9 52:54:00:00:02:01 198.51.100.1 179 > fa:16:3e:6e:de:e5 198.51.100.2 58206
        in 7 any tcp tos 0 ttl 63 52:54:00:00:02:01 100.64.20.14 80 > fa:16:3e:6e:de:e5 203.0.113.21 47064 tunnel 192.0.2.11 fa:16:3e:83:3e:00 100.64.20.14 80 > fa:16:3e:55:fb:b2 10.0.1.11 47064 completed 5 failed 0
        in 7 any tcp tos 0 ttl 63 52:54:00:00:02:01 100.64.41.52 80 > fa:16:3e:6e:de:e5 203.0.113.21 37920 tunnel 192.0.2.11 fa:16:3e:83:3e:00 100.64.41.52 80 > fa:16:3e:55:fb:b2 10.0.1.11 37920 completed 5 failed 0
        in 9 any tcp tos 192 ttl 1 fa:16:3e:6e:de:e5 198.51.100.2 58206 > 52:54:00:00:02:01 198.51.100.1 179 out 7 fa:16:3e:6e:de:e5 198.51.100.2 58206 > 52:54:00:00:02:01 198.51.100.1 179
    - hosts: [gw1]
      command: overlay.datapath
      rounds: [1]
      stdout: !file outputs/gateways/quiet-gateway-with-only-a-dead-service-gw1-datapath-1.txt
    - hosts: [gw1]
      command: underlay.ip_link
      rounds: [1]
      replace:
        - ['9735381   50109 ', '9737300   50244 ']
        - ['29607848   48509 ', '30015680   49116 ']
        - ['22341846   44186 ', '22470726   44424 ']
        - ['46926137   91332 ', '46934806   91467 ']
        - ['38179913   70405 ', '38578951   71064 ']
        - ['1847770   25697 ', '1850676   25808 ']
        - ['21544782   43291 ', '21686636   43520 ']
        - ['52665398  100883 ', '53097386  101542 ']
    - hosts: [gw1]
      command: overlay.datapath
      rounds: [2]
      stdout: !file outputs/gateways/quiet-gateway-with-only-a-dead-service-gw1-datapath-2.txt
    - hosts: [gw1]
      command: underlay.ip_link
      rounds: [2]
      replace:
        - ['9783361   50784 ', '9771633   50468 ']
        - ['30844739   50399 ', '30053206   49241 ']
        - ['22767554   44969 ', '22494179   44471 ']
        - ['47260144   92556 ', '47232616   92240 ']
        - ['39436984   72546 ', '38641024   71234 ']
        - ['1881987   26173 ', '1874866   25944 ']
        - ['21978764   44070 ', '21691139   43582 ']
        - ['54373921  103660 ', '53512361  102348 ']
    - hosts: [gw2]
      command: overlay.flow_sample
      stdout: |
        2 of 3 flows
        in 8 any tcp tos 192 ttl 1 fa:16:3e:b8:77:7f 198.51.100.6 55004 > 52:54:00:00:02:02 198.51.100.5 179 out 7 fa:16:3e:b8:77:7f 198.51.100.6 55004 > 52:54:00:00:02:02 198.51.100.5 179
        in 7 any tcp tos 192 ttl 1 52:54:00:00:02:02 198.51.100.5 179 > fa:16:3e:b8:77:7f 198.51.100.6 55004 out 8 52:54:00:00:02:02 198.51.100.5 179 > fa:16:3e:b8:77:7f 198.51.100.6 55004
    - hosts: [gw2]
      command: overlay.datapath
      rounds: [1]
      stdout: !file outputs/gateways/quiet-gateway-with-only-a-dead-service-gw2-datapath-1.txt
    - hosts: [gw2]
      command: underlay.ip_link
      rounds: [1]
      replace:
        - ['36774738   72786 ', '37088607   73368 ']
        - ['20921890   41137 ', '20921893   41137 ']
        - ['75429650  114155 ', '75772619  114737 ']
        - ['36290478   67097 ', '36608727   67665 ']
    - hosts: [gw2]
      command: overlay.datapath
      rounds: [2]
      stdout: !file outputs/gateways/quiet-gateway-with-only-a-dead-service-gw2-datapath-2.txt
    - hosts: [gw2]
      command: underlay.ip_link
      rounds: [2]
      replace:
        - ['37725868   74636 ', '37100252   73474 ']
        - ['20922831   41153 ', '20922766   41152 ']
        - ['76733517  116575 ', '76049801  115413 ']
        - ['37240630   68842 ', '36614663   67745 ']
  truth: {outcome: incomplete, causes: [], broken: []}

reflection-off-a-web-server:
  about: SYNs forged from five addresses hit shop1, whose unanswered SYN-ACKs all leave by gw2 and outnumber real traffic
  why: 'healthy: real clients and all outbound connections complete through both gateways'
  base: ha2-healthy-one-way
  edits:
    - {hosts: [compute1], command: overlay.flow_sample, stdout: !file outputs/gateways/reflection-off-a-web-server-compute1.txt}
    - hosts: [compute1]
      command: overlay.datapath
      rounds: [1]
      stdout: !file outputs/gateways/reflection-off-a-web-server-compute1-datapath-1.txt
    - hosts: [compute1]
      command: underlay.ip_link
      rounds: [1]
      replace:
        - ['52295346   91385 ', '52828925   92039 ']
        - ['17044546   15360 ', '17184769   15204 ']
        - ['1499974   20925 ', '1513099   21108 ']
        - ['20823746   60166 ', '21030905   60692 ']
        - ['91527823  129662 ', '92094102  130316 ']
        - ['40309128  108399 ', '40663040  108978 ']
        - ['1526292   21278 ', '1534382   21382 ']
        - ['15303012   13565 ', '15475292   13687 ']
        - ['35795856   51748 ', '36168108   52215 ']
        - ['55212309  134562 ', '55595171  135141 ']
    - hosts: [compute1]
      command: overlay.datapath
      rounds: [2]
      stdout: !file outputs/gateways/reflection-off-a-web-server-compute1-datapath-2.txt
    - hosts: [compute1]
      command: underlay.ip_link
      rounds: [2]
      replace:
        - ['53650746   93477 ', '52951128   92579 ']
        - ['17477472   15709 ', '17273135   15896 ']
        - ['1536796   21437 ', '1518677   21185 ']
        - ['21327902   61520 ', '21041364   60837 ']
        - ['93239524  132243 ', '92495006  131345 ']
        - ['41274835  110720 ', '40775469  109940 ']
        - ['1562568   21783 ', '1550012   21619 ']
        - ['15744418   13915 ', '15504344   13745 ']
        - ['36694996   52939 ', '36222581   52324 ']
        - ['56591019  137438 ', '56052653  136658 ']
    - {hosts: [gw1], command: overlay.flow_sample, stdout: !file outputs/gateways/reflection-off-a-web-server-gw1.txt}
    - {hosts: [gw1], command: overlay.datapath, rounds: [1], stdout: !file outputs/gateways/reflection-off-a-web-server-gw1-datapath-1.txt}
    - hosts: [gw1]
      command: underlay.ip_link
      rounds: [1]
      replace:
        - ['9735381   50109 ', '9726336   50215 ']
        - ['29607848   48509 ', '30008842   49088 ']
        - ['22341846   44186 ', '22468911   44399 ']
        - ['46926137   91332 ', '46922392   91438 ']
        - ['38179913   70405 ', '38566605   70987 ']
        - ['1847770   25697 ', '1849040   25799 ']
        - ['21544782   43291 ', '21677184   43501 ']
        - ['52665398  100883 ', '53081190  101465 ']
    - {hosts: [gw1], command: overlay.datapath, rounds: [2], stdout: !file outputs/gateways/reflection-off-a-web-server-gw1-datapath-2.txt}
    - hosts: [gw1]
      command: underlay.ip_link
      rounds: [2]
      replace:
        - ['9783361   50784 ', '9791760   50521 ']
        - ['30844739   50399 ', '30065760   49292 ']
        - ['22767554   44969 ', '22497511   44518 ']
        - ['47260144   92556 ', '47255393   92293 ']
        - ['39436984   72546 ', '38663689   71375 ']
        - ['1881987   26173 ', '1877868   25960 ']
        - ['21978764   44070 ', '21708491   43617 ']
        - ['54373921  103660 ', '53542076  102489 ']
    - {hosts: [gw2], command: overlay.flow_sample, stdout: !file outputs/gateways/reflection-off-a-web-server-gw2.txt}
    - {hosts: [gw2], command: overlay.datapath, rounds: [1], stdout: !file outputs/gateways/reflection-off-a-web-server-gw2-datapath-1.txt}
    - hosts: [gw2]
      command: underlay.ip_link
      rounds: [1]
      replace:
        - ['36774738   72786 ', '37061816   73114 ']
        - ['20921890   41137 ', '20907691   41068 ']
        - ['75429650  114155 ', '75733128  114483 ']
        - ['21485321   42176 ', '21462901   42058 ']
        - ['36290478   67097 ', '36585001   67428 ']
        - ['34480949   72568 ', '34452629   72450 ']
    - {hosts: [gw2], command: overlay.datapath, rounds: [2], stdout: !file outputs/gateways/reflection-off-a-web-server-gw2-datapath-2.txt}
    - hosts: [gw2]
      command: underlay.ip_link
      rounds: [2]
      replace:
        - ['37725868   74636 ', '37152744   73973 ']
        - ['20922831   41153 ', '20950593   41287 ']
        - ['76733517  116575 ', '76127243  115912 ']
        - ['21485321   42176 ', '21529249   42406 ']
        - ['37240630   68842 ', '36661150   68209 ']
        - ['34801656   73236 ', '34857084   73466 ']
  truth: {outcome: healthy, causes: [], broken: [], functions: {outside: seen_working, connections: seen_working}}

remaining-gateway-announces-nothing:
  about: both gateways are declared by a pattern; gw1 is off, and gw2 has its session but announces no network
  why: 'not green: no gateway provides ingress'
  guards_against: maintenance suppresses harm done to others
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: gw1, set: powered, to: false}
      - {host: gw2, set: speakers.0.networks, to: []}
  edits:
    - {maintenance: [gw*]}
  truth: {outcome: faults, functions: {outside: broken}}

replaced-gateway-is-in-no-zone:
  about: gw2 was installed again, and nobody put it into the tunnel zone
  why: one cause, with a command that has the zone, the host and its address
  guards_against: the fix is that of an effect, or leaves out a value that the record has
  base: {hosts: 14, decoys: false, confirms: false, changes: [{host: gw2, leave_zones: true}]}
  truth:
    outcome: faults
    causes: ['*@gw2']
    most_causes: 1
    says: [fe53faf0-1bde-4c3c-878e-8d8fab5a596c, 39428226-ad6c-4ecf-b1f4-d1472dd72a7d, 172.16.2.13]

reverse-path-filter-and-only-servers:
  about: the upstream router prefers gw1, and its strict reverse-path filter drops what gw2 sends; the VMs only serve the outside
  why: 'gw2''s uplink: four clients never complete through it, four always do through gw1'
  guards_against: a gateway keeps its BGP session and loses traffic
  base: ha2-healthy-one-way
  edits:
    - {hosts: [compute1], command: overlay.flow_sample, stdout: !file outputs/gateways/reverse-path-filter-and-only-servers-compute1.txt}
    - hosts: [compute1]
      command: overlay.datapath
      rounds: [1]
      stdout: !file outputs/gateways/reverse-path-filter-and-only-servers-compute1-datapath-1.txt
    - hosts: [compute1]
      command: underlay.ip_link
      rounds: [1]
      replace:
        - ['52295346   91385 ', '52851535   92033 ']
        - ['17044546   15360 ', '17194678   15410 ']
        - ['1499974   20925 ', '1515492   21141 ']
        - ['20823746   60166 ', '21005296   60634 ']
        - ['91527823  129662 ', '92116412  130310 ']
        - ['40309128  108399 ', '40652558  109175 ']
        - ['1526292   21278 ', '1534457   21393 ']
        - ['15303012   13565 ', '15487756   13712 ']
        - ['35795856   51748 ', '36173941   52149 ']
        - ['55212309  134562 ', '55594539  135338 ']
    - hosts: [compute1]
      command: overlay.datapath
      rounds: [2]
      stdout: !file outputs/gateways/reverse-path-filter-and-only-servers-compute1-datapath-2.txt
    - hosts: [compute1]
      command: underlay.ip_link
      rounds: [2]
      replace:
        - ['53650746   93477 ', '52921037   92588 ']
        - ['17477472   15709 ', '17259948   15623 ']
        - ['1536796   21437 ', '1515492   21141 ']
        - ['21327902   61520 ', '21075446   60914 ']
        - ['93239524  132243 ', '92465365  131354 ']
        - ['41274835  110720 ', '40789420  109678 ']
        - ['1562568   21783 ', '1549913   21606 ']
        - ['15744418   13915 ', '15487756   13712 ']
        - ['36694996   52939 ', '36214817   52413 ']
        - ['56591019  137438 ', '56053504  136396 ']
    - {hosts: [gw1], command: overlay.flow_sample, stdout: !file outputs/gateways/reverse-path-filter-and-only-servers-gw1.txt}
    - hosts: [gw1]
      command: overlay.datapath
      rounds: [1]
      stdout: !file outputs/gateways/reverse-path-filter-and-only-servers-gw1-datapath-1.txt
    - hosts: [gw1]
      command: underlay.ip_link
      rounds: [1]
      replace:
        - ['9735381   50109 ', '9709542   50223 ']
        - ['29607848   48509 ', '30018573   49017 ']
        - ['22341846   44186 ', '22470726   44424 ']
        - ['46926137   91332 ', '46905998   91446 ']
        - ['38179913   70405 ', '38573943   70918 ']
        - ['1847770   25697 ', '1821044   25776 ']
        - ['21544782   43291 ', '21686636   43520 ']
        - ['52665398  100883 ', '53085078  101396 ']
    - hosts: [gw1]
      command: overlay.datapath
      rounds: [2]
      stdout: !file outputs/gateways/reverse-path-filter-and-only-servers-gw1-datapath-2.txt
    - hosts: [gw1]
      command: underlay.ip_link
      rounds: [2]
      replace:
        - ['9783361   50784 ', '9822591   50507 ']
        - ['30844739   50399 ', '30047896   49423 ']
        - ['22767554   44969 ', '22494179   44471 ']
        - ['47260144   92556 ', '47285524   92279 ']
        - ['39436984   72546 ', '38650218   71501 ']
        - ['1881987   26173 ', '1929265   26003 ']
        - ['21978764   44070 ', '21691139   43582 ']
        - ['54373921  103660 ', '53534905  102615 ']
    - hosts: [gw2]
      command: overlay.flow_sample
      stdout: |
        2 of 3 flows
        in 8 any tcp tos 192 ttl 1 fa:16:3e:b8:77:7f 198.51.100.6 55004 > 52:54:00:00:02:02 198.51.100.5 179 out 7 fa:16:3e:b8:77:7f 198.51.100.6 55004 > 52:54:00:00:02:02 198.51.100.5 179
        in 7 any tcp tos 192 ttl 1 52:54:00:00:02:02 198.51.100.5 179 > fa:16:3e:b8:77:7f 198.51.100.6 55004 out 8 52:54:00:00:02:02 198.51.100.5 179 > fa:16:3e:b8:77:7f 198.51.100.6 55004
    - hosts: [gw2]
      command: overlay.datapath
      rounds: [1]
      stdout: !file outputs/gateways/reverse-path-filter-and-only-servers-gw2-datapath-1.txt
    - hosts: [gw2]
      command: underlay.ip_link
      rounds: [1]
      replace:
        - ['36774738   72786 ', '37083234   73312 ']
        - ['20921890   41137 ', '20921893   41137 ']
        - ['75429650  114155 ', '75764446  114681 ']
        - ['36290478   67097 ', '36605514   67622 ']
    - hosts: [gw2]
      command: overlay.datapath
      rounds: [2]
      stdout: !file outputs/gateways/reverse-path-filter-and-only-servers-gw2-datapath-2.txt
    - hosts: [gw2]
      command: underlay.ip_link
      rounds: [2]
      replace:
        - ['37725868   74636 ', '37110779   73584 ']
        - ['20922831   41153 ', '20922766   41152 ']
        - ['76733517  116575 ', '76065828  115523 ']
        - ['37240630   68842 ', '36620959   67830 ']
  truth: {outcome: faults, causes: [bgp.uplink.delivery@gw2], most_causes: 1, functions: {outside: broken}}

scan-from-a-vm:
  about: web1 sends one SYN to each of 24 silent addresses, through both gateways; the sample has no handshake counts
  why: healthy
  base: ha-healthy
  edits:
    - {hosts: [compute1], command: overlay.flow_sample, readings: [0], stdout: !file outputs/gateways/scan-from-a-vm-compute1.txt}
    - hosts: [compute1]
      command: overlay.datapath
      replace:
        - ["Flows  66\n", "Flows  90\n"]
        - [66 of 66 flows, 90 of 90 flows]
        - ["Flows  63\n", "Flows  87\n"]
        - [63 of 63 flows, 87 of 87 flows]
        - [192.0.2.21 to 15 269, 192.0.2.21 to 27 269]
        - [192.0.2.22 to 43 541, 192.0.2.22 to 55 541]
        - [192.0.2.21 to 15 125, 192.0.2.21 to 27 125]
        - [192.0.2.22 to 41 289, 192.0.2.22 to 53 289]
  truth: {outcome: healthy, causes: [], broken: [], functions: {outside: seen_working, connections: seen_working}}

scan-from-the-outside:
  about: scanners try closed ports and leave handshakes half open, all answered through gw2; stray SYN-ACKs arrive too
  why: healthy
  base: ha-healthy
  edits:
    - {hosts: [compute1], command: overlay.flow_sample, readings: [0], stdout: !file outputs/gateways/scan-from-the-outside-compute1.txt}
    - hosts: [compute1]
      command: overlay.datapath
      replace:
        - ["Flows  66\n", "Flows  72\n"]
        - [66 of 66 flows, 72 of 72 flows]
        - ["Flows  63\n", "Flows  69\n"]
        - [63 of 63 flows, 69 of 69 flows]
        - [192.0.2.22 to 43 541, 192.0.2.22 to 49 541]
        - [192.0.2.22 to 41 289, 192.0.2.22 to 47 289]
    - {hosts: [gw1], command: overlay.flow_sample, readings: [0], stdout: !file outputs/gateways/scan-from-the-outside-gw1.txt}
    - hosts: [gw1]
      command: overlay.datapath
      replace:
        - ["Flows  59\n", "Flows  68\n"]
        - [59 of 59 flows, 68 of 68 flows]
        - ["Flows  52\n", "Flows  61\n"]
        - [52 of 52 flows, 61 of 61 flows]
        - [192.0.2.11 to 37 398, 192.0.2.11 to 40 398]
        - [192.0.2.11 to 31 207, 192.0.2.11 to 34 207]
    - {hosts: [gw2], command: overlay.flow_sample, readings: [0], stdout: !file outputs/gateways/scan-from-the-outside-gw2.txt}
    - hosts: [gw2]
      command: overlay.datapath
      replace:
        - ["Flows  39\n", "Flows  48\n"]
        - [39 of 39 flows, 48 of 48 flows]
        - [192.0.2.11 to 25 301, 192.0.2.11 to 28 301]
        - [192.0.2.11 to 27 193, 192.0.2.11 to 30 193]
  truth: {outcome: healthy, causes: [], broken: [], functions: {outside: seen_working, connections: seen_working}}

swamped-guest-on-the-only-gateway:
  about: 'db1, on the only gateway, does not keep up: its tap discards over a third of what is sent to it. compute1 has a correct clock without a time source'
  why: no cause and no broken function; warnings are right
  guards_against: a threat or an oddity is graded as harm
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - {hosts: [gw1], command: underlay.ip_link, rounds: [1], link_counters: {tap13b4ab58-fa: {tx_packets: 912000, tx_dropped: 88100}}}
    - {hosts: [gw1], command: underlay.ip_link, rounds: [2], link_counters: {tap13b4ab58-fa: {tx_packets: 923000, tx_dropped: 95100}}}
    - hosts: [gw1]
      command: overlay.datapath
      rounds: [1]
      regex: [['(tap13b4ab58-fa.*txPackets=)\d+(.*txDropped=)0', '\g<1>913000\g<2>88200']]
    - hosts: [gw1]
      command: overlay.datapath
      rounds: [2]
      regex: [['(tap13b4ab58-fa.*txPackets=)\d+(.*txDropped=)0', '\g<1>923500\g<2>95150']]
    - {hosts: [compute1], command: underlay.time_daemon, stdout: !file outputs/clocks/timesyncd-reaches-no-server-underlay.time_daemon.txt}
    - {hosts: [compute1], command: underlay.sockets, remove_lines: chronyd}
    - nova:
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        61b8b002-7575-4198-9b2e-0d2f54ddb95e: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        31e60610-ec21-47c3-beee-4f9235a3e438: {status: ACTIVE, host: gw1, unchanged_s: 1800}
        9ea5663c-c713-45a6-a161-b3df9c79b19b: {status: ACTIVE, host: gw1, unchanged_s: 1800}
        319e855b-29ea-4668-b76d-4165bf58ff3b: {status: ACTIVE, host: gw1, unchanged_s: 1800}
  truth: {outcome: healthy, causes: [], broken: []}

tunnel-between-gateways-loses-replies:
  about: the network drops tunnel packets from gw2 to gw1, so db1 loses the replies that return through gw2
  why: the tunnel from gw2 to gw1; only db1 is affected
  guards_against: a gateway keeps its BGP session and loses traffic
  base: ha2-healthy-one-way
  edits:
    - {hosts: [compute1], command: overlay.flow_sample, stdout: !file outputs/gateways/tunnel-between-gateways-loses-replies-compute1.txt}
    - hosts: [compute1]
      command: overlay.datapath
      rounds: [1]
      stdout: !file outputs/gateways/tunnel-between-gateways-loses-replies-compute1-datapath-1.txt
    - hosts: [compute1]
      command: underlay.ip_link
      rounds: [1]
      replace:
        - ['52295346   91385 ', '52828406   92118 ']
        - ['17044546   15360 ', '17203984   15464 ']
        - ['1499974   20925 ', '1511902   21091 ']
        - ['20823746   60166 ', '21029708   60675 ']
        - ['91527823  129662 ', '92097533  130395 ']
        - ['40309128  108399 ', '40678450  109196 ']
        - ['1526292   21278 ', '1537498   21434 ']
        - ['15303012   13565 ', '15469060   13675 ']
        - ['35795856   51748 ', '36161876   52203 ']
        - ['55212309  134562 ', '55621481  135359 ']
    - hosts: [compute1]
      command: overlay.datapath
      rounds: [2]
      stdout: !file outputs/gateways/tunnel-between-gateways-loses-replies-compute1-datapath-2.txt
    - hosts: [compute1]
      command: underlay.ip_link
      rounds: [2]
      replace:
        - ['53650746   93477 ', '52951819   92474 ']
        - ['17477472   15709 ', '17247562   15551 ']
        - ['1536796   21437 ', '1520269   21207 ']
        - ['21327902   61520 ', '21042956   60859 ']
        - ['93239524  132243 ', '92490447  131240 ']
        - ['41274835  110720 ', '40754961  109650 ']
        - ['1562568   21783 ', '1545865   21550 ']
        - ['15744418   13915 ', '15512638   13762 ']
        - ['36694996   52939 ', '36230875   52341 ']
        - ['56591019  137438 ', '56017645  136368 ']
    - {hosts: [gw1], command: overlay.flow_sample, stdout: !file outputs/gateways/tunnel-between-gateways-loses-replies-gw1.txt}
    - hosts: [gw1]
      command: overlay.datapath
      rounds: [1]
      stdout: !file outputs/gateways/tunnel-between-gateways-loses-replies-gw1-datapath-1.txt
    - hosts: [gw1]
      command: underlay.ip_link
      rounds: [1]
      replace:
        - ['9735381   50109 ', '9735932   50237 ']
        - ['29607848   48509 ', '29986370   49060 ']
        - ['22341846   44186 ', '22463043   44319 ']
        - ['46926137   91332 ', '46933088   91460 ']
        - ['38179913   70405 ', '38572048   70993 ']
        - ['1847770   25697 ', '1845408   25749 ']
        - ['21544782   43291 ', '21657099   43461 ']
        - ['52665398  100883 ', '53086933  101471 ']
    - hosts: [gw1]
      command: overlay.datapath
      rounds: [2]
      stdout: !file outputs/gateways/tunnel-between-gateways-loses-replies-gw1-datapath-2.txt
    - hosts: [gw1]
      command: underlay.ip_link
      rounds: [2]
      replace:
        - ['9783361   50784 ', '9774144   50481 ']
        - ['30844739   50399 ', '30107014   49344 ']
        - ['22767554   44969 ', '22508282   44666 ']
        - ['47260144   92556 ', '47235777   92253 ']
        - ['39436984   72546 ', '38653697   71364 ']
        - ['1881987   26173 ', '1884536   26052 ']
        - ['21978764   44070 ', '21745364   43691 ']
        - ['54373921  103660 ', '53531534  102478 ']
    - {hosts: [gw2], command: overlay.flow_sample, stdout: !file outputs/gateways/tunnel-between-gateways-loses-replies-gw2.txt}
    - hosts: [gw2]
      command: overlay.datapath
      rounds: [1]
      stdout: !file outputs/gateways/tunnel-between-gateways-loses-replies-gw2-datapath-1.txt
    - hosts: [gw2]
      command: underlay.ip_link
      rounds: [1]
      replace:
        - ['36774738   72786 ', '37072830   73261 ']
        - ['20921890   41137 ', '20899313   41029 ']
        - ['75429650  114155 ', '75751492  114630 ']
        - ['21485321   42176 ', '21461627   42062 ']
        - ['36290478   67097 ', '36595946   67575 ']
        - ['34480949   72568 ', '34451555   72454 ']
    - hosts: [gw2]
      command: overlay.datapath
      rounds: [2]
      stdout: !file outputs/gateways/tunnel-between-gateways-loses-replies-gw2-datapath-2.txt
    - hosts: [gw2]
      command: underlay.ip_link
      rounds: [2]
      replace:
        - ['37725868   74636 ', '37131163   73685 ']
        - ['20922831   41153 ', '20967007   41363 ']
        - ['76733517  116575 ', '76091262  115624 ']
        - ['21485321   42176 ', '21531746   42400 ']
        - ['37240630   68842 ', '36639706   67922 ']
        - ['34801656   73236 ', '34859281   73460 ']
  truth:
    outcome: faults
    causes: [[overlay.tunnel.delivery@gw2, overlay.tunnel.delivery@gw1]]
    most_causes: 1
    affected_ports: [9941e421]
    functions: {outside: broken}
    says: [gw1, gw2]

tunnel-from-a-gateway-one-way:
  about: the network drops tunnel packets from gw1 to compute02, and passes those in the other direction
  why: the tunnel from gw1, which costs external connectivity; no uplink is at fault
  guards_against: a gateway keeps its BGP session and loses traffic
  base: {hosts: 14, decoys: false, confirms: false, changes: [{host: gw1, traffic: {}}, {host: gw1, drop_tunnels: $compute02}]}
  truth: {outcome: faults, causes: [overlay.tunnel.delivery@gw1], most_causes: 1, functions: {outside: broken}, says: [compute02]}

udp-senders:
  about: web1 and app1 send logs and metrics through gw1 to five collectors that never reply; the sample has no handshake counts
  why: healthy
  base: ha-healthy
  edits:
    - {hosts: [compute1], command: overlay.flow_sample, readings: [0], stdout: !file outputs/gateways/udp-senders-compute1.txt}
    - hosts: [compute1]
      command: overlay.datapath
      replace:
        - ["Flows  66\n", "Flows  76\n"]
        - [66 of 66 flows, 76 of 76 flows]
        - ["Flows  63\n", "Flows  73\n"]
        - [63 of 63 flows, 73 of 73 flows]
        - [192.0.2.21 to 15 269, 192.0.2.21 to 25 269]
        - [192.0.2.21 to 15 125, 192.0.2.21 to 25 125]
  truth: {outcome: healthy, causes: [], broken: [], functions: {outside: seen_working, connections: seen_working}}

uplink-host-does-not-forward:
  about: the uplink is a veth pair, and gw1 routes the floating network to it; since a reboot ip_forward is 0, so every floating address is dead
  guards_against: external connectivity of a cloud without BGP is checked by nobody
  base: lab
  edits:
    - hosts: [gw1, gw2]
      command: [bgp.namespaces, bgp.links, bgp.addresses, bgp.neighbours, bgp.summary, bgp.config, bgp.sessions, bgp.routes, bgp.log]
      stdout: ''
    - {hosts: [gw1, gw2], command: agent.processes, remove_lines: bgpd|zebra}
    - {hosts: [gw1], command: underlay.ip_link, append: !file outputs/gateways/uplink-host-does-not-forward-ip_link.txt}
    - hosts: [gw1]
      command: underlay.ip_addr
      append: |
        30: veth0@veth1: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue master uplinkbridge state UP qlen 1000
            link/ether 5a:10:00:00:00:1e brd ff:ff:ff:ff:ff:ff
        31: veth1@veth0: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue master br-overlay state UP qlen 1000
            link/ether 5a:10:00:00:00:1f brd ff:ff:ff:ff:ff:ff
        32: uplinkbridge: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue state UP qlen 1000
            link/ether 5a:10:00:00:00:20 brd ff:ff:ff:ff:ff:ff
            inet 172.19.0.1/30 scope global uplinkbridge
               valid_lft forever preferred_lft forever
    - {hosts: [gw1], command: overlay.datapath, replace: [['''eth2''', '''veth1''']]}
    - hosts: [gw1]
      command: underlay.ip_route
      regex:
        - - ^### rules$
          - "172.19.0.0/30 dev uplinkbridge proto kernel scope link src 172.19.0.1 \n198.51.100.0/24 via 172.19.0.2 dev uplinkbridge \n### rules"
    - hosts: [api1]
      command: topology.nsdb
      nodes:
        - {kind: Router, set: {as_number: -1}}
        - {kind: BgpPeer, remove: true}
        - {kind: BgpNetwork, remove: true}
        - {kind: BgpStatus, remove: true}
        - {kind: LearnedRoute, remove: true}
        - kind: Route
          add:
            at: [3a7c1e52-8b4d-4f60-9a21-5c6d7e8f9a0b]
            dst_subnet: 0.0.0.0/0
            next_hop: PORT
            next_hop_port_id: b1f04378-f985-57e9-8084-c8089e46fa42
            next_hop_gateway: 172.19.0.1
        - kind: Port
          id: b1f04378
          set:
            route_ids: [3a7c1e52-8b4d-4f60-9a21-5c6d7e8f9a0b]
            interface_name: veth1
            port_address: 172.19.0.2
            port_subnet: [172.19.0.2/30]
        - {kind: Port, id: 59b26e76, remove: true}
        - {kind: PortActive, id: 59b26e76, remove: true}
  truth: {outcome: faults, causes: ['*@gw1'], says: [forward]}

uplink-through-the-host:
  about: the uplink is a veth pair, and gw1 routes the floating network
  base: lab
  edits:
    - hosts: [gw1, gw2]
      command: [bgp.namespaces, bgp.links, bgp.addresses, bgp.neighbours, bgp.summary, bgp.config, bgp.sessions, bgp.routes, bgp.log]
      stdout: ''
    - {hosts: [gw1, gw2], command: agent.processes, remove_lines: bgpd|zebra}
    - {hosts: [gw1], command: underlay.ip_link, append: !file outputs/gateways/uplink-host-does-not-forward-ip_link.txt}
    - hosts: [gw1]
      command: underlay.ip_addr
      append: |
        30: veth0@veth1: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue master uplinkbridge state UP qlen 1000
            link/ether 5a:10:00:00:00:1e brd ff:ff:ff:ff:ff:ff
        31: veth1@veth0: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue master br-overlay state UP qlen 1000
            link/ether 5a:10:00:00:00:1f brd ff:ff:ff:ff:ff:ff
        32: uplinkbridge: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue state UP qlen 1000
            link/ether 5a:10:00:00:00:20 brd ff:ff:ff:ff:ff:ff
            inet 172.19.0.1/30 scope global uplinkbridge
               valid_lft forever preferred_lft forever
    - {hosts: [gw1], command: overlay.datapath, replace: [['''eth2''', '''veth1''']]}
    - hosts: [gw1]
      command: underlay.ip_route
      regex:
        - - ^### rules$
          - "172.19.0.0/30 dev uplinkbridge proto kernel scope link src 172.19.0.1 \n198.51.100.0/24 via 172.19.0.2 dev uplinkbridge \n### rules"
    - {hosts: [gw1], command: underlay.resources, replace: [['ip_forward:0', 'ip_forward:1']]}
    - hosts: [api1]
      command: topology.nsdb
      nodes:
        - {kind: Router, set: {as_number: -1}}
        - {kind: BgpPeer, remove: true}
        - {kind: BgpNetwork, remove: true}
        - {kind: BgpStatus, remove: true}
        - {kind: LearnedRoute, remove: true}
        - kind: Route
          add:
            at: [3a7c1e52-8b4d-4f60-9a21-5c6d7e8f9a0b]
            dst_subnet: 0.0.0.0/0
            next_hop: PORT
            next_hop_port_id: b1f04378-f985-57e9-8084-c8089e46fa42
            next_hop_gateway: 172.19.0.1
        - kind: Port
          id: b1f04378
          set:
            route_ids: [3a7c1e52-8b4d-4f60-9a21-5c6d7e8f9a0b]
            interface_name: veth1
            port_address: 172.19.0.2
            port_subnet: [172.19.0.2/30]
        - {kind: Port, id: 59b26e76, remove: true}
        - {kind: PortActive, id: 59b26e76, remove: true}
  truth: {outcome: healthy, causes: []}

wrong-as-on-a-gateway-with-another-card:
  about: gw1 expects the wrong AS number of its peer; it alone has cards of another model
  why: the AS number is the cause, with both values; gw2 keeps external connectivity
  guards_against: a difference from a peer replaces a reason that the record states
  base: {hosts: 14, decoys: false, confirms: false, changes: [{host: gw1, set: speakers.0.peers.0.remote_as, to: 64521}]}
  edits:
    - {hosts: [gw1], command: underlay.link_settings, replace: [[ixgbe, i40e]]}
  truth:
    outcome: faults
    causes: ['*@gw1']
    most_causes: 1
    broken: []
    affected_ports: 0
    says: ['64521', '64512']
    never_says: [like the working ones]
  known_wrong: the cause lacks the AS number that is expected; the peer's own is not in the gateway's log
