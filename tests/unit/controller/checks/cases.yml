---
# The cases of single checks. Each one edits the output of a small healthy fleet, and says what one check must find.
# tests/support/checks/check_cases.py describes the keys, and testbed/simulator/output_edits.py those of an edit.
#
# The fleet (testbed/simulator/healthy.py) has the compute hosts c1 to c3, the gateways g1 and g2, the ZooKeeper servers z1 to z3,
# the Cassandra nodes k1 and k2, and the API server a1. In this order, they have the addresses 10.0.0.11 to 10.0.0.21.
# The tunnel addresses of the first five are 172.16.0.11 to 172.16.0.15.

- check: meta.host.answered
  host_states: {c1: not_reached}
  expect: {status: fail, host: c1, says: timed out}
- check: meta.host.answered
  host_states: {c1: partial}
  expect: {status: warn, host: c1, may_show_unknown: true, says: some of the output of c1 is missing}
- check: meta.host.answered
  host_states: {c1: null}
  expect: {status: unknown, host: c1}

- check: meta.evidence.age
  edits:
    - {hosts: [c1], command: underlay.clock, stdout: "1795318147 +0900 JST\n", started: "2026-11-22T03:29:07Z"}
  expect: {status: warn, host: c1, says: c1 was queried 900 s after}
- check: meta.evidence.age
  edits:
    - {hosts: [c1], command: underlay.clock, stdout: "1795316247 +0900 JST\n", started: "2026-11-22T02:57:27Z"}
  expect: {status: warn, host: c1, says: c1 was queried 1000 s before}
- check: meta.evidence.age
  about: its clock is wrong
  clocks: {c1: {skew_s: 7200.0, skew_error_s: 0.002}}
  edits:
    - {hosts: [c1], command: underlay.clock, stdout: "1795324447 +0900 JST\n", started: "2026-11-22T05:14:07Z"}
  expect: {status: pass, host: c1}
- check: meta.evidence.age
  about: its clock was set during collection
  edits:
    - {hosts: [c1], command: underlay.clock, replace: [[1795317247 +0900, 1795313647 +0900]]}
  expect: {status: pass, host: c1}
- check: meta.evidence.age
  clocks: {c1: {}}
  expect: {status: unknown, host: c1}

- check: meta.inventory.agent
  edits:
    - {hosts: [g1], command: agent.packages, stdout: ""}
    - {hosts: [g1], command: agent.processes, stdout: ""}
    - {hosts: [g1], command: agent.files, stdout: "1795317247 2026-11-22 03:14:07 +0000\n"}
  expect: {status: unknown, host: g1, says: g1 has no MidoNet agent}
- check: meta.inventory.agent
  edits:
    - {hosts: [c1], command: agent.packages, stdout: ""}
    - {hosts: [c1], command: agent.processes, stdout: ""}
    - {hosts: [c1], command: agent.files, stdout: "1795317247 2026-11-22 03:14:07 +0000\n"}
  expect: {status: fail, host: c1, says: its VMs have MidoNet ports}
- check: meta.inventory.agent
  about: its files are there
  edits:
    - {hosts: [c1], command: agent.packages, stdout: ""}
  expect: {status: pass, host: c1}
- check: meta.inventory.agent
  about: it did not tell
  edits:
    - {hosts: [c1], command: agent.processes, failure: timeout}
  expect: {status: pass, host: c1}
- check: meta.inventory.agent
  edits:
    - {hosts: [g1, g2], command: agent.packages, stdout: ""}
    - {hosts: [g1, g2], command: agent.processes, stdout: ""}
    - {hosts: [g1, g2], command: agent.files, stdout: "1795317247 2026-11-22 03:14:07 +0000\n"}
  expect: {status: info, host: g1}

- check: meta.inventory.matches
  edits:
    - hosts: [a1]
      command: topology.nsdb
      nodes:
        - {kind: Host, add: {at: [2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1aff], name: c9}}
        - {kind: HostAlive, add: {at: [2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1aff, 2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1aff]}}
  expect: {status: unknown, host: any, says: c9}

- check: underlay.link.carrier
  edits:
    - {hosts: [c1], command: underlay.ip_link, regex: [['eth1: <\S+>(.*)state UP', 'eth1: <NO-CARRIER,BROADCAST,MULTICAST,UP>\1state DOWN']]}
  expect: {status: fail, host: c1, name: eth1, says: tunnel}
- check: underlay.link.carrier
  about: admin down
  edits:
    - {hosts: [c1], command: underlay.ip_link, regex: [['eth1: <\S+>(.*)state UP', 'eth1: <BROADCAST,MULTICAST>\1state DOWN']]}
  expect: {status: skipped, host: c1, name: eth1}
- check: underlay.link.carrier
  edits:
    - {hosts: [c1], command: underlay.ip_link, regex: [['eth1: <\S+>(.*)state UP(.*\n.*\n)', 'eth1: <NO-CARRIER,BROADCAST,MULTICAST,UP>\1state DOWN\2    bridge forward_delay 1500\n']]}
  expect: {status: fail, host: c1, name: eth1, says: a bridge without any port, fix_says: merely overlaps}
- check: underlay.link.carrier
  edits:
    - {hosts: [c1], command: underlay.ip_link, failure: timeout}
  expect: {status: unknown, host: c1, says: timed out}

- check: underlay.link.admin_up
  edits:
    - {hosts: [c1], command: underlay.ip_link, regex: [['eth0: <\S+>(.*)state UP', 'eth0: <BROADCAST,MULTICAST>\1state DOWN']]}
  expect: {status: fail, host: c1, name: eth0}
- check: underlay.link.admin_up
  edits:
    - {hosts: [c1], command: underlay.ip_link, failure: timeout}
  expect: {status: unknown, host: c1}

- check: underlay.link.oper_up
  edits:
    - {hosts: [g1], command: underlay.ip_link, regex: [['eth2: <\S+>(.*)state UP', 'eth2: <NO-CARRIER,BROADCAST,MULTICAST,UP>\1state DOWN']]}
  expect: {status: fail, host: g1, name: eth2, says: uplink}
- check: underlay.link.oper_up
  edits:
    - {hosts: [g1], command: underlay.ip_link, failure: timeout}
  expect: {status: unknown, host: g1}

- check: underlay.link.errors
  edits:
    - {hosts: [c1], command: underlay.ip_link, rounds: [2], regex: [[" 18000 +0 ", " 18000 900 "]]}
  expect: {status: fail, host: c1}
- check: underlay.link.errors
  edits:
    - {hosts: [c1], command: underlay.ip_link, rounds: [2], regex: [[" 18000 +0 ", " 18000 3 "]]}
  expect: {status: warn, host: c1}
- check: underlay.link.errors
  about: a thin sample
  edits:
    - {hosts: [c1], command: underlay.ip_link, rounds: [1], regex: [[" 9000 ", " 17990 "]]}
    - {hosts: [c1], command: underlay.ip_link, rounds: [2], regex: [[" 18000 +0 ", " 18000 9 "]]}
  expect: {status: warn, host: c1}
- check: underlay.link.errors
  about: history only
  edits:
    - {hosts: [c1], command: underlay.ip_link, rounds: [2], regex: [[" 18000 +0 ", " 18000 900 "]]}
    - {hosts: [c1], command: underlay.ip_link, rounds: [1], regex: [[" 9000 +0 ", " 9000 900 "]]}
  expect: {status: pass, host: c1}
- check: underlay.link.errors
  edits:
    - {hosts: [c1], command: underlay.ip_link, rounds: [2], stdout: ""}
  expect: {status: skipped, host: c1, says: second sample}
- check: underlay.link.errors
  edits:
    - {hosts: [c1], command: underlay.ip_link, failure: timeout}
  expect: {status: unknown, host: c1}

- check: underlay.mtu.headroom
  edits:
    - {hosts: [c1], command: underlay.ip_link, replace: [["LOWER_UP> mtu 1500", "LOWER_UP> mtu 1400"]]}
  expect: {status: fail, host: c1, says: "1400"}
- check: underlay.mtu.headroom
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, failure: timeout}
  expect: {status: unknown, host: c1, says: API}

- check: underlay.mtu.consistent
  edits:
    - {hosts: [c1], command: underlay.ip_link, replace: [["LOWER_UP> mtu 1500", "LOWER_UP> mtu 1400"]]}
  expect: {status: fail, host: c1, says: "1500"}
- check: underlay.mtu.consistent
  edits:
    - {hosts: [c1], command: underlay.ip_link, replace: [["LOWER_UP> mtu 1500", "LOWER_UP> mtu 9000"]]}
  expect: {status: warn, host: c1, says: "9000", fix_says: needs the larger MTU}
- check: underlay.mtu.consistent
  edits:
    - {hosts: [c1], command: underlay.ip_link, failure: timeout}
  expect: {status: unknown, host: c1}

- check: underlay.mtu.uplink
  edits:
    - {hosts: [g1], command: underlay.ip_link, replace: [["eth2: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500", "eth2: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1300"]]}
  expect: {status: fail, host: g1, name: eth2, says: "1300"}
- check: underlay.mtu.uplink
  edits:
    - {hosts: [g1], command: underlay.ip_link, replace: [["eth2: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500", "eth2: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1492"]]}
  expect: {status: fail, host: g1, name: eth2, says: most of the 2}
- check: underlay.mtu.uplink
  about: another takes more
  edits:
    - {hosts: [g1], command: underlay.ip_link, replace: [["eth2: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500", "eth2: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 9000"]]}
  expect: {status: pass, host: g1, name: eth2}
- check: underlay.mtu.uplink
  about: the API does not tell the bindings
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, failure: timeout}
    - {hosts: [g1], command: underlay.ip_link, replace: [["eth2: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500", "eth2: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1300"]]}
  expect: {status: fail, host: g1, name: eth2}
- check: underlay.mtu.uplink
  edits:
    - {hosts: [g1], command: underlay.ip_link, failure: timeout}
  expect: {status: unknown, host: g1}
- check: underlay.mtu.uplink
  about: nobody tells the uplink
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, failure: timeout}
    - {hosts: [g1], command: overlay.datapath, failure: timeout}
  expect: {status: unknown, host: g1, says: only part of the topology}

- check: underlay.link.lro_off
  edits:
    - {hosts: [g1], command: underlay.link_settings, regex: [["(?s)(Features for eth2:.*?large-receive-offload): off", '\1: on']]}
  expect: {status: warn, host: g1, name: eth2, says: eth2}
- check: underlay.link.lro_off
  about: of another link
  edits:
    - {hosts: [g1], command: underlay.link_settings, regex: [["(?s)(Features for eth1:.*?large-receive-offload): off", '\1: on']]}
  expect: {status: pass, host: g1, name: eth2}
- check: underlay.link.lro_off
  edits:
    - {hosts: [g1], command: underlay.link_settings, failure: timeout}
  expect: {status: unknown, host: g1}

- check: underlay.mtu.path
  edits:
    - {hosts: [c1], command: underlay.ping_full_size, replace: [["2 packets transmitted, 2 received, 0% packet loss", "2 packets transmitted, 0 received, 100% packet loss"]]}
  expect: {status: fail, host: c1}
- check: underlay.mtu.path
  about: large packets get lost and one gets through
  edits:
    - {hosts: [c1], command: underlay.ping_full_size, stdout: "### 172.16.0.12\nPING 172.16.0.12 (172.16.0.12) from 172.16.0.11 : 1472(1500) bytes of data.\n\n--- 172.16.0.12 ping statistics ---\n2 packets transmitted, 0 received, 100% packet loss, time 201ms\nrc=1\n### 172.16.0.12 tracepath\n 1?: [LOCALHOST]                      pmtu 1500\n 1:  172.16.0.12                                           0.026ms reached\n     Resume: pmtu 1500 hops 1 back 1 \nrc=0\n"}
  expect: {status: warn, host: c1}
- check: underlay.mtu.path
  about: what gets through is smaller
  edits:
    - {hosts: [c1], command: underlay.ping_full_size, stdout: "### 172.16.0.12\nPING 172.16.0.12 (172.16.0.12) from 172.16.0.11 : 1472(1500) bytes of data.\n\n--- 172.16.0.12 ping statistics ---\n2 packets transmitted, 0 received, 100% packet loss, time 201ms\nrc=1\n### 172.16.0.12 tracepath\n 1?: [LOCALHOST]                      pmtu 1400\n 1:  172.16.0.12                                           0.026ms reached\n     Resume: pmtu 1400 hops 1 back 1 \nrc=0\n"}
  expect: {status: fail, host: c1}
- check: underlay.mtu.path
  edits:
    - {hosts: [c1], command: underlay.ping_full_size, failure: timeout}
  expect: {status: unknown, host: c1}
- check: underlay.mtu.path
  about: nothing passes
  edits:
    - {hosts: [c1], command: underlay.ping, replace: [&all_pings_lost ["20 packets transmitted, 20 received, 0% packet loss", "20 packets transmitted, 0 received, 100% packet loss"]]}
  expect: {status: skipped, host: c1}

- check: underlay.addr.tunnel_ip
  edits:
    - {hosts: [c1], command: underlay.ip_addr, replace: [[inet 172.16.0.11/24, inet 172.16.0.99/24]]}
  expect: {status: fail, host: c1}
- check: underlay.addr.tunnel_ip
  about: its local route was deleted
  edits:
    - {hosts: [c1], command: underlay.ip_route, append: "### local destinations\n127.0.0.0/8\n127.0.0.1\n"}
  expect: {status: fail, host: c1, says: the local route for it is missing, fix_says: ip route add local 172.16.0.11 dev eth1 table local}
- check: underlay.addr.tunnel_ip
  about: a local route for its network covers it
  edits:
    - {hosts: [c1], command: underlay.ip_route, append: "### local destinations\n127.0.0.0/8\n172.16.0.8/30\n"}
  expect: {status: pass, host: c1}
- check: underlay.addr.tunnel_ip
  about: ip cannot list the local table
  edits:
    - {hosts: [c1], command: underlay.ip_route, append: "### local destinations\n"}
  expect: {status: pass, host: c1}
- check: underlay.addr.tunnel_ip
  about: a VRF has its local route in another table
  edits:
    - {hosts: [c1], command: underlay.ip_route, append: "### local destinations\n127.0.0.0/8\n127.0.0.1\n"}
    - {hosts: [c1], command: underlay.ip_link, regex: [['(eth1: <.* qdisc \w+) ', '\1 master fabric ']]}
  expect: {status: pass, host: c1}
- check: underlay.addr.tunnel_ip
  edits:
    - {hosts: [c1], command: underlay.ip_addr, failure: timeout}
  expect: {status: unknown, host: c1}

- check: underlay.addr.unique
  edits:
    - {hosts: [c1], command: underlay.ip_addr, replace: [[inet 172.16.0.11/24, inet 172.16.0.12/24]]}
  expect: {status: fail, host: c1, says: c2}
- check: underlay.addr.unique
  about: hardware address
  edits:
    - {hosts: [c1], command: underlay.ip_link, replace: [["52:54:00:00:03:0b", "52:54:00:00:03:0c"]]}
  expect: {status: fail, host: c1, name: "52:54:00:00:03:0c", says: c2}
- check: underlay.addr.unique
  about: a device outside the fleet
  edits:
    - {hosts: [c1], command: underlay.ip_neigh, replace: [["52:54:00:00:03:0c STALE", "00:1b:21:3c:4d:5e REACHABLE"]]}
  expect: {status: fail, host: c2, name: 172.16.0.12, says: "4d:5e also answers for it; that card was made by Intel"}
- check: underlay.addr.unique
  about: no registered maker
  edits:
    - {hosts: [c1], command: underlay.ip_neigh, replace: [["52:54:00:00:03:0c STALE", "02:00:00:00:00:01 REACHABLE"]]}
  expect: {status: fail, host: c2, name: 172.16.0.12, says: "02:00:00:00:00:01 also answers"}
- check: underlay.addr.unique
  about: a card that was replaced
  edits:
    - {hosts: [c1], command: underlay.ip_neigh, replace: [["52:54:00:00:03:0c STALE", "00:1b:21:3c:4d:5e STALE"]]}
  expect: {status: pass, host: c2, name: 172.16.0.12}
- check: underlay.addr.unique
  about: proxy ARP
  edits:
    - {hosts: [c1], command: underlay.ip_neigh, replace: [["52:54:00:00:03:0c STALE", "00:1b:21:3c:4d:5e REACHABLE\n172.16.0.1 dev eth1 lladdr 00:1b:21:3c:4d:5e STALE"]]}
  expect: {status: pass, host: c2, name: 172.16.0.12}
- check: underlay.addr.unique
  edits:
    - {hosts: [c1], command: underlay.ip_addr, failure: timeout}
  expect: {status: unknown, host: c1}

- check: underlay.route.default
  edits:
    - {hosts: [c1], command: underlay.ip_route, replace: [["default via 10.0.0.1 dev eth0 \n", ""]]}
  expect: {status: warn, host: c1, fix_says: "`ip route add default via 10.0.0.1`"}
- check: underlay.route.default
  edits:
    - {hosts: [c1], command: underlay.ip_route, replace: [["default via 10.0.0.1 dev eth0 \n", "default via 10.0.0.1 dev eth0 \ndefault via 172.16.0.1 dev eth1\n"]]}
  expect: {status: fail, host: c1}
- check: underlay.route.default
  edits:
    - {hosts: [c1], command: underlay.ip_route, failure: timeout}
  expect: {status: unknown, host: c1}

- check: underlay.route.peers
  edits:
    - {hosts: [c1], command: underlay.ip_route, replace: [[172.16.0.0/24 dev eth1, 172.17.0.0/24 dev eth1]]}
  expect: {status: warn, host: c1, says: eth0}
- check: underlay.route.peers
  edits:
    - {hosts: [c1], command: underlay.ip_route, replace: [[172.16.0.0/24 dev eth1 proto kernel scope link src 172.16.0.11, blackhole 172.16.0.0/24]]}
  expect: {status: info, host: c1, says: answers pings}
- check: underlay.route.peers
  edits:
    - {hosts: [c1], command: underlay.ping, failure: timeout}
    - {hosts: [c1], command: underlay.ip_route, replace: [[172.16.0.0/24 dev eth1 proto kernel scope link src 172.16.0.11, blackhole 172.16.0.0/24]]}
  expect: {status: fail, host: c1, says: blackhole}
- check: underlay.route.peers
  about: other addresses may need the route
  edits:
    - {hosts: [c1], command: underlay.ping, failure: timeout}
    - {hosts: [c1], command: underlay.ip_route, replace: [[172.16.0.0/24 dev eth1 proto kernel scope link src 172.16.0.11, blackhole 172.16.0.0/24]]}
  expect: {status: fail, host: c1, fix_says: Correct the route}
- check: underlay.route.peers
  about: a route to one address
  edits:
    - {hosts: [c1], command: underlay.ping, failure: timeout}
    - {hosts: [c1], command: underlay.ip_route, replace: [[172.16.0.0/24 dev eth1, "blackhole 172.16.0.12\n172.16.0.0/24 dev eth1"]]}
  expect: {status: fail, host: c1, name: 172.16.0.12, fix_says: "`ip route del blackhole 172.16.0.12/32`"}
- check: underlay.route.peers
  edits:
    - {hosts: [c1], command: underlay.ip_route, failure: timeout}
  expect: {status: unknown, host: c1}

- check: underlay.neigh.peers
  edits:
    - {hosts: [c1], command: underlay.ip_neigh, replace: [["172.16.0.12 dev eth1 lladdr 52:54:00:00:03:0c STALE", 172.16.0.12 dev eth1  FAILED]]}
  expect: {status: fail, host: c1, name: 172.16.0.12}
- check: underlay.neigh.peers
  edits:
    - {hosts: [c1], command: underlay.ip_neigh, failure: timeout}
  expect: {status: unknown, host: c1}

- check: underlay.ping.peer
  edits:
    - {hosts: [c1], command: overlay.datapath, rounds: [2], failure: timeout}
    - {hosts: [c1], command: underlay.ping, replace: [*all_pings_lost]}
  expect: {status: fail, host: c1}
- check: underlay.ping.peer
  edits:
    - {hosts: [c1], command: underlay.ping, replace: [*all_pings_lost]}
  expect: {status: info, host: c1, says: tunnel packets do arrive}
- check: underlay.ping.peer
  about: the peer drops pings
  edits:
    - {hosts: [c2], command: underlay.firewall, replace: [["-A INPUT -p icmp -j ACCEPT", "-A INPUT -p icmp -j DROP"]]}
    - {hosts: [c1], command: underlay.ping, replace: [*all_pings_lost]}
  expect: {status: skipped, host: c1, name: 172.16.0.12}
- check: underlay.ping.peer
  edits:
    - {hosts: [c1], command: underlay.ping, replace: [["20 packets transmitted, 20 received, 0% packet loss", "20 packets transmitted, 7 received, 65% packet loss"]]}
  expect: {status: warn, host: c1}
- check: underlay.ping.peer
  about: one is lost
  edits:
    - {hosts: [c1], command: underlay.ping, replace: [&one_ping_lost ["20 packets transmitted, 20 received, 0% packet loss", "20 packets transmitted, 19 received, 5% packet loss"]]}
  expect: {status: pass, host: c1}
- check: underlay.ping.peer
  edits:
    - {hosts: [c1], command: underlay.ping, failure: timeout}
  expect: {status: unknown, host: c1}

- check: underlay.ping.quality
  edits:
    - {hosts: [c1], command: underlay.ping, replace: [["20 packets transmitted, 20 received, 0% packet loss", "20 packets transmitted, 16 received, 20% packet loss"]]}
  expect: {status: fail, host: c1, says: 4 of 40}
- check: underlay.ping.quality
  about: a thin sample
  edits:
    - {hosts: [c1], command: underlay.ping, replace: [["20 packets transmitted, 20 received, 0% packet loss", "20 packets transmitted, 17 received, 15% packet loss"]]}
  expect: {status: warn, host: c1, says: 3 of 40}
- check: underlay.ping.quality
  about: a single packet
  edits:
    - {hosts: [c1], command: underlay.ping, replace: [*one_ping_lost]}
  expect: {status: pass, host: c1}
- check: underlay.ping.quality
  about: one lost each way
  edits:
    - {hosts: [c2], command: underlay.ping, replace: [*one_ping_lost]}
    - {hosts: [c1], command: underlay.ping, replace: [*one_ping_lost]}
  expect: {status: warn, host: c1, says: 2 of 40}
- check: underlay.ping.quality
  edits:
    - {hosts: [c1], command: underlay.ping, regex: [['= [\d.]+/[\d.]+/[\d.]+', "= 3.201/4.305/6.412"]]}
  expect: {status: warn, host: c1, says: usual}
- check: underlay.ping.quality
  about: nothing passes
  edits:
    - {hosts: [c1], command: underlay.ping, replace: [*all_pings_lost]}
  expect: {status: skipped, host: c1}
- check: underlay.ping.quality
  edits:
    - {hosts: [c1], command: underlay.ping, failure: timeout}
  expect: {status: unknown, host: c1}

- check: underlay.ping.server
  edits:
    - {hosts: [c1], command: underlay.ping_servers, replace: [["20 received, 0%", "14 received, 30%"]]}
  expect: {status: fail, host: c1, name: 10.0.0.16, says: 6 of 20}
- check: underlay.ping.server
  about: a thin sample
  edits:
    - {hosts: [c1], command: underlay.ping_servers, replace: [["20 received, 0%", "18 received, 10%"]]}
  expect: {status: warn, host: c1, says: 2 of 20}
- check: underlay.ping.server
  about: a single packet
  edits:
    - {hosts: [c1], command: underlay.ping_servers, replace: [["20 received, 0%", "19 received, 5%"]]}
  expect: {status: pass, host: c1}
- check: underlay.ping.server
  edits:
    - {hosts: [c1], command: underlay.ping_servers, regex: [['= [\d.]+/[\d.]+/[\d.]+', "= 59.201/60.305/61.412"]]}
  expect: {status: warn, host: c1, says: take 60.305 ms}
- check: underlay.ping.server
  about: nothing passes
  edits:
    - {hosts: [c1], command: underlay.ping_servers, replace: [["20 received, 0%", "0 received, 100%"]]}
  expect: {status: skipped, host: c1}
- check: underlay.ping.server
  about: the server limits pings
  edits:
    - {hosts: [z1], command: underlay.firewall, replace: [["DROP [0:0]", "DROP [10:600]"]]}
    - {hosts: [z1], command: underlay.firewall, replace: [["-A INPUT -p icmp -j", "-A INPUT -p icmp -m icmp --icmp-type 8 -m limit --limit 1/sec -j"]]}
    - {hosts: [c1], command: underlay.ping_servers, replace: [["20 received, 0%", "7 received, 65%"]]}
  expect: {status: skipped, host: c1, name: 10.0.0.16}
- check: underlay.ping.server
  about: the server bans a list of addresses
  edits:
    - {hosts: [z1], command: underlay.firewall, replace: [["[10:900] -A INPUT -p icmp", "[7:420] -A INPUT -m set --match-set banned src -j DROP\n[10:900] -A INPUT -p icmp"]]}
    - {hosts: [c1], command: underlay.ping_servers, replace: [["20 received, 0%", "14 received, 30%"]]}
  expect: {status: fail, host: c1, name: 10.0.0.16}
- check: underlay.ping.server
  edits:
    - {hosts: [c1], command: underlay.ping_servers, failure: timeout}
  expect: {status: unknown, host: c1}

- check: underlay.mtu.server
  edits:
    - hosts: [c1]
      command: underlay.ping_servers
      stdout: |
        ### 10.0.0.16
        PING 10.0.0.16 (10.0.0.16) 1472(1500) bytes of data.

        --- 10.0.0.16 ping statistics ---
        20 packets transmitted, 0 received, 100% packet loss, time 3999ms

        rc=1
        ### 10.0.0.16 small
        PING 10.0.0.16 (10.0.0.16) 56(84) bytes of data.

        --- 10.0.0.16 ping statistics ---
        20 packets transmitted, 20 received, 0% packet loss, time 3805ms
        rtt min/avg/max/mdev = 0.201/0.305/0.412/0.080 ms
        rc=0
  expect: {status: fail, host: c1, says: none of 1500 bytes}
- check: underlay.mtu.server
  edits:
    - {hosts: [c1], command: underlay.ping_servers, failure: timeout}
  expect: {status: unknown, host: c1}

- check: underlay.firewall.ports
  edits:
    - {hosts: [z1], command: underlay.firewall, replace: [["--dports 2181,2888", "--dports 2888"]]}
  expect: {status: info, host: z1, name: zookeeper, says: got through}
- check: underlay.firewall.ports
  edits:
    - {hosts: [c1], command: nsdb.zookeeper_connect, replace: [[10.0.0.16 2181 open, 10.0.0.16 2181 timeout]]}
    - {hosts: [z1], command: underlay.firewall, replace: [["--dports 2181,2888", "--dports 2888"]]}
  expect: {status: fail, host: z1, name: zookeeper, says: c1 timed out, fix_says: "10.0.0.16,10.0.0.21 -p tcp --dport 2181 -j ACCEPT`"}
- check: underlay.firewall.ports
  about: a server with sessions listens
  edits:
    - {hosts: [c1, c2, c3, g1, g2, a1], command: nsdb.zookeeper_connect, replace: [[10.0.0.16 2181 open, 10.0.0.16 2181 refused]]}
    - {hosts: [z1], command: underlay.firewall, replace: [["--dports 2181,2888,3888,9042,8181 -j ACCEPT", "--dports 2181 -j REJECT"]]}
  expect: {status: fail, host: z1, name: zookeeper, says: got a refusal}
- check: underlay.firewall.ports
  edits:
    - {hosts: [z1], command: underlay.firewall, replace: [["--dports 2181,2888", "--dports 2181"]]}
  expect: {status: warn, host: z1, name: zookeeper_peers, says: could not connect again}
- check: underlay.firewall.ports
  edits:
    - {hosts: [c1], command: underlay.firewall, replace: [["--dport 6677 -j ACCEPT", "--dport 6677 -j DROP"]]}
  expect: {status: info, host: c1, says: got through}
- check: underlay.firewall.ports
  edits:
    - {hosts: [c1], command: overlay.datapath, rounds: [2], failure: timeout}
    - {hosts: [c1], command: underlay.firewall, replace: [["--dport 6677 -j ACCEPT", "--dport 6677 -j DROP"]]}
  expect: {status: fail, host: c1, says: udp/6677, fix_says: "172.16.0.14,172.16.0.15 -p udp"}
- check: underlay.firewall.ports
  about: a limit may drop it
  edits:
    - {hosts: [c1], command: overlay.datapath, rounds: [2], failure: timeout}
    - {hosts: [c1], command: underlay.firewall, replace: [["[10:900] -A INPUT -s 172.16", "[10:900] -A INPUT -p udp -m limit --limit 5/sec -j DROP\n[10:900] -A INPUT -s 172.16"]]}
  expect: {status: info, host: c1}
- check: underlay.firewall.ports
  about: outgoing
  edits:
    - {hosts: [c1], command: underlay.firewall, replace: [["[10:900] -A INPUT -s 172.16", "[9:900] -A OUTPUT -p udp --dport 6677 -j DROP\n[10:900] -A INPUT -s 172.16"]]}
  expect: {status: fail, host: c1, says: udp/6677 out, fix_says: "172.16.0.14,172.16.0.15 -p udp --dport 6677 -j ACCEPT`"}
- check: underlay.firewall.ports
  about: by another interface
  edits:
    - {hosts: [c1], command: underlay.firewall, replace: [["[10:900] -A INPUT -s 172.16", "[0:0] -A OUTPUT -o eth7 -p udp --dport 6677 -j DROP\n[10:900] -A INPUT -s 172.16"]]}
  expect: {status: pass, host: c1, name: tunnel}
- check: underlay.firewall.ports
  about: the agent's own questions
  edits:
    - {hosts: [c1], command: nsdb.zookeeper_connect, replace: [[open, timeout]]}
    - {hosts: [c1], command: underlay.firewall, replace: [[COMMIT, "-A OUTPUT -p tcp -m tcp --dport 2181 -j DROP\nCOMMIT"]]}
  expect: {status: fail, host: c1, name: zookeeper, says: tcp/2181 out}
- check: underlay.firewall.ports
  about: to a server that it does not use
  edits:
    - {hosts: [c1], command: underlay.firewall, replace: [[COMMIT, "-A OUTPUT -d 192.0.2.1/32 -p tcp -m tcp --dport 2181 -j DROP\nCOMMIT"]]}
  expect: {status: pass, host: c1, name: zookeeper}
- check: underlay.firewall.ports
  edits:
    - {hosts: [c1], command: underlay.firewall, failure: timeout}
  expect: {status: unknown, host: c1}

- check: underlay.kernel.ovs_loaded
  edits:
    - {hosts: [c1], command: underlay.kernel_modules, regex: [['^openvswitch .*\n', ""]]}
  expect: {status: fail, host: c1}
- check: underlay.kernel.ovs_loaded
  edits:
    - {hosts: [c1], command: underlay.kernel_modules, failure: timeout}
  expect: {status: unknown, host: c1}

- check: underlay.kernel.ovs_matches
  edits:
    - {hosts: [c1], command: underlay.kernel_modules, replace: [[4.15.0-142-generic, 4.4.0-186-generic]]}
  expect: {status: fail, host: c1}
- check: underlay.kernel.ovs_matches
  edits:
    - {hosts: [c1], command: underlay.kernel_modules, failure: timeout}
  expect: {status: unknown, host: c1}

- check: underlay.time.synced
  edits:
    - {hosts: [c1], command: underlay.time_daemon, replace: [["Leap status     : Normal", "Leap status     : Not synchronised"]]}
  expect: {status: warn, host: c1}
- check: underlay.time.synced
  about: just booted
  edits:
    - {hosts: [c1], command: underlay.system, replace: [[864000.00 6048000.35, 300.12 900.00]]}
    - {hosts: [c1], command: underlay.time_daemon, replace: [["Leap status     : Normal", "Leap status     : Not synchronised"]]}
  expect: {status: warn, host: c1}
- check: underlay.time.synced
  about: one of two sources lies
  edits:
    - {hosts: [c1], command: underlay.time_daemon, stdout: "### chronyc\nReference ID    : 00000000 ()\nStratum         : 0\nRef time (UTC)  : Thu Jan 01 00:00:00 1970\nSystem time     : 0.000000000 seconds fast of NTP time\nLast offset     : +0.000000000 seconds\nRMS offset      : 0.000000000 seconds\nFrequency       : 0.000 ppm slow\nResidual freq   : +0.000 ppm\nSkew            : 0.000 ppm\nRoot delay      : 1.000000000 seconds\nRoot dispersion : 1.000000000 seconds\nUpdate interval : 0.0 seconds\nLeap status     : Not synchronised\n### chronyc_sources\nMS Name/IP address         Stratum Poll Reach LastRx Last sample               \n===============================================================================\n^x 172.16.1.5                    3   0   377     0  -3019ns[-3019ns] +/-   49us\n^x 172.16.2.5                    3   0   377     0   +90.0s[ +90.0s] +/-   51us\n### ntpq\n### timedatectl\n"}
  expect: {status: warn, host: c1, says: "its sources (172.16.1.5, 172.16.2.5) are 90 s apart"}
- check: underlay.time.synced
  edits:
    - {hosts: [c1], command: underlay.time_daemon, failure: timeout}
  expect: {status: unknown, host: c1}

- check: underlay.time.offset
  edits:
    - {hosts: [c1], command: underlay.time_daemon, replace: [["System time     : 0.000123456", "System time     : 0.612345678"]]}
  expect: {status: fail, host: c1}
- check: underlay.time.offset
  edits:
    - {hosts: [c1], command: underlay.time_daemon, replace: [["System time     : 0.000123456", "System time     : 0.112345678"]]}
  expect: {status: warn, host: c1}
- check: underlay.time.offset
  edits:
    - {hosts: [c1], command: underlay.time_daemon, failure: timeout}
  expect: {status: unknown, host: c1}

- check: underlay.time.fleet
  clocks: {c1: {skew_s: 3.5, skew_error_s: 0.002}}
  expect: {status: fail, host: c1, says: ahead}
- check: underlay.time.fleet
  clocks: {c1: {skew_s: 0.5, skew_error_s: 0.002}}
  expect: {status: warn, host: c1}
- check: underlay.time.fleet
  about: within the round trip
  clocks: {c1: {skew_s: 0.5, skew_error_s: 0.4}}
  expect: {status: pass, host: c1}
- check: underlay.time.fleet
  clocks: {c1: {}}
  expect: {status: unknown, host: c1}
- check: underlay.time.fleet
  about: set during collection
  edits:
    - {hosts: [c1], command: underlay.clock, replace: [[1795317247 +0900, 1795316947 +0900]]}
  expect: {status: fail, host: c1, says: 300.00 s behind}

- check: underlay.time.timezone
  edits:
    - {hosts: [c1], command: underlay.clock, replace: [["+0900 JST", "+0000 UTC"]]}
  expect: {status: warn, host: c1}
- check: underlay.time.timezone
  edits:
    - {hosts: [c1], command: underlay.clock, failure: timeout}
  expect: {status: unknown, host: c1}

- check: underlay.resource.disk
  edits:
    - {hosts: [c1], command: underlay.filesystems, regex: [['20511312 +\d+ +\d+', 10190100  9884397    305703]]}
    - {hosts: [c1], command: underlay.filesystems, regex: [['\d\d% /var/log', "97% /var/log"]]}
  expect: {status: fail, host: c1, name: /var/log}
- check: underlay.resource.disk
  about: inodes
  edits:
    - {hosts: [c1], command: underlay.filesystems, regex: [["2571988 .*", "2621440 2600000   21440  100% /"]]}
  expect: {status: fail, host: c1, name: /}
- check: underlay.resource.disk
  about: the percentage contradicts its numbers
  edits:
    - {hosts: [c1], command: underlay.filesystems, regex: [['\d\d% /$', "100% /"]]}
  expect: {status: fail, host: c1, name: /, says: "100% full"}
- check: underlay.resource.disk
  about: shared with a database
  edits:
    - {hosts: [z1], command: underlay.filesystems, regex: [['% /var\S*$', "% /srv"]]}
    - {hosts: [z1], command: underlay.filesystems, regex: [['\d+% /$', "99% /"]]}
  expect: {status: fail, host: z1, name: /, fix_says: never delete}
- check: underlay.resource.disk
  edits:
    - {hosts: [c1], command: underlay.filesystems, failure: timeout}
  expect: {status: unknown, host: c1}

- check: overlay.zone.exists
  edits:
    - {hosts: [a1], command: topology.nsdb, nodes: [{kind: TunnelZone, set: {type: VTEP}}]}
  expect: {status: fail, host: fleet}
- check: overlay.zone.exists
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, failure: timeout}
  expect: {status: unknown, host: fleet, says: API}

- check: overlay.zone.member
  edits:
    - &c1_not_in_tz1 {hosts: [a1], command: topology.nsdb, replace: [['{"host_id":"2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a11","ip":"172.16.0.11"},', ""]]}
  expect: {status: fail, host: c1, fix_says: "0e5e0c0b1a11 address 172.16.0.11`"}
- check: overlay.zone.member
  about: two addresses fit
  edits:
    - {hosts: [a1], command: topology.nsdb, replace: [['0e5e0c0b1a11","ip":"172.16.0.11"', '0e5e0c0b1a99","ip":"10.0.0.99"']]}
  expect: {status: fail, host: c1, fix_says: address ADDRESS}
- check: overlay.zone.member
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, failure: timeout}
  expect: {status: unknown, host: c1, says: API}

- check: overlay.zone.address
  edits:
    - {hosts: [a1], command: topology.nsdb, replace: [['"ip":"172.16.0.11"', '"ip":"172.16.0.12"']]}
  expect: {status: fail, host: c1, says: c2}
- check: overlay.zone.address
  edits:
    - {hosts: [a1], command: topology.nsdb, replace: [['"ip":"172.16.0.11"', '"ip":"10.0.0.11"']]}
  expect: {status: warn, host: c1, says: of its own}
- check: overlay.zone.address
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, failure: timeout}
  expect: {status: unknown, host: c1}

- check: overlay.host.alive
  edits:
    - &former_id_dead {hosts: [a1], command: topology.nsdb, nodes: [{kind: HostAlive, id: 2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a11, remove: true}]}
  expect: {status: fail, host: c1}
- check: overlay.host.alive
  about: not registered
  edits:
    - &new_host_id {hosts: [c1], command: agent.host_id, replace: [[0e5e0c0b1a11, 0e5e0c0b1aff]]}
  expect: {status: fail, host: c1, says: is not registered}
- check: overlay.host.alive
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, failure: timeout}
  expect: {status: unknown, host: c1, says: timed out}

- check: overlay.datapath.exists
  edits:
    - {hosts: [c1], command: overlay.datapath, stdout: "Could not find datapath: midonet\n", state: failed, exit_code: 1}
  expect: {status: fail, host: c1, says: although its agent is running}
- check: overlay.datapath.exists
  edits:
    - {hosts: [c1], command: overlay.datapath, failure: timeout}
  expect: {status: unknown, host: c1}

- check: overlay.datapath.base_ports
  edits:
    - {hosts: [c1], command: overlay.datapath, replace: [["'tnvxlan-overlay'", "'tnvxlan-other'"]]}
  expect: {status: fail, host: c1}
- check: overlay.datapath.base_ports
  edits:
    - {hosts: [c1], command: overlay.datapath, failure: timeout}
  expect: {status: unknown, host: c1}

- check: overlay.datapath.upcalls
  edits:
    - {hosts: [c1], command: overlay.upcalls, replace: [[features 1, features 9]]}
  expect: {status: fail, host: c1, says: per-CPU upcalls}
- check: overlay.datapath.upcalls
  about: Open vSwitch's own datapath
  edits:
    - {hosts: [c1], command: overlay.upcalls, append: "datapath ovs-system features 9 masks_cache yes\n"}
  expect: {status: pass, host: c1}
- check: overlay.datapath.upcalls
  about: an old kernel ignores the bit
  edits:
    - {hosts: [c1], command: overlay.upcalls, stdout: "datapath midonet features 9 masks_cache no\n"}
  expect: {status: pass, host: c1}
- check: overlay.datapath.upcalls
  edits:
    - {hosts: [c1], command: overlay.upcalls, stdout: "no module\n"}
  expect: {status: skipped, host: c1, says: module is not loaded}
- check: overlay.datapath.upcalls
  edits:
    - {hosts: [c1], command: overlay.upcalls, stdout: "no datapath\n"}
  expect: {status: skipped, host: c1, says: no datapath named midonet}
- check: overlay.datapath.upcalls
  about: a garbled line
  edits:
    - {hosts: [c1], command: overlay.upcalls, stdout: "datapath other features 1 masks_cache yes\ndatapath mido\n"}
  expect: {status: unknown, host: c1}
- check: overlay.datapath.upcalls
  edits:
    - {hosts: [c1], command: overlay.upcalls, failure: timeout}
  expect: {status: unknown, host: c1}

- check: overlay.datapath.lost
  edits:
    - {hosts: [c1], command: overlay.datapath, rounds: [2], replace: [[Lost   0, Lost   100]]}
  expect: {status: fail, host: c1}
- check: overlay.datapath.lost
  edits:
    - {hosts: [c1], command: overlay.datapath, rounds: [2], replace: [[Lost   0, Lost   3]]}
  expect: {status: warn, host: c1}
- check: overlay.datapath.lost
  about: history only
  edits:
    - {hosts: [c1], command: overlay.datapath, replace: [[Lost   0, Lost   100000]]}
  expect: {status: pass, host: c1}
- check: overlay.datapath.lost
  edits:
    - {hosts: [c1], command: overlay.datapath, failure: timeout}
  expect: {status: unknown, host: c1}

- check: agent.packets.processed
  edits:
    - {hosts: [c1], command: overlay.datapath, rounds: [2], replace: [["Flows  50\n  Hits   100000", "Flows  60\n  Hits   52500"]]}
  expect: {status: pass, host: c1}
- check: agent.packets.processed
  edits:
    - {hosts: [c1], command: overlay.datapath, replace: [["172.16.0.12 to 1 ", "172.16.0.12 to 40 "]]}
    - {hosts: [c1], command: overlay.datapath, rounds: [2], replace: [[Hits   100000, Hits   54000]]}
  expect: {status: fail, host: c1, says: handles no packets}
- check: agent.packets.processed
  about: too few flows were due to expire
  edits:
    - {hosts: [c1], command: overlay.datapath, rounds: [2], replace: [[Hits   100000, Hits   54000]]}
  expect: {status: info, host: c1}
- check: agent.packets.processed
  edits:
    - {hosts: [c1], command: overlay.datapath, failure: timeout}
  expect: {status: unknown, host: c1}

- check: agent.flows.topology
  edits:
    - {hosts: [c1], command: overlay.flow_sample, rounds: [1], stdout: "1 of 50 flows\nin 6 new tcp tos 0 ttl 64 fa:16:3e:11:f2:c2 10.9.0.12 40000 > fa:16:3e:12:f2:c2 10.9.0.13 22 tunnel 172.16.0.12 fa:16:3e:11:f2:c2 10.9.0.12 40000 > fa:16:3e:12:f2:c2 10.9.0.13 22\n"}
  expect: {status: pass, host: c1}
- check: agent.flows.topology
  edits:
    - {hosts: [c1], command: overlay.flow_sample, rounds: [1], stdout: "1 of 50 flows\nin 6 new tcp tos 0 ttl 64 fa:16:3e:11:f2:c2 10.9.0.12 40000 > fa:16:3e:12:f2:c2 10.9.0.13 22 drop\n"}
  expect: {status: fail, host: c1, says: it drops tcp}
- check: agent.flows.topology
  edits:
    - {hosts: [c1], command: overlay.flow_sample, rounds: [1], stdout: ""}
  expect: {status: unknown, host: c1}

- check: agent.connections.replies
  edits:
    - &unanswered {hosts: [c1], command: overlay.flow_sample, rounds: [1], stdout: "1 of 50 flows\nin 6 new tcp tos 0 ttl 64 fa:16:3e:11:f2:c2 10.9.0.12 40000 > fa:16:3e:12:f2:c2 10.9.0.13 22 tunnel 172.16.0.12 fa:16:3e:11:f2:c2 10.9.0.12 40000 > fa:16:3e:12:f2:c2 10.9.0.13 22 completed 0 failed 2\n"}
  expect: {status: info, host: c1, says: none of 2}
- check: agent.connections.replies
  edits:
    - {hosts: [c1, c2, c3, g1, g2], command: overlay.flow_sample, rounds: [1], stdout: ""}
  expect: {status: unknown, host: fleet}

- check: overlay.flow_state.delivery
  about: the server is down
  edits:
    - *unanswered
  expect: {status: pass, host: c1}
- check: overlay.flow_state.delivery
  edits:
    - *unanswered
    - {hosts: [a1], command: topology.nsdb, nodes: [{kind: Rule, id: 12f2c21f-0002-1, set: {type: LITERAL_RULE, action: DROP, condition: {dl_type: 2048}}}]}
    - {hosts: [c2], command: overlay.flow_sample, rounds: [1], stdout: "1 of 50 flows\nin 6 any tcp tos 0 ttl 64 fa:16:3e:12:f2:c2 10.9.0.13 22 > fa:16:3e:11:f2:c2 10.9.0.12 40000 drop completed 0 failed 2\n"}
  expect: {status: fail, host: c1, says: from c1 to c2}
- check: overlay.flow_state.delivery
  edits:
    - {hosts: [c1, c2, c3, g1, g2], command: overlay.flow_sample, rounds: [1], stdout: ""}
  expect: {status: unknown, host: fleet}

- check: bgp.uplink.delivery
  edits:
    - {hosts: [c1, c2, c3, g1, g2], command: overlay.flow_sample, rounds: [1], stdout: ""}
  expect: {status: unknown, host: fleet}
- check: bgp.uplink.delivery
  edits:
    - {hosts: [g1], command: overlay.flow_sample, rounds: [1], stdout: "0 of 50 flows\n"}
  expect: {status: info, host: g1}

- check: bgp.uplink.admission
  about: the edge router lets out only what goes to one range
  edits:
    - &uplink_on_the_vms_router
      hosts: [a1]
      command: topology.nsdb
      nodes:
        - {kind: Port, id: 14f2c21f-6b3a, set: {router_id: 5a7d6f1e-33c2-4d0e-90a2-17d1e0000002}}
        - {kind: Router, id: 5a7d6f1e-33c2-4d0e-90a2-17d1e0000001, set: {port_ids: [15f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000]}}
        - {kind: Router, id: 5a7d6f1e-33c2-4d0e-90a2-17d1e0000002, set: {port_ids: [5a7d6f1e-33c2-4d0e-90a2-17d1e0000003, 14f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000]}}
        - {kind: Route, id: 14f2c21f-0020, set: {dst_subnet: 0.0.0.0/0, next_hop: PORT, next_hop_gateway: 203.0.113.1}}
    - hosts: [a1]
      command: topology.nsdb
      nodes:
        - {kind: Rule, add: {type: LITERAL_RULE, action: DROP, condition: {nw_dst_ip: 192.0.2.128/25, nw_dst_inv: true}, at: [5a7d6f1e-0030-4d0e-90a2-17d1e0000001]}}
        - {kind: Chain, add: {name: edge-out, rule_ids: [5a7d6f1e-0030-4d0e-90a2-17d1e0000001], at: [5a7d6f1e-0031-4d0e-90a2-17d1e0000001]}}
        - {kind: Router, id: 5a7d6f1e-33c2-4d0e-90a2-17d1e0000002, set: {outbound_filter_id: 5a7d6f1e-0031-4d0e-90a2-17d1e0000001}}
    - {hosts: [c1], command: overlay.flow_sample, rounds: [1], stdout: "1 of 50 flows\nin 6 new tcp tos 0 ttl 64 fa:16:3e:11:f2:c2 10.9.0.12 40000 > ac:ca:ba:ff:00:01 198.19.7.7 80 drop completed 0 failed 2\n"}
  expect: {status: fail, host: g1, says: chain edge-out}
- check: bgp.uplink.admission
  about: the server is down
  edits:
    - *uplink_on_the_vms_router
    - {hosts: [c1], command: overlay.flow_sample, rounds: [1], stdout: "1 of 50 flows\nin 6 new tcp tos 0 ttl 64 fa:16:3e:11:f2:c2 10.9.0.12 40000 > ac:ca:ba:ff:00:01 198.19.7.7 80 tunnel 172.16.0.14 ac:ca:ba:00:03:00 10.9.0.12 40000 > 02:cc:cc:00:00:01 198.19.7.7 80 completed 0 failed 2\n"}
  expect: {status: pass, host: g1}
- check: bgp.uplink.admission
  edits:
    - {hosts: [c1, c2, c3, g1, g2], command: overlay.flow_sample, rounds: [1], stdout: ""}
  expect: {status: unknown, host: fleet}

- check: agent.flows.replayed
  edits:
    - {hosts: [c1, c2, c3, g1, g2], command: overlay.flow_sample, rounds: [1], stdout: ""}
  expect: {status: unknown, host: fleet}
- check: agent.flows.replayed
  edits:
    - {hosts: [c1], command: overlay.flow_sample, rounds: [1], stdout: "0 of 50 flows\n"}
  expect: {status: info, host: fleet, says: 0 of 50}

- check: overlay.datapath.plugging
  about: its only tap, and the agent's own port
  edits:
    - {hosts: [c1], command: overlay.datapath, remove_lines: "'(tap|tnvxlan-vtep)"}
  expect: {status: fail, host: c1, says: has plugged no tap}
- check: overlay.datapath.plugging
  about: one tap alone does not show that the agent is at fault
  edits:
    - {hosts: [c1], command: overlay.datapath, remove_lines: "'tap"}
  expect: {status: pass, host: c1}
- check: overlay.datapath.plugging
  edits:
    - {hosts: [c1], command: overlay.datapath, failure: timeout}
  expect: {status: unknown, host: c1}

- check: overlay.datapath.bound_ports
  edits:
    - {hosts: [g1], command: overlay.datapath, replace: [["'eth2'", "'eth3'"]]}
  expect: {status: fail, host: g1}
- check: overlay.datapath.bound_ports
  edits:
    - {hosts: [g1], command: overlay.datapath, failure: timeout}
  expect: {status: unknown, host: g1}

- check: overlay.tunnel.errors
  edits:
    - {hosts: [c1], command: overlay.datapath, rounds: [2], replace: [["'tnvxlan-overlay' VXLan Stats{rxPackets=2000, txPackets=4000, rxBytes=200000, txBytes=400000, rxErrors=0", "'tnvxlan-overlay' VXLan Stats{rxPackets=2000, txPackets=4000, rxBytes=200000, txBytes=400000, rxErrors=80"]]}
  expect: {status: fail, host: c1}
- check: overlay.tunnel.errors
  about: history only
  edits:
    - {hosts: [c1], command: overlay.datapath, replace: [[rxErrors=0, rxErrors=8]]}
  expect: {status: pass, host: c1}
- check: overlay.tunnel.errors
  edits:
    - {hosts: [c1], command: overlay.datapath, failure: timeout}
  expect: {status: unknown, host: c1}

- check: overlay.tunnel.dropped
  edits:
    - {hosts: [c1], command: overlay.datapath, rounds: [2], replace: [[rxDropped=0, rxDropped=300]]}
  expect: {status: fail, host: c1}
- check: overlay.tunnel.dropped
  edits:
    - {hosts: [c1], command: overlay.datapath, rounds: [2], replace: [[rxDropped=0, rxDropped=1]]}
  expect: {status: warn, host: c1}
- check: overlay.tunnel.dropped
  about: the host's own IPv6
  edits:
    - {hosts: [c1], command: overlay.datapath, rounds: [2], replace: [[txDropped=0, txDropped=2]]}
  expect: {status: pass, host: c1}
- check: overlay.tunnel.dropped
  about: outgoing
  edits:
    - {hosts: [c1], command: overlay.datapath, rounds: [2], replace: [[txDropped=0, txDropped=300]]}
  expect: {status: fail, host: c1}
- check: overlay.tunnel.dropped
  edits:
    - {hosts: [c1], command: overlay.datapath, failure: timeout}
  expect: {status: unknown, host: c1}

- check: agent.process.midolman
  edits:
    - {hosts: [c1], command: agent.processes, regex: [['^ *\d+( (?!.*wdog).*Midolman.*\n)', '\g<0>9999\1']]}
  expect: {status: fail, host: c1, says: 2 agents are running}
- check: agent.process.midolman
  edits:
    - {hosts: [c1], command: agent.processes, replace: [&no_agent_process [org.midonet.midolman.Midolman, org.example.Other]]}
  expect: {status: fail, host: c1}
- check: agent.process.midolman
  edits:
    - hosts: [c1]
      command: agent.watchdog_log
      append: |
        [wdog] Sun Nov 22 12:04:25 2026 Child died with status 114
        [wdog] Sun Nov 22 12:05:25 2026 Child died with status 114
        [wdog] Sun Nov 22 12:06:25 2026 Child died with status 114
        [wdog] Sun Nov 22 12:07:25 2026 Child died with status 114
        [wdog] Sun Nov 22 12:08:25 2026 Child died with status 114
    - {hosts: [c1], command: agent.processes, replace: [*no_agent_process]}
  expect: {status: skipped, host: c1, says: keeps restarting}
- check: agent.process.midolman
  about: killed by signal 9
  edits:
    - {hosts: [c1], command: agent.watchdog_log, append: "[wdog] 2026-11-22 12:13:30 Child received signal: 9\n"}
    - {hosts: [c1], command: agent.processes, replace: [*no_agent_process]}
  expect: {status: fail, host: c1, says: killed by signal 9}
- check: agent.process.midolman
  about: it was stopped
  edits:
    - {hosts: [c1], command: agent.watchdog_log, append: "[wdog] 2026-11-22 12:13:30 Child received SIGTERM and exited gracefully\n"}
    - {hosts: [c1], command: agent.processes, replace: [*no_agent_process]}
  expect: {status: fail, host: c1, says: it was stopped}
- check: agent.process.midolman
  about: after a hang
  edits:
    - {hosts: [c1], command: agent.watchdog_log, append: "[wdog] 2026-11-22 12:13:30 Child is unresponsive\n[wdog] 2026-11-22 12:13:31 Child received signal: 9\n"}
    - {hosts: [c1], command: agent.processes, replace: [*no_agent_process]}
  expect: {status: fail, host: c1, says: after a hang}
- check: agent.process.midolman
  about: a crash is no hang
  edits:
    - {hosts: [c1], command: agent.watchdog_log, append: "[wdog] 2026-11-22 12:13:30 Child is unresponsive\n[wdog] 2026-11-22 12:13:30 Child received signal: 6\n"}
    - {hosts: [c1], command: agent.processes, replace: [*no_agent_process]}
  expect: {status: fail, host: c1, says: killed by signal 6}
- check: agent.process.midolman
  edits:
    - {hosts: [c1], command: agent.processes, failure: timeout}
  expect: {status: unknown, host: c1}

- check: agent.process.uptime
  edits:
    - {hosts: [c1], command: agent.watchdog_log, append: "[wdog] 2026-11-22 12:04:32 Child died with status 2\n[wdog] 2026-11-22 12:08:32 Child died with status 2\n"}
  expect: {status: warn, host: c1}
- check: agent.process.uptime
  about: its minions die
  edits:
    - {hosts: [c1], command: agent.log, append: "2026.11.22 12:08:31.000 WARN  [Thread-2] Midolman -  Process ``/usr/share/midolman/minions-start`` exited with error code 255\n"}
    - {hosts: [c1], command: agent.watchdog_log, append: "[wdog] 2026-11-22 12:04:32 Child died with status 115\n[wdog] 2026-11-22 12:08:32 Child died with status 115\n"}
  expect: {status: warn, host: c1, says: second process, fix_says: minions.log}
- check: agent.process.uptime
  edits:
    - {hosts: [c1], command: agent.watchdog_log, failure: timeout}
    - {hosts: [c1], command: agent.processes, replace: [["02:00:00", "20:00"]]}
  expect: {status: unknown, host: c1}
- check: agent.process.uptime
  about: the agent's age covers the log
  edits:
    - {hosts: [c1], command: agent.watchdog_log, failure: timeout}
  expect: {status: skipped, host: c1}

- check: agent.process.started
  edits:
    - &young_agent {hosts: [c1], command: agent.processes, replace: [["02:00:00", "00:20"]]}
    - {hosts: [c1], command: nsdb.sessions, stdout: ""}
    - {hosts: [c1], command: agent.log, replace: [["### /var/log/midolman/midolman.event.log", &never_connected "2026.11.22 12:14:05.000 WARN  [main-SendThread(10.0.0.16:2181)] ClientCnxn -  Session 0x0 for server null, unexpected error, closing socket connection and attempting reconnect\n"]]}
  expect: {status: fail, host: c1, says: "still starting after 20 s: it waits for ZooKeeper at"}
- check: agent.process.started
  edits:
    - *young_agent
    - {hosts: [c1], command: agent.log, replace: [["### /var/log/midolman/midolman.event.log", *never_connected]]}
  expect: {status: info, host: c1, says: setting up its datapath}
- check: agent.process.started
  about: young but started
  edits:
    - *young_agent
  expect: {status: pass, host: c1}
- check: agent.process.started
  edits:
    - *young_agent
    - {hosts: [c1], command: agent.log, failure: timeout}
  expect: {status: unknown, host: c1}

- check: underlay.resource.usable
  edits:
    - {hosts: [z1], command: zookeeper.config, stdout: "", stderr: "cat: /etc/zookeeper/zoo.cfg: Input/output error"}
  expect: {status: fail, host: z1}
- check: underlay.resource.usable
  edits:
    - {hosts: [z1], command: zookeeper.log, stdout: "", stderr: "tail: error reading '/var/log/zookeeper/zookeeper.log': Bad message"}
  expect: {status: warn, host: z1}
- check: underlay.resource.usable
  host_states: {z1: not_reached}
  expect: {status: unknown, host: z1}

- check: agent.process.stopping
  edits:
    - &hanging_agent {hosts: [c1], command: agent.log, replace: [["### /var/log/midolman/midolman.event.log", "2026.11.22 12:10:05.000 WARN  [main-EventThread] ZookeeperConnectionWatcher -  KeeperState is Expired, shutdown now\n"]]}
  expect: {status: warn, host: c1, says: hangs in its shutdown}
- check: agent.process.stopping
  about: its predecessor logged that
  edits:
    - *young_agent
    - *hanging_agent
  expect: {status: pass, host: c1}
- check: agent.process.stopping
  edits:
    - {hosts: [c1], command: agent.processes, failure: timeout}
  expect: {status: unknown, host: c1}

- check: agent.process.wdog
  about: whether it is wanted is not known
  edits:
    - {hosts: [c1], command: agent.config, regex: [['(?s)### \S*midolman-env.sh.*', ""]]}
    - {hosts: [c1], command: agent.processes, replace: [[/usr/bin/wdog, /bin/true]]}
  expect: {status: unknown, host: c1, says: midolman-env.sh}
- check: agent.process.wdog
  edits:
    - {hosts: [c1], command: agent.config, regex: [['(?s)### \S*midolman-env.sh.*', ""]]}
    - {hosts: [c1], command: agent.config, replace: [["### /etc/midolman/midolman.conf", "### /etc/midolman/midolman-env.sh\nMAX_HEAP_SIZE=2048M\n### /etc/midolman/midolman.conf"]]}
    - {hosts: [c1], command: agent.processes, replace: [[/usr/bin/wdog, /bin/true]]}
  expect: {status: warn, host: c1, says: wdog}
- check: agent.process.wdog
  about: nobody wants one
  edits:
    - {hosts: [c1], command: agent.config, regex: [['(?s)### \S*midolman-env.sh.*', ""]]}
    - {hosts: [c1], command: agent.config, replace: [["### /etc/midolman/midolman.conf", "### /etc/midolman/midolman-env.sh\nexport WATCHDOG_DISABLE=1\n### /etc/midolman/midolman.conf"]]}
    - {hosts: [c1], command: agent.processes, replace: [[/usr/bin/wdog, /bin/true]]}
  expect: {status: pass, host: c1}
- check: agent.process.wdog
  edits:
    - {hosts: [c1], command: agent.processes, replace: [*no_agent_process]}
  expect: {status: skipped, host: c1, says: no agent is running}
- check: agent.process.wdog
  edits:
    - {hosts: [c1], command: agent.processes, failure: timeout}
  expect: {status: unknown, host: c1}

- check: agent.config.files
  edits:
    - {hosts: [c1], command: agent.files, replace: [[/etc/midolman/midolman.conf, /etc/midolman/midolman.conf.dpkg-old]]}
  expect: {status: fail, host: c1, name: midolman.conf, says: /etc/midolman/midolman.conf}
- check: agent.config.files
  edits:
    - {hosts: [c1], command: agent.files, replace: [[/etc/midolman/logback.xml, /etc/midolman/logback.xml.bak]]}
  expect: {status: warn, host: c1, name: logback.xml}
- check: agent.config.files
  about: behind a closed door
  edits:
    - {hosts: [c1], command: agent.files, stdout: "1795317247 2026-11-22 12:14:07 +0900\n1795353022 1200 644 root /var/log/midolman/midolman.log\n", stderr: "/etc/midolman: Permission denied\n"}
  expect: {status: unknown, host: c1, name: midolman.conf, says: Permission denied}
- check: agent.config.files
  edits:
    - {hosts: [c1], command: agent.files, failure: timeout}
  expect: {status: unknown, host: c1}

- check: agent.version.fleet
  edits:
    - {hosts: [c1], command: agent.packages, replace: [[5.2.2, "2:5.0.3-1"]]}
  expect: {status: fail, host: c1, says: "has MidoNet 5.0.3, but most agents have 5.2.2"}
- check: agent.version.fleet
  about: the old generation
  edits:
    - {hosts: [c1], command: agent.packages, replace: [[5.2.2, 2015.06.1]]}
  expect: {status: fail, host: c1, says: 2015.06.1}
- check: agent.version.fleet
  edits:
    - {hosts: [c1], command: agent.packages, replace: [[5.2.2, 5.2.1]]}
  expect: {status: warn, host: c1, says: most agents have 5.2.2}
- check: agent.version.fleet
  about: what a distribution adds
  edits:
    - {hosts: [c1], command: agent.packages, replace: [[5.2.2, 5.2.2-1.0.el7]]}
  expect: {status: pass, host: c1}
- check: agent.version.fleet
  edits:
    - {hosts: [a1], command: agent.packages, replace: [[5.2.2, 5.2.1]]}
  expect: {status: warn, host: c1, says: the API server on a1 has the older 5.2.1}
- check: agent.version.fleet
  about: a release that is numbered by its year is older
  edits:
    - {hosts: [a1], command: agent.packages, replace: [[5.2.2, 2015.06.1]]}
  expect: {status: warn, host: c1, says: the older 2015.06.1}
- check: agent.version.fleet
  about: without a package
  edits:
    - {hosts: [c1], command: agent.packages, stdout: ""}
  expect: {status: skipped, host: c1}
- check: agent.version.fleet
  edits:
    - {hosts: [c1], command: agent.packages, failure: timeout}
  expect: {status: unknown, host: c1}

- check: agent.bindings.unique
  topology_from: api
  edits:
    - &no_ports {hosts: [a1], command: topology.rest, replace: [["### /ports", "### /not_read"]]}
    - hosts: [a1]
      command: topology.host_bindings
      stdout: |
        ### /hosts/2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a11/ports
        HTTP/1.1 200 OK

        [{"interfaceName":"tap11f2c21f-6b","portId":"11f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000"}]
        ### /hosts/2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a12/ports
        HTTP/1.1 200 OK

        [{"interfaceName":"tap11f2c21f-6b","portId":"11f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000"}]
  expect: {status: fail, host: c2, says: and also on c1}
- check: agent.bindings.unique
  about: still to a host that is dead
  topology_from: api
  edits:
    - *no_ports
    - {hosts: [a1], command: topology.rest, regex: [['(\.Host-v3\+json\s+\[)', '\1{"id":"2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a99","name":"old9","alive":false},']]}
    - hosts: [a1]
      command: topology.host_bindings
      stdout: |
        ### /hosts/2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a11/ports
        HTTP/1.1 200 OK

        [{"interfaceName":"tap11f2c21f-6b","portId":"11f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000"}]
        ### /hosts/2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a99/ports
        HTTP/1.1 200 OK

        [{"interfaceName":"tap11f2c21f-6b","portId":"11f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000"}]
  expect: {status: warn, host: c1, says: old9}
- check: agent.bindings.unique
  about: two ports on one interface
  edits:
    - {hosts: [a1], command: topology.nsdb, nodes: [{kind: Port, add: {at: [77f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000], network_id: 6b1d2c3e-44d3-4e1f-91b3-28e2f0000001, host_id: 2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a14, interface_name: eth2}}]}
  expect: {status: fail, host: g1, says: and also to}
- check: agent.bindings.unique
  about: an id that lost a digit
  edits:
    - {hosts: [a1], command: topology.nsdb, nodes: [{kind: Port, add: {at: [77f2c21f-6b3a-4f5-8a1b-1c2d3e4f5000], network_id: 6b1d2c3e-44d3-4e1f-91b3-28e2f0000001, host_id: 2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a14, interface_name: eth2}}]}
  expect: {status: pass, host: g1}
- check: agent.bindings.unique
  about: a device of the agent's own services
  edits:
    - hosts: [a1]
      command: topology.nsdb
      nodes:
        - {kind: Port, id: 11f2c21f, set: {interface_name: f58b0880_MN_dp}}
        - {kind: Port, add: {at: [77f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000], network_id: 6b1d2c3e-44d3-4e1f-91b3-28e2f0000001, host_id: 2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a11, interface_name: f58b0880_MN_dp}}
  expect: {status: info, host: c1, name: f58b0880_MN_dp}
- check: agent.bindings.unique
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, failure: timeout}
  expect: {status: unknown, host: fleet}

- check: agent.bindings.agree
  about: moved and not unbound at the old host
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, replace: [["### /bridges\n", "### /hosts/2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a12/ports\nHTTP/1.1 200 OK\n\n[{\"portId\": \"11f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000\", \"interfaceName\": \"tapold\"}]\n### /hosts/2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a11/ports\nHTTP/1.1 200 OK\n\n[{\"portId\": \"11f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000\", \"interfaceName\": \"tap11f2c21f-6b\"}]\n### /bridges\n"]]}
  expect: {status: warn, host: c1, says: c2}
- check: agent.bindings.agree
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, replace: [["### /bridges\n", "### /hosts/2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a11/ports\nHTTP/1.1 200 OK\n\n[]\n### /bridges\n"]]}
  expect: {status: fail, host: c1, says: does not plug it}
- check: agent.bindings.agree
  about: its list was not reached
  topology_from: api
  edits:
    - hosts: [a1]
      command: topology.host_bindings
      stdout: |
        ### login
        HTTP/1.1 200 OK
        ### /hosts/2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a12/ports
        HTTP/1.1 200 OK

        []
      state: timeout
  expect: {status: unknown, host: c1, says: every host}
- check: agent.bindings.agree
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, failure: timeout}
  expect: {status: unknown, host: fleet}

- check: agent.bindings.port_active
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, regex: [['(tap11f2c21f-6b[^}]*"active"):true', '\1:false']]}
  expect: {status: fail, host: c1, says: tap11f2c21f-6b on c1 is up}
- check: agent.bindings.port_active
  about: no VM holds the tap
  topology_from: api
  edits:
    - {hosts: [c1], command: underlay.ip_link, replace: [["tap11f2c21f-6b: <BROADCAST,MULTICAST,UP,LOWER_UP>", "tap11f2c21f-6b: <NO-CARRIER,BROADCAST,MULTICAST,UP>"]]}
    - {hosts: [a1], command: topology.rest, regex: [['(tap11f2c21f-6b[^}]*"active"):true', '\1:false']]}
  expect: {status: skipped, host: c1}
- check: agent.bindings.port_active
  about: a release that does not tell
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, regex: [[',"active":\w+', ""]]}
  expect: {status: skipped, host: c1}
- check: agent.bindings.port_active
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, failure: timeout}
  expect: {status: unknown, host: fleet, says: topology.rest}

- check: agent.log.level
  edits:
    - {hosts: [c1], command: agent.settings, replace: [[root=INFO, 'root="DEBUG"']]}
  expect: {status: warn, host: c1, says: level DEBUG (mn-conf)}
- check: agent.log.level
  about: mn-conf overrules the file
  edits:
    - {hosts: [c1], command: agent.config, replace: [["### /etc/midolman/midolman.conf", "### /etc/midolman/logback.xml\n<configuration>\n<root level=\"DEBUG\">\n</root>\n</configuration>\n### /etc/midolman/midolman.conf"]]}
  expect: {status: pass, host: c1}
- check: agent.log.level
  about: a release without mn-conf
  edits:
    - {hosts: [c1], command: agent.config, regex: [['(?s)### \S*logback.xml.*', ""]]}
    - {hosts: [c1], command: agent.settings, stdout: "", state: failed, exit_code: 127}
    - {hosts: [c1], command: agent.config, replace: [["### /etc/midolman/midolman.conf", "### /etc/midolman/logback.xml\n<configuration>\n<root level=\"TRACE\">\n</root>\n</configuration>\n### /etc/midolman/midolman.conf"]]}
  expect: {status: warn, host: c1, says: logback.xml}
- check: agent.log.level
  about: nothing names a level
  edits:
    - {hosts: [c1], command: agent.config, regex: [['(?s)### \S*logback.xml.*', ""]]}
    - {hosts: [c1], command: agent.settings, stdout: "", state: failed, exit_code: 127}
  expect: {status: skipped, host: c1}
- check: agent.log.level
  edits:
    - {hosts: [c1], command: agent.settings, failure: timeout}
  expect: {status: unknown, host: c1, says: agent.settings}

- check: agent.host_id.unique
  edits:
    - {hosts: [c1], command: agent.host_id, replace: [[0e5e0c0b1a11, 0e5e0c0b1a12]]}
  expect: {status: fail, host: c1, says: c2}
- check: agent.host_id.unique
  edits:
    - {hosts: [c1], command: agent.host_id, failure: timeout}
  expect: {status: unknown, host: c1}

- check: agent.host_id.kept
  edits:
    - *former_id_dead
    - *new_host_id
  expect: {status: fail, host: c1, fix_says: former ID back}
- check: agent.host_id.kept
  edits:
    - *former_id_dead
    - *new_host_id
    - {hosts: [c1], command: underlay.ip_link, failure: timeout}
  expect: {status: unknown, host: c1}

- check: meta.inventory.matches
  edits:
    - *former_id_dead
    - *new_host_id
    - hosts: [a1]
      command: topology.nsdb
      nodes:
        - {kind: Host, id: 2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a11, set: {name: c9}}
        - {kind: HostState, id: 2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a11, remove: true}
  expect: {status: warn, host: any, says: c9}

- check: agent.host_id.kept
  about: nothing is bound to the former ID
  edits:
    - {hosts: [a1], command: topology.nsdb, nodes: [{kind: Host, add: {at: [2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1aff], name: c1}}]}
  expect: {status: pass, host: c1}

- check: agent.config.zk_hosts
  edits:
    - {hosts: [c1], command: agent.config, replace: [["10.0.0.16:2181", "10.0.0.99:2181"]]}
  expect: {status: fail, host: c1, says: 10.0.0.99}
- check: agent.config.zk_hosts
  about: other root
  edits:
    - {hosts: [c1], command: agent.config, replace: [[root_key = /midonet, root_key = /midonet/v1]]}
  expect: {status: fail, host: c1}
- check: agent.config.zk_hosts
  edits:
    - {hosts: [c1], command: agent.config, failure: timeout}
  expect: {status: unknown, host: c1}
- check: agent.config.zk_hosts
  about: its own reason comes first
  host_states: {a1: not_reached}
  edits:
    - {hosts: [c1], command: agent.config, failure: timeout}
  expect: {status: unknown, host: c1, says: "agent.config timed out: still running after 5 s; nothing was read from the API"}

- check: agent.log.files
  edits:
    - {hosts: [c1], command: agent.files, regex: [['^\d+(?= .*/midolman.log)', "1795303247"]]}
  expect: {status: warn, host: c1, says: 14000 s ago}
- check: agent.log.files
  about: an hour of silence
  edits:
    - {hosts: [c1], command: agent.files, regex: [['^\d+(?= .*/midolman.log)', "1795313247"]]}
  expect: {status: pass, host: c1}
- check: agent.log.files
  about: told to log warnings only
  edits:
    - {hosts: [c1], command: agent.settings, replace: [[root=INFO, 'root="WARN"']]}
    - {hosts: [c1], command: agent.files, regex: [['^\d+(?= .*/midolman.log)', "1795303247"]]}
  expect: {status: skipped, host: c1}
- check: agent.log.files
  edits:
    - {hosts: [c1], command: agent.files, failure: timeout}
  expect: {status: unknown, host: c1}

- check: agent.trace.left_on
  about: a recent trace
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, regex: [['(TraceRequest-v1\+json\s+)\[\]', '\1[{"id": "7b01c3c4-0d5e-4f60-8171-8293a4b5c6d7", "name": "ping", "deviceType": "PORT", "deviceId": "11f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000", "creationTimestampMs": 1795316347000, "enabled": true}]']]}
  expect: {status: pass, host: any}
- check: agent.trace.left_on
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, regex: [['(TraceRequest-v1\+json\s+)\[\]', '\1[{"id": "7b01c3c4-0d5e-4f60-8171-8293a4b5c6d7", "name": "ping", "deviceType": "PORT", "deviceId": "11f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000", "creationTimestampMs": 1795230847000, "enabled": true}]']]}
  expect: {status: warn, host: fleet, name: ping, says: has been enabled for 86400 s, fix_says: tracerequest}
- check: agent.trace.left_on
  about: before 5.0, midonet-cli knows no traces
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, regex: [['"tunnelKey": ?\d+', '"tunnelKey": 0'], ['(TraceRequest-v1\+json\s+)\[\]', '\1[{"id": "7b01c3c4-0d5e-4f60-8171-8293a4b5c6d7", "name": "ping", "creationTimestampMs": 1795230847000, "enabled": true}]']]}
  expect: {status: warn, host: fleet, name: ping, fix_says: DELETE /traces/7b01c3c4}
- check: agent.trace.left_on
  about: switched off
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, regex: [['(TraceRequest-v1\+json\s+)\[\]', '\1[{"id": "7b01c3c4-0d5e-4f60-8171-8293a4b5c6d7", "name": "ping", "deviceType": "PORT", "deviceId": "11f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000", "creationTimestampMs": 1795230847000, "enabled": false}]']]}
  expect: {status: pass, host: fleet, name: ping}
- check: agent.trace.left_on
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, failure: timeout}
  expect: {status: unknown, host: fleet, says: topology.rest}

- check: agent.tools.left
  edits:
    - {hosts: [c1], command: agent.files, append: "1795313247 512 600 root /var/run/midonet-undo.debug/undo\n"}
  expect: {status: warn, host: c1, says: switched on debug logging}
- check: agent.tools.left
  edits:
    - {hosts: [c1], command: agent.files, append: "1795313247 60 700 root /var/run/midonet-undo.r1.mm_trace\n"}
  expect: {status: warn, host: c1, says: added a tracer}
- check: agent.tools.left
  edits:
    - {hosts: [c1], command: agent.files, append: "1795317240 5 600 root /var/run/midonet-undo.debug/timer\n"}
  expect: {status: pass, host: c1}
- check: agent.tools.left
  edits:
    - {hosts: [c1], command: agent.files, failure: timeout}
  expect: {status: unknown, host: c1}

- check: agent.log.errors
  edits:
    - {hosts: [c1], command: agent.log, replace: [["+0900\n", "+0900\n2026.11.22 12:12:25.123 ERROR [main] o.m.Something - something went wrong\n"]]}
  expect: {status: info, host: c1}
- check: agent.metadata.requests
  edits:
    - {hosts: [c1], command: agent.log, replace: [["+0900\n", "+0900\n2026.11.22 11:52:25.123 ERROR [qtp1-78] metadata -  Unexpected HTTP response: com.sun.jersey.api.client.UniformInterfaceException: GET http://192.0.2.10:8775/latest/meta-data/ returned a response status of 403 Forbidden\n"]]}
  expect: {status: warn, host: c1, says: no success was seen}
- check: agent.metadata.requests
  edits:
    - {hosts: [c1], command: agent.log, failure: timeout}
  expect: {status: unknown, host: c1}
- check: agent.log.errors
  about: survived
  edits:
    - {hosts: [c1], command: agent.log, replace: [["+0900\n", "+0900\n2026.11.22 11:52:25.123 ERROR [main] o.m.Something - something went wrong\n"]]}
  expect: {status: pass, host: c1}
- check: agent.log.errors
  edits:
    - {hosts: [c1], command: agent.log, regex: [['^### .*midolman.log\n', "\\g<0>2026.11.22 12:12:50.123 WARN  [packet-worker-0] packet-processor - [cookie:7] Jump chain 7 does not exist\n2026.11.22 12:13:05.123 WARN  [packet-worker-0] packet-processor - [cookie:7] Jump chain 7 does not exist\n2026.11.22 12:13:20.123 WARN  [packet-worker-0] packet-processor - [cookie:7] Jump chain 7 does not exist\n2026.11.22 12:13:35.123 WARN  [packet-worker-0] packet-processor - [cookie:7] Jump chain 7 does not exist\n2026.11.22 12:13:50.123 WARN  [packet-worker-0] packet-processor - [cookie:7] Jump chain 7 does not exist\n"]]}
  expect: {status: warn, host: c1, says: "keeps logging (5 times in 60 s, last 17 s ago)"}
- check: agent.log.errors
  about: a few times
  edits:
    - {hosts: [c1], command: agent.log, regex: [['^### .*midolman.log\n', "\\g<0>2026.11.22 12:13:20.123 WARN  [packet-worker-0] packet-processor - [cookie:7] Jump chain 7 does not exist\n2026.11.22 12:13:35.123 WARN  [packet-worker-0] packet-processor - [cookie:7] Jump chain 7 does not exist\n2026.11.22 12:13:50.123 WARN  [packet-worker-0] packet-processor - [cookie:7] Jump chain 7 does not exist\n"]]}
  expect: {status: warn, host: c1, says: keeps logging}
- check: agent.log.errors
  about: it has stopped
  edits:
    - {hosts: [c1], command: agent.log, regex: [['^### .*midolman.log\n', "\\g<0>2026.11.22 12:09:50.123 WARN  [packet-worker-0] packet-processor - [cookie:7] Jump chain 7 does not exist\n2026.11.22 12:10:05.123 WARN  [packet-worker-0] packet-processor - [cookie:7] Jump chain 7 does not exist\n2026.11.22 12:10:20.123 WARN  [packet-worker-0] packet-processor - [cookie:7] Jump chain 7 does not exist\n2026.11.22 12:10:35.123 WARN  [packet-worker-0] packet-processor - [cookie:7] Jump chain 7 does not exist\n2026.11.22 12:10:50.123 WARN  [packet-worker-0] packet-processor - [cookie:7] Jump chain 7 does not exist\n"]]}
  expect: {status: pass, host: c1}
- check: agent.log.errors
  about: one event
  edits:
    - {hosts: [c1], command: agent.log, regex: [['^### .*midolman.log\n', "\\g<0>2026.11.22 12:13:50.123 WARN  [packet-worker-0] packet-processor - [cookie:7] Jump chain 7 does not exist\n2026.11.22 12:13:50.123 WARN  [packet-worker-0] packet-processor - [cookie:7] Jump chain 7 does not exist\n2026.11.22 12:13:50.123 WARN  [packet-worker-0] packet-processor - [cookie:7] Jump chain 7 does not exist\n2026.11.22 12:13:50.123 WARN  [packet-worker-0] packet-processor - [cookie:7] Jump chain 7 does not exist\n2026.11.22 12:13:50.123 WARN  [packet-worker-0] packet-processor - [cookie:7] Jump chain 7 does not exist\n"]]}
  expect: {status: pass, host: c1}
- check: agent.log.errors
  edits:
    - {hosts: [c1], command: agent.log, failure: timeout}
  expect: {status: unknown, host: c1}

- check: bgp.log.errors
  edits:
    - hosts: [g1]
      command: bgp.log
      append: |
        2026/11/22 12:12:50 BGP: 203.0.113.1: Malformed AS path, length is 6
        2026/11/22 12:13:05 BGP: 203.0.113.1: Malformed AS path, length is 6
        2026/11/22 12:13:20 BGP: 203.0.113.1: Malformed AS path, length is 6
        2026/11/22 12:13:35 BGP: 203.0.113.1: Malformed AS path, length is 6
        2026/11/22 12:13:50 BGP: 203.0.113.1: Malformed AS path, length is 6
  expect: {status: warn, host: g1, says: bgpd keeps logging}
- check: bgp.log.errors
  about: the session has its own check
  edits:
    - hosts: [g1]
      command: bgp.log
      append: |
        2026/11/22 12:12:50 BGP: 203.0.113.9 [Error] bgp_read_packet error: Connection reset by peer
        2026/11/22 12:13:05 BGP: 203.0.113.9 [Error] bgp_read_packet error: Connection reset by peer
        2026/11/22 12:13:20 BGP: 203.0.113.9 [Error] bgp_read_packet error: Connection reset by peer
        2026/11/22 12:13:35 BGP: 203.0.113.9 [Error] bgp_read_packet error: Connection reset by peer
        2026/11/22 12:13:50 BGP: 203.0.113.9 [Error] bgp_read_packet error: Connection reset by peer
  expect: {status: info, host: g1}
- check: bgp.log.errors
  edits:
    - {hosts: [g1], command: bgp.log, failure: timeout}
  expect: {status: unknown, host: g1}

- check: overlay.datapath.messages
  edits:
    - hosts: [c1]
      command: underlay.kernel_log
      append: |
        [863950.000000] openvswitch: midonet: deferred action limit reached, drop recirc action
        [863960.000000] openvswitch: midonet: deferred action limit reached, drop recirc action
        [863970.000000] openvswitch: midonet: deferred action limit reached, drop recirc action
        [863980.000000] openvswitch: midonet: deferred action limit reached, drop recirc action
        [863990.000000] openvswitch: midonet: deferred action limit reached, drop recirc action
  expect: {status: fail, host: c1, says: deferred action limit reached}
- check: overlay.datapath.messages
  about: a program probes for features
  edits:
    - hosts: [c1]
      command: underlay.kernel_log
      append: |
        [863990.000001] openvswitch: netlink: Key type 62 is out of range max 29
        [863990.000002] openvswitch: netlink: Key type 62 is out of range max 29
        [863990.000003] openvswitch: netlink: Key type 62 is out of range max 29
        [863990.000004] openvswitch: netlink: Key type 62 is out of range max 29
        [863990.000005] openvswitch: netlink: Key type 62 is out of range max 29
  expect: {status: info, host: c1}
- check: overlay.datapath.messages
  about: another datapath
  edits:
    - hosts: [c1]
      command: underlay.kernel_log
      append: |
        [863970.000000] openvswitch: ovs-system: deferred action limit reached, drop recirc action
        [863980.000000] openvswitch: ovs-system: deferred action limit reached, drop recirc action
        [863990.000000] openvswitch: ovs-system: deferred action limit reached, drop recirc action
  expect: {status: info, host: c1}
- check: overlay.datapath.messages
  about: a third datapath
  edits:
    - hosts: [c1]
      command: underlay.kernel_log
      append: |
        [863970.000000] openvswitch: ovs: recursion limit reached on datapath weave, probable configuration error
        [863980.000000] openvswitch: ovs: recursion limit reached on datapath weave, probable configuration error
        [863990.000000] openvswitch: ovs: recursion limit reached on datapath weave, probable configuration error
  expect: {status: info, host: c1}
- check: overlay.datapath.messages
  about: ours beside another
  edits:
    - hosts: [c1]
      command: underlay.kernel_log
      append: |
        [863970.000000] openvswitch: ovs: recursion limit reached on datapath midonet, probable configuration error
        [863970.000000] openvswitch: ovs-system: deferred action limit reached, drop recirc action
        [863980.000000] openvswitch: ovs: recursion limit reached on datapath midonet, probable configuration error
        [863980.000000] openvswitch: ovs-system: deferred action limit reached, drop recirc action
        [863990.000000] openvswitch: ovs: recursion limit reached on datapath midonet, probable configuration error
        [863990.000000] openvswitch: ovs-system: deferred action limit reached, drop recirc action
  expect: {status: fail, host: c1, says: datapath midonet}
- check: overlay.datapath.messages
  about: a port of another datapath
  edits:
    - {hosts: [c1], command: underlay.ip_link, regex: [["(eth0: .*) state", '\1 master ovs-system state']]}
    - hosts: [c1]
      command: underlay.kernel_log
      append: |
        [863970.000000] openvswitch: eth0: dropped over-mtu packet: 1600 > 1500
        [863980.000000] openvswitch: eth0: dropped over-mtu packet: 1600 > 1500
        [863990.000000] openvswitch: eth0: dropped over-mtu packet: 1600 > 1500
  expect: {status: info, host: c1}
- check: overlay.datapath.messages
  edits:
    - {hosts: [c1], command: underlay.kernel_log, failure: timeout}
  expect: {status: unknown, host: c1}

- check: nsdb.zookeeper.connect
  edits:
    - {hosts: [c1], command: nsdb.zookeeper_connect, replace: [[10.0.0.16 2181 open, 10.0.0.16 2181 refused]]}
  expect: {status: warn, host: c1, says: refused}
- check: nsdb.zookeeper.connect
  edits:
    - {hosts: [c1], command: nsdb.zookeeper_connect, replace: [[2181 open, 2181 timeout]]}
  expect: {status: fail, host: c1, says: timeout}
- check: nsdb.zookeeper.connect
  about: one probe is lost
  edits:
    - {hosts: [c1], command: nsdb.zookeeper_connect, stdout: "connect 10.0.0.16 2181 timeout\n"}
  expect: {status: warn, host: c1}
- check: nsdb.zookeeper.connect
  edits:
    - {hosts: [c1], command: nsdb.zookeeper_connect, failure: timeout}
  expect: {status: unknown, host: c1}

- check: nsdb.zookeeper.session
  edits:
    - {hosts: [c1], command: nsdb.sessions, stdout: "", exit_code: 0}
  expect: {status: fail, host: c1}
- check: nsdb.zookeeper.session
  edits:
    - hosts: [c1]
      command: agent.watchdog_log
      append: |
        [wdog] Sun Nov 22 12:04:25 2026 Child died with status 114
        [wdog] Sun Nov 22 12:05:25 2026 Child died with status 114
        [wdog] Sun Nov 22 12:06:25 2026 Child died with status 114
        [wdog] Sun Nov 22 12:07:25 2026 Child died with status 114
        [wdog] Sun Nov 22 12:08:25 2026 Child died with status 114
    - {hosts: [c1], command: nsdb.sessions, stdout: "", exit_code: 0}
  expect: {status: skipped, host: c1, says: another reason}
- check: nsdb.zookeeper.session
  about: ended for want of ZooKeeper
  edits:
    - hosts: [c1]
      command: agent.watchdog_log
      append: |
        [wdog] Sun Nov 22 12:04:25 2026 Child died with status 29
        [wdog] Sun Nov 22 12:05:25 2026 Child died with status 29
        [wdog] Sun Nov 22 12:06:25 2026 Child died with status 29
        [wdog] Sun Nov 22 12:07:25 2026 Child died with status 29
        [wdog] Sun Nov 22 12:08:25 2026 Child died with status 29
    - {hosts: [c1], command: nsdb.sessions, stdout: "", exit_code: 0}
  expect: {status: fail, host: c1}
- check: nsdb.zookeeper.session
  edits:
    - {hosts: [c1], command: nsdb.sessions, failure: timeout}
  expect: {status: unknown, host: c1}

- check: nsdb.events.expired
  edits:
    - {hosts: [c1], command: agent.log, append: "2026.11.22 10:14:17.123 c1 INFO  org.midonet.event.agent.Nsdb - DISCONNECT Disconnected. \n2026.11.22 11:53:25.123 c1 WARN  org.midonet.event.agent.Nsdb - DISCONNECT Disconnected. \n2026.11.22 12:03:25.123 c1 WARN  org.midonet.event.agent.Nsdb - DISCONNECT Disconnected. \n2026.11.22 12:11:25.123 c1 WARN  org.midonet.event.agent.Nsdb - DISCONNECT Disconnected. \n2026.11.22 12:11:27.123 c1 INFO  org.midonet.event.agent.Nsdb - CONNECT Connected to the NSDB cluster. \n"}
  expect: {status: warn, host: c1, says: 3 times within an hour}
- check: nsdb.events.expired
  about: it is still lost
  edits:
    - {hosts: [c1], command: agent.log, append: "2026.11.22 10:14:17.123 c1 INFO  org.midonet.event.agent.Nsdb - CONNECT Connected. \n2026.11.22 12:11:25.123 c1 WARN  org.midonet.event.agent.Nsdb - CONN_EXPIRE Connection expired. \n"}
  expect: {status: warn, host: c1, says: "last event: expired"}
- check: nsdb.events.expired
  about: lost once and back
  edits:
    - {hosts: [c1], command: agent.log, append: "2026.11.22 10:14:17.123 c1 INFO  org.midonet.event.agent.Nsdb - CONNECT Connected. \n2026.11.22 12:11:25.123 c1 WARN  org.midonet.event.agent.Nsdb - DISCONNECT Disconnected. \n2026.11.22 12:11:27.123 c1 INFO  org.midonet.event.agent.Nsdb - CONNECT Connected to the NSDB cluster. \n"}
  expect: {status: pass, host: c1}
- check: nsdb.events.expired
  about: without an event log
  edits:
    - {hosts: [c1], command: agent.log, stdout: "1795317247 2026.11.22 12:14:07 +0900\n### /var/log/midolman/midolman.log from 2026-11-21 15:14:07\n"}
  expect: {status: skipped, host: c1}
- check: nsdb.events.expired
  edits:
    - {hosts: [c1], command: agent.log, failure: timeout}
  expect: {status: unknown, host: c1}

- check: nsdb.cassandra.connect
  edits:
    - {hosts: [c1], command: nsdb.cassandra_connect, replace: [[10.0.0.19 9042 open, 10.0.0.19 9042 refused]]}
  expect: {status: warn, host: c1}
- check: nsdb.cassandra.connect
  edits:
    - {hosts: [c1], command: nsdb.cassandra_connect, failure: timeout}
  expect: {status: unknown, host: c1}

- check: zookeeper.process
  edits:
    - {hosts: [z1], command: [zookeeper.ruok, zookeeper.srvr, zookeeper.mntr, zookeeper.isro], failure: timeout}
    - {hosts: [z1], command: agent.processes, replace: [[org.apache.zookeeper.server.quorum.QuorumPeerMain, org.example.Other]]}
  expect: {status: fail, host: z1}
- check: zookeeper.process
  about: a peer stopped before it
  edits:
    - {hosts: [z1], command: [zookeeper.ruok, zookeeper.srvr, zookeeper.mntr, zookeeper.isro], failure: timeout}
    - {hosts: [z1], command: agent.processes, replace: [[org.apache.zookeeper.server.quorum.QuorumPeerMain, org.example.Other]]}
    - {hosts: [z1], command: zookeeper.log, append: "2026-11-22 12:13:40,279 - WARN  [RecvWorker:1:QuorumCnxManager$RecvWorker@1402] - Connection broken for id 1, my id = 2\njava.io.EOFException\n"}
  expect: {status: fail, host: z1, never_says: its log says, fix_says: Read the end}
- check: zookeeper.process
  about: something responds
  edits:
    - {hosts: [z1], command: agent.processes, replace: [[org.apache.zookeeper.server.quorum.QuorumPeerMain, org.example.Other]]}
  expect: {status: pass, host: z1}

- check: zookeeper.access
  edits:
    - {hosts: [z1], command: zookeeper.cons, regex: [['^.*sid=.*\n', ""]]}
    - {hosts: [z1], command: zookeeper.config, replace: [[clientPort=, "enforce.auth.enabled=true\nclientPort="]]}
  expect: {status: fail, host: z1}
- check: zookeeper.access
  about: the clients have credentials
  edits:
    - {hosts: [z1], command: zookeeper.cons, regex: [['^.*sid=.*\n', ""]]}
    - {hosts: [z1, z2, z3], command: zookeeper.config, replace: [[clientPort=, "enforce.auth.enabled=true\nclientPort="]]}
  expect: {status: pass, host: z1}
- check: zookeeper.access
  edits:
    - {hosts: [z1], command: zookeeper.config, failure: timeout}
  expect: {status: unknown, host: z1}

- check: zookeeper.process
  edits:
    - {hosts: [z1], command: [zookeeper.ruok, zookeeper.srvr, zookeeper.mntr, zookeeper.isro], failure: timeout}
    - {hosts: [z1], command: agent.processes, failure: timeout}
  expect: {status: unknown, host: z1}

- check: zookeeper.config.files
  edits:
    - {hosts: [z1], command: agent.processes, replace: [[org.apache.zookeeper.server.quorum.QuorumPeerMain, org.example.Other]]}
    - {hosts: [z1], command: [zookeeper.ruok, zookeeper.srvr, zookeeper.mntr, zookeeper.isro], failure: timeout}
    - {hosts: [z1], command: agent.files, replace: [[/etc/zookeeper/conf/zoo.cfg, /etc/zookeeper/conf/zoo.cfg.old]]}
  expect: {status: fail, host: z1, says: no zoo.cfg}
- check: zookeeper.config.files
  about: kept elsewhere
  edits:
    - {hosts: [z1], command: agent.files, replace: [[/etc/zookeeper/conf/zoo.cfg, /etc/zookeeper/conf/zoo.cfg.old]]}
  expect: {status: skipped, host: z1}
- check: zookeeper.config.files
  edits:
    - {hosts: [z1], command: agent.files, failure: timeout}
  expect: {status: unknown, host: z1}

- check: zookeeper.ruok
  edits:
    - {hosts: [z1], command: underlay.sockets, stdout: "Netid State Recv-Q Send-Q Local Address:Port Peer Address:Port\ntcp LISTEN 0 50 *:22 *:* users:((\"sshd\",pid=9,fd=3))\n"}
    - {hosts: [z1], command: zookeeper.ruok, stdout: "", exit_code: 1, stderr: "connect: Connection refused\n"}
  expect: {status: fail, host: z1}
- check: zookeeper.ruok
  about: it listens elsewhere
  edits:
    - {hosts: [z1], command: zookeeper.ruok, stdout: "", exit_code: 1, stderr: "connect: Connection refused\n"}
  expect: {status: unknown, host: z1}
- check: zookeeper.ruok
  edits:
    - {hosts: [z1], command: zookeeper.ruok, stdout: "ruok is not executed because it is not in the whitelist.\n"}
  expect: {status: info, host: z1}
- check: zookeeper.ruok
  about: one probe is lost
  edits:
    - {hosts: [z1], command: zookeeper.ruok, stdout: "", exit_code: 1}
  expect: {status: info, host: z1, says: is serving}
- check: zookeeper.ruok
  edits:
    - {hosts: [z1], command: zookeeper.ruok, failure: timeout}
  expect: {status: unknown, host: z1}

- check: zookeeper.mode
  edits:
    - {hosts: [z1], command: [zookeeper.srvr, zookeeper.mntr], stdout: "This ZooKeeper instance is not currently serving requests\n"}
  expect: {status: fail, host: z1}
- check: zookeeper.mode
  about: alone
  edits:
    - {hosts: [z1], command: [zookeeper.srvr, zookeeper.mntr], replace: [[follower, standalone]]}
  expect: {status: fail, host: z1}
- check: zookeeper.mode
  about: one word says so
  edits:
    - {hosts: [z1], command: zookeeper.srvr, stdout: "This ZooKeeper instance is not currently serving requests\n"}
  expect: {status: fail, host: z1}

- check: zookeeper.quorum
  about: a standalone server is not a voter
  edits:
    - {hosts: [z1], command: [zookeeper.srvr, zookeeper.mntr], replace: [[follower, standalone]]}
  expect: {status: warn, host: fleet, says: z1}

- check: zookeeper.mode
  edits:
    - {hosts: [z1], command: [zookeeper.ruok, zookeeper.srvr, zookeeper.mntr, zookeeper.isro], stdout: "", exit_code: 69, stderr: no tool for TCP here}
  expect: {status: unknown, host: z1}

- check: zookeeper.separate
  edits:
    - {hosts: [z1, z3], command: [zookeeper.srvr, zookeeper.mntr], replace: [[follower, standalone]]}
  expect: {status: fail, host: fleet, says: "z1, z3 each run standalone"}
- check: zookeeper.separate
  edits:
    - {hosts: [z1, z2, z3], command: [zookeeper.srvr, zookeeper.mntr], failure: timeout}
  expect: {status: unknown, host: fleet}

- check: zookeeper.sessions
  edits:
    - {hosts: [c1, c2, c3, g1, g2], command: nsdb.sessions, stdout: "", exit_code: 0}
  expect: {status: fail, host: fleet, says: none of the 5 agents}
- check: zookeeper.sessions
  edits:
    - {hosts: [c1, c2, c3, g1, g2], command: nsdb.sessions, failure: timeout}
  expect: {status: unknown, host: fleet, says: timed out}

- check: zookeeper.quorum
  edits:
    - {hosts: [z1, z2], command: [zookeeper.srvr, zookeeper.mntr, zookeeper.isro], stdout: "This ZooKeeper instance is not currently serving requests\n"}
  expect: {status: fail, host: fleet}
- check: zookeeper.quorum
  edits:
    - {hosts: [z1], command: [zookeeper.srvr, zookeeper.mntr, zookeeper.isro], stdout: "This ZooKeeper instance is not currently serving requests\n"}
  expect: {status: warn, host: fleet, says: z1}
- check: zookeeper.quorum
  about: the others are unresponsive
  host_states: {z2: not_reached, z3: not_reached}
  edits:
    - {hosts: [z1], command: [zookeeper.srvr, zookeeper.mntr, zookeeper.isro], stdout: "This ZooKeeper instance is not currently serving requests\n"}
  expect: {status: warn, host: fleet, says: cannot tell whether the others have a quorum}
- check: zookeeper.quorum
  edits:
    - {hosts: [z2, z3], command: [zookeeper.ruok, zookeeper.srvr, zookeeper.mntr, zookeeper.isro], stdout: "", exit_code: 69, stderr: no tool for TCP here}
  expect: {status: unknown, host: fleet, says: no tool}

- check: zookeeper.config.ensemble
  about: other list
  edits:
    - {hosts: [z1], command: zookeeper.config, replace: [[server.3=10.0.0.18, server.3=10.0.0.99]]}
  expect: {status: fail, host: z1}
- check: zookeeper.config.ensemble
  about: same number
  edits:
    - {hosts: [z1], command: zookeeper.config, replace: [["### myid\n1\n", "### myid\n2\n"]]}
  expect: {status: fail, host: z1}
- check: zookeeper.config.ensemble
  edits:
    - {hosts: [z1], command: zookeeper.config, failure: timeout}
  expect: {status: unknown, host: z1}

- check: zookeeper.peer_ports
  edits:
    - {hosts: [z3], command: zookeeper.peers, replace: [[10.0.0.16 3888 open, 10.0.0.16 3888 timeout]]}
    - {hosts: [z2], command: zookeeper.peers, replace: [[10.0.0.16 3888 open, 10.0.0.16 3888 timeout]]}
  expect: {status: fail, host: z1, says: "z2, z3 cannot connect to the election port of z1 (timeout)"}
- check: zookeeper.peer_ports
  about: one of two
  edits:
    - {hosts: [z2], command: zookeeper.peers, replace: [[10.0.0.16 3888 open, 10.0.0.16 3888 refused Connection refused]]}
  expect: {status: warn, host: z1, says: refused}
- check: zookeeper.peer_ports
  about: who reaches nobody is no witness
  edits:
    - {hosts: [z2], command: zookeeper.peers, replace: [[" open", " timeout"]]}
  expect: {status: pass, host: z1}
- check: zookeeper.peer_ports
  about: nobody reaches anybody
  edits:
    - {hosts: [z1, z2, z3], command: zookeeper.peers, replace: [[" open", " timeout"]]}
  expect: {status: unknown, host: z1, says: no connected voter}
- check: zookeeper.peer_ports
  edits:
    - {hosts: [z2, z3], command: zookeeper.peers, failure: timeout}
  expect: {status: unknown, host: z1}

- check: zookeeper.followers
  edits:
    - {hosts: [z2], command: zookeeper.mntr, replace: [["zk_synced_followers\t2", "zk_synced_followers\t1"]]}
  expect: {status: warn, host: fleet, says: z2 has only 1 of 2 followers}
- check: zookeeper.followers
  edits:
    - {hosts: [z2], command: zookeeper.mntr, failure: timeout}
  expect: {status: unknown, host: fleet, says: mntr}

- check: zookeeper.replica.data
  edits:
    - {hosts: [z1], command: [zookeeper.srvr], replace: [["count: 1234", "count: 1237"]]}
  expect: {status: fail, host: z1, says: "1237 nodes, against 1234"}
- check: zookeeper.replica.data
  about: in one sample
  edits:
    - {hosts: [z1], command: [zookeeper.srvr], rounds: [1], replace: [["count: 1234", "count: 1237"]]}
  expect: {status: pass, host: z1}
- check: zookeeper.replica.data
  edits:
    - {hosts: [z1], command: [zookeeper.srvr], regex: [["Zxid: .*", "Zxid: 0x1a00009999"]]}
  expect: {status: fail, host: z1, says: its leader}
- check: zookeeper.replica.data
  edits:
    - {hosts: [z1], command: [zookeeper.ruok, zookeeper.srvr, zookeeper.mntr, zookeeper.isro], stdout: "?\n"}
  expect: {status: unknown, host: z1}

- check: zookeeper.replica.progress
  edits:
    - {hosts: [z1], command: [zookeeper.srvr], regex: [["Zxid: .*", "Zxid: 0x1a00000001"]]}
  expect: {status: fail, host: z1, says: serves old data}
- check: zookeeper.replica.progress
  edits:
    - {hosts: [z1], command: [zookeeper.srvr], replace: [["0x1a0000004", "0x1a0000001"]]}
  expect: {status: warn, host: z1, says: lags}
- check: zookeeper.replica.progress
  about: it caught up
  edits:
    - {hosts: [z1], command: [zookeeper.srvr], rounds: [1], regex: [["Zxid: .*", "Zxid: 0x1a00000001"]]}
  expect: {status: pass, host: z1}
- check: zookeeper.replica.progress
  edits:
    - {hosts: [z1], command: [zookeeper.ruok, zookeeper.srvr, zookeeper.mntr, zookeeper.isro], stdout: "?\n"}
  expect: {status: unknown, host: z1}

- check: zookeeper.outstanding
  edits:
    - {hosts: [z1], command: [zookeeper.srvr], replace: [["Outstanding: 0", "Outstanding: 64"]]}
  expect: {status: fail, host: z1, says: 64 requests}
- check: zookeeper.outstanding
  edits:
    - {hosts: [z1], command: [zookeeper.srvr], replace: [["Outstanding: 0", "Outstanding: 24"]]}
  expect: {status: warn, host: z1}
- check: zookeeper.outstanding
  about: for a moment
  edits:
    - {hosts: [z1], command: [zookeeper.srvr], rounds: [1], replace: [["Outstanding: 0", "Outstanding: 64"]]}
  expect: {status: pass, host: z1}
- check: zookeeper.outstanding
  about: the first sample was lost
  edits:
    - {hosts: [z1], command: zookeeper.srvr, rounds: [2], replace: [["Outstanding: 0", "Outstanding: 64"]]}
    - {hosts: [z1], command: zookeeper.srvr, rounds: [1], failure: timeout}
    - {hosts: [z1], command: zookeeper.mntr, failure: timeout}
  expect: {status: unknown, host: z1}

- check: zookeeper.clients_present
  edits:
    - {hosts: [z1, z2, z3], command: zookeeper.cons, regex: [['/172\.16\.0\.1[123]:', "/192.0.2.11:"]]}
  expect: {status: warn, host: c1, says: running on c1}
- check: zookeeper.clients_present
  about: one server has it
  edits:
    - {hosts: [z2, z3], command: zookeeper.cons, regex: [['/172\.16\.0\.1[123]:', "/192.0.2.11:"]]}
  expect: {status: pass, host: c1}
- check: zookeeper.clients_present
  about: only just started
  edits:
    - {hosts: [c1], command: agent.processes, replace: [["02:00:00 /usr/bin/java", "00:40 /usr/bin/java"]]}
    - {hosts: [z1, z2, z3], command: zookeeper.cons, regex: [['/172\.16\.0\.1[123]:', "/192.0.2.11:"]]}
  expect: {status: skipped, host: c1}
- check: zookeeper.clients_present
  about: of the third nobody knows
  edits:
    - {hosts: [z3], command: zookeeper.cons, failure: timeout}
    - {hosts: [z1, z2], command: zookeeper.cons, regex: [['/172\.16\.0\.1[123]:', "/192.0.2.11:"]]}
  expect: {status: unknown, host: c1, says: z3 did not list}

- check: zookeeper.latency
  edits:
    - {hosts: [z1], command: zookeeper.request, stdout: "700 ms\n"}
  expect: {status: fail, host: z1, says: 700 ms}
- check: zookeeper.latency
  edits:
    - {hosts: [z1], command: zookeeper.request, stdout: "120 ms\n"}
  expect: {status: warn, host: z1}
- check: zookeeper.latency
  about: it was slow after its start
  edits:
    - {hosts: [z1], command: zookeeper.srvr, replace: [[0/1/120, 0/700/900]]}
  expect: {status: pass, host: z1}
- check: zookeeper.latency
  edits:
    - {hosts: [z1], command: [zookeeper.request, zookeeper.cons], failure: timeout}
  expect: {status: unknown, host: z1}
- check: zookeeper.latency
  edits:
    - {hosts: [z1], command: [zookeeper.srvr, zookeeper.mntr, zookeeper.isro, zookeeper.ruok], stdout: "", exit_code: 69, stderr: no tool for TCP here}
  expect: {status: unknown, host: z1}

- check: zookeeper.connections
  edits:
    - {hosts: [z1], command: zookeeper.conf, replace: [[maxClientCnxns=60, maxClientCnxns=1]]}
  expect: {status: fail, host: z1, says: 1 of its 1 allowed}
- check: zookeeper.connections
  about: no limit
  edits:
    - {hosts: [z1], command: zookeeper.conf, replace: [[maxClientCnxns=60, maxClientCnxns=0]]}
  expect: {status: pass, host: z1}
- check: zookeeper.connections
  about: only the log tells
  edits:
    - {hosts: [z1], command: zookeeper.cons, failure: timeout}
    - {hosts: [z1], command: zookeeper.log, append: "2026-11-22 12:13:37,120 [myid:1] - WARN  [NIOServerCxnFactory.AcceptThread:0.0.0.0/0.0.0.0:2181:NIOServerCnxnFactory@300] - Too many connections from /10.0.0.11 - max is 60\n"}
  expect: {status: fail, host: z1, says: all of}
- check: zookeeper.connections
  about: what was is over
  edits:
    - {hosts: [z1], command: zookeeper.log, append: "2026-11-22 12:04:07,120 [myid:1] - WARN  [NIOServerCxnFactory.AcceptThread:0.0.0.0/0.0.0.0:2181:NIOServerCnxnFactory@300] - Too many connections from /10.0.0.11 - max is 60\n"}
  expect: {status: pass, host: z1}
- check: zookeeper.connections
  edits:
    - {hosts: [z1], command: zookeeper.cons, failure: timeout}
  expect: {status: unknown, host: z1}
- check: zookeeper.connections
  edits:
    - {hosts: [z1], command: zookeeper.conf, failure: timeout}
  expect: {status: unknown, host: z1}

- check: zookeeper.log.errors
  about: both serve by now
  edits:
    - {hosts: [z2], command: zookeeper.log, append: "2026-11-22 12:13:37,000 [myid:2] - WARN  [WorkerSender[myid=2]:QuorumCnxManager@382] - Cannot open channel to 1 at election address /10.0.0.16:3888\n"}
  expect: {status: pass, host: z2}
- check: zookeeper.log.errors
  about: only once
  edits:
    - {hosts: [z2], command: zookeeper.log, append: "2026-11-22 12:13:37,000 [myid:2] - WARN  [WorkerSender[myid=2]:QuorumCnxManager@382] - Cannot open channel to 4 at election address /10.0.0.99:3888\n"}
  expect: {status: pass, host: z2}
- check: zookeeper.log.errors
  edits:
    - {hosts: [z2], command: zookeeper.log, append: "2026-11-22 12:13:37,000 [myid:2] - ERROR [SyncThread:2:SyncRequestProcessor@183] - Severe: java.io.IOException: No space left on device\n"}
  expect: {status: warn, host: z2, name: disk_full, says: No space left}
- check: zookeeper.log.errors
  about: what was is over
  edits:
    - {hosts: [z2], command: zookeeper.log, append: "2026-11-22 12:03:37,000 [myid:2] - WARN  [WorkerSender[myid=2]:QuorumCnxManager@382] - Cannot open channel to 1 at election address /10.0.0.16:3888\n"}
  expect: {status: pass, host: z2}
- check: zookeeper.log.errors
  about: somebody hung up
  edits:
    - {hosts: [z2], command: zookeeper.log, append: "2026-11-22 12:13:37,000 [myid:2] - WARN  [z2/10.0.0.17:3888:QuorumCnxManager@397] - Exception reading or writing challenge: java.io.EOFException\n"}
  expect: {status: pass, host: z2}
- check: zookeeper.log.errors
  about: it reaches back too short
  edits:
    - {hosts: [z2], command: zookeeper.log, regex: [['^(### .*)\n(?:20.*\n)*', '\1 from 2026-11-22 12:12:25\n']]}
  expect: {status: unknown, host: z2, says: last 102 s}
- check: zookeeper.log.errors
  edits:
    - {hosts: [z2], command: zookeeper.log, failure: timeout}
  expect: {status: unknown, host: z2, says: zookeeper.log}

- check: zookeeper.disk
  about: relative dataDir
  edits:
    - {hosts: [z1], command: zookeeper.config, regex: [["^dataDir=.*", dataDir=./data]]}
  expect: {status: unknown, host: z1, says: "./data"}
- check: zookeeper.disk
  edits:
    - {hosts: [z1], command: underlay.filesystems, regex: [['\d{8} .*%(?= /var/lib)', "20511312 20511312         0     100%"]]}
  expect: {status: fail, host: z1, name: /var/lib/zookeeper}
- check: zookeeper.disk
  edits:
    - {hosts: [z1], command: underlay.filesystems, failure: timeout}
  expect: {status: unknown, host: z1}

- check: cassandra.process
  edits:
    - {hosts: [k1], command: cassandra.native_handshake, failure: timeout}
    - {hosts: [k1], command: agent.processes, replace: [[CassandraDaemon, Other]]}
  expect: {status: fail, host: k1}
- check: cassandra.process
  about: something responds
  edits:
    - {hosts: [k1], command: agent.processes, replace: [[CassandraDaemon, Other]]}
  expect: {status: pass, host: k1}
- check: cassandra.process
  edits:
    - {hosts: [k1], command: cassandra.native_handshake, failure: timeout}
    - {hosts: [k1], command: agent.processes, failure: timeout}
  expect: {status: unknown, host: k1}

- check: cassandra.config.files
  edits:
    - {hosts: [k1], command: agent.processes, replace: [[CassandraDaemon, Other]]}
    - {hosts: [k1], command: cassandra.native_handshake, failure: timeout}
    - {hosts: [k1], command: agent.files, replace: [[/etc/cassandra/cassandra.yaml, /etc/cassandra/cassandra.yaml.old]]}
  expect: {status: fail, host: k1, says: no cassandra.yaml}
- check: cassandra.config.files
  about: kept elsewhere
  edits:
    - {hosts: [k1], command: agent.files, replace: [[/etc/cassandra/cassandra.yaml, /etc/cassandra/cassandra.yaml.old]]}
  expect: {status: skipped, host: k1}
- check: cassandra.config.files
  edits:
    - {hosts: [k1], command: agent.files, failure: timeout}
  expect: {status: unknown, host: k1}

- check: cassandra.native_port
  edits:
    - {hosts: [k1], command: underlay.sockets, stdout: "Netid State Recv-Q Send-Q Local Address:Port Peer Address:Port\ntcp LISTEN 0 50 *:22 *:* users:((\"sshd\",pid=9,fd=3))\n"}
    - {hosts: [k1], command: cassandra.native_handshake, stdout: "", exit_code: 1, stderr: "connect: Connection refused\n"}
  expect: {status: fail, host: k1}
- check: cassandra.native_port
  about: it listens elsewhere
  edits:
    - {hosts: [k1], command: cassandra.native_handshake, stdout: "", exit_code: 1, stderr: "connect: Connection refused\n"}
  expect: {status: unknown, host: k1}
- check: cassandra.native_port
  about: by its own word
  edits:
    - {hosts: [k1], command: cassandra.nodetool_details, replace: [["Transport active: true", "Transport active: false"]]}
  expect: {status: fail, host: k1, says: nodetool}
- check: cassandra.native_port
  edits:
    - {hosts: [k1], command: cassandra.native_handshake, failure: timeout}
  expect: {status: unknown, host: k1}

- check: cassandra.ring
  edits:
    - {hosts: [k1, k2], command: cassandra.nodetool_status, replace: [[UN  10.0.0.20, DN  10.0.0.20]]}
  expect: {status: fail, host: k2}
- check: cassandra.ring
  edits:
    - {hosts: [k1, k2], command: cassandra.nodetool_status, replace: [[UN  10.0.0.20, UJ  10.0.0.20]]}
  expect: {status: warn, host: k2}
- check: cassandra.ring
  edits:
    - {hosts: [k1, k2], command: cassandra.nodetool_status, replace: [[UN  10.0.0.20, DN  10.0.0.20]]}
    - {hosts: [k2], command: cassandra.nodetool_details, replace: [["Gossip active    : true", "Gossip active    : false"]]}
  expect: {status: fail, host: k2, says: gossip is off, fix_says: enablegossip}
- check: cassandra.ring
  edits:
    - {hosts: [k1, k2], command: cassandra.nodetool_status, failure: timeout}
  expect: {status: unknown, host: k1}

- check: cassandra.config.cluster
  about: clients elsewhere do not reach it
  edits:
    - {hosts: [k1], command: cassandra.config, replace: [["rpc_address: 10.0.0.19", "rpc_address: 127.0.0.1"]]}
  expect: {status: fail, host: k1, says: 127.0.0.1}
- check: cassandra.config.cluster
  about: of two the one that is not called as usual
  edits:
    - {hosts: [k1], command: cassandra.config, replace: [["cluster_name: 'midonet'", "cluster_name: 'zz'"]]}
  expect: {status: fail, host: k1, says: cluster_name zz (most have midonet)}
- check: cassandra.config.cluster
  edits:
    - {hosts: [k1], command: cassandra.config, replace: [["listen_address: 10.0.0.19", "listen_address: 10.0.0.99"]]}
  expect: {status: fail, host: k1, says: which the host does not have}
- check: cassandra.config.cluster
  about: all addresses
  edits:
    - {hosts: [k1], command: cassandra.config, replace: [["rpc_address: 10.0.0.19", "rpc_address: 0.0.0.0"]]}
  expect: {status: pass, host: k1}
- check: cassandra.config.cluster
  edits:
    - {hosts: [k1], command: cassandra.config, replace: [['seeds: "10.0.0.19,10.0.0.20"', 'seeds: "10.9.9.9,127.0.0.1"']]}
  expect: {status: warn, host: k1, says: none of the seeds}
- check: cassandra.config.cluster
  about: one that the inventory does not name
  edits:
    - {hosts: [k1], command: cassandra.config, replace: [['seeds: "10.0.0.19,10.0.0.20"', 'seeds: "10.9.9.9,10.0.0.20"']]}
  expect: {status: pass, host: k1}
- check: cassandra.config.cluster
  edits:
    - {hosts: [k1], command: cassandra.config, failure: timeout}
  expect: {status: unknown, host: k1}

- check: cassandra.log.errors
  edits:
    - {hosts: [k1], command: cassandra.log, append: "ERROR [CompactionExecutor:4] 2026-11-22 12:13:37,000 CassandraDaemon.java:199 - Exception in thread\n"}
  expect: {status: info, host: k1, says: Exception in thread}
- check: cassandra.log.errors
  edits:
    - {hosts: [k1], command: cassandra.log, append: "ERROR [CompactionExecutor:4] 2026-11-22 12:13:37,000 CassandraDaemon.java:199 - FSWriteError in /var/lib/cassandra\n"}
  expect: {status: warn, host: k1, says: FSWriteError}
- check: cassandra.log.errors
  about: what was is over
  edits:
    - {hosts: [k1], command: cassandra.log, append: "ERROR [CompactionExecutor:4] 2026-11-22 11:13:37,000 CassandraDaemon.java:199 - Exception in thread\n"}
  expect: {status: pass, host: k1}
- check: cassandra.log.errors
  about: another node is down
  edits:
    - {hosts: [k1], command: cassandra.log, append: "INFO  [GossipTasks:1] 2026-11-22 12:13:37,000 Gossiper.java:962 - InetAddress /10.0.0.20 is now DOWN\n"}
  expect: {status: pass, host: k1}
- check: cassandra.log.errors
  edits:
    - {hosts: [k1], command: cassandra.log, failure: timeout}
  expect: {status: unknown, host: k1}

- check: cassandra.disk
  edits:
    - {hosts: [k1], command: underlay.filesystems, regex: [['\d{8} .*%(?= /var/lib)', "20511312 19485746   1025566      95%"]]}
  expect: {status: fail, host: k1}
- check: cassandra.disk
  edits:
    - {hosts: [k1], command: underlay.filesystems, failure: timeout}
  expect: {status: unknown, host: k1}

- check: api.process
  edits:
    - {hosts: [a1], command: api.http, stdout: "", exit_code: 0, stderr: "connect: Connection refused\n"}
    - {hosts: [a1], command: agent.processes, replace: [[org.midonet.cluster.ClusterNode, org.example.Other]]}
  expect: {status: fail, host: a1, fix_says: "`service midonet-cluster start`"}
- check: api.process
  about: it ended itself
  edits:
    - {hosts: [a1], command: api.http, stdout: "", exit_code: 0, stderr: "connect: Connection refused\n"}
    - hosts: [a1]
      command: api.log
      append: |
        2026.11.22 12:13:34.000 ERROR [nsdb-1] nsdb Backend connection is lost after being disconnected for 30000 milliseconds: shutting down
        2026.11.22 12:13:43.000 ERROR [shutdownHook1] vxgw Failed to shutdown executor
        java.lang.IllegalStateException: instance must be started before calling this method
    - {hosts: [a1], command: agent.processes, replace: [[org.midonet.cluster.ClusterNode, org.example.Other]]}
  expect: {status: fail, host: a1, says: "its log says (33 s ago): Backend connection is lost after being disconnected for 30000 milliseconds: shutting down"}
- check: api.process
  about: it ended itself after many errors
  edits:
    - {hosts: [a1], command: api.http, stdout: "", exit_code: 0, stderr: "connect: Connection refused\n"}
    - hosts: [a1]
      command: api.log
      append: |
        2026.11.22 12:13:42.000 ERROR [Curator-Framework-0] ConnectionState Connection timed out for connection string (127.0.0.1:2181) and timeout (15000) / elapsed (39892)
        2026.11.22 12:13:43.000 WARN [shutdownHook1] minion Failed to stop minion containers
        java.lang.IllegalStateException: instance must be started before calling this method
    - {hosts: [a1], command: agent.processes, replace: [[org.midonet.cluster.ClusterNode, org.example.Other]]}
  expect: {status: fail, host: a1, says: "its log says (25 s ago): Connection timed out"}
- check: api.process
  about: something responds
  edits:
    - {hosts: [a1], command: agent.processes, replace: [[org.midonet.cluster.ClusterNode, org.example.Other]]}
  expect: {status: pass, host: a1}
- check: api.process
  edits:
    - {hosts: [a1], command: agent.processes, failure: timeout}
  expect: {status: unknown, host: a1}

- check: api.config.files
  edits:
    - {hosts: [a1], command: agent.processes, replace: [[org.midonet.cluster.ClusterNode, org.example.Other]]}
    - {hosts: [a1], command: api.http, stdout: "", exit_code: 0, stderr: "connect: Connection refused\n"}
    - {hosts: [a1], command: agent.files, replace: [[/etc/midonet/midonet.conf, /etc/midonet/midonet.conf.old]]}
  expect: {status: fail, host: a1, says: midonet.conf}
- check: api.config.files
  about: kept elsewhere
  edits:
    - {hosts: [a1], command: agent.files, replace: [[/etc/midonet/midonet.conf, /etc/midonet/midonet.conf.old]]}
  expect: {status: skipped, host: a1}
- check: api.config.files
  edits:
    - {hosts: [a1], command: agent.files, failure: timeout}
  expect: {status: unknown, host: a1}

- check: api.http
  edits:
    - {hosts: [a1], command: api.http, replace: [[401 Unauthorized, 500 Server Error]]}
  expect: {status: fail, host: a1}
- check: api.http
  about: open to everybody
  edits:
    - {hosts: [a1], command: api.http, replace: [[401 Unauthorized, 200 OK]]}
  expect: {status: pass, host: a1}
- check: api.http
  about: the web application is not there
  edits:
    - {hosts: [a1], command: api.http, stdout: "HTTP/1.1 404 Not Found\r\nServer: Apache-Coyote/1.1\r\nContent-Length: 0\r\n\r\n"}
  expect: {status: fail, host: a1, says: has not started}
- check: api.http
  about: no database
  edits:
    - {hosts: [a1], command: api.http, stdout: "HTTP/1.1 503 Service Unavailable\r\n\r\n{\"message\":\"Can not access topology information\",\"code\":503}"}
  expect: {status: fail, host: a1, says: cannot read the network state database}
- check: api.http
  about: it hangs
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, failure: timeout}
    - {hosts: [a1], command: api.http, stdout: "", state: failed, exit_code: 1}
  expect: {status: fail, host: a1, says: accepts requests but does not respond to them}

- check: api.auth
  about: open to anyone
  edits:
    - {hosts: [a1], command: api.http, replace: [[401 Unauthorized, 200 OK]]}
  expect: {status: warn, host: a1, says: open to anyone}

- check: api.http
  about: refused
  edits:
    - {hosts: [a1], command: underlay.sockets, stdout: "Netid State Recv-Q Send-Q Local Address:Port Peer Address:Port\ntcp LISTEN 0 50 *:22 *:* users:((\"sshd\",pid=9,fd=3))\n"}
    - {hosts: [a1], command: api.http, stdout: "", exit_code: 1, stderr: "connect: Connection refused\n"}
  expect: {status: fail, host: a1}
- check: api.http
  about: it listens elsewhere
  edits:
    - {hosts: [a1], command: api.http, stdout: "", exit_code: 1, stderr: "connect: Connection refused\n"}
  expect: {status: unknown, host: a1}
- check: api.http
  edits:
    - {hosts: [a1], command: api.http, failure: timeout}
  expect: {status: unknown, host: a1}

- check: api.log.errors
  edits:
    - {hosts: [a1], command: api.log, append: "2026.11.22 12:13:37.000 ERROR [main] o.m.c.ClusterNode Backend session has expired: shutting down\n"}
  expect: {status: info, host: a1, says: Backend session has expired}
- check: api.log.errors
  about: what was is over
  edits:
    - {hosts: [a1], command: api.log, append: "2026.11.22 11:13:37.000 ERROR [main] o.m.c.ClusterNode Backend session has expired: shutting down\n"}
  expect: {status: pass, host: a1}
- check: api.log.errors
  about: of no known kind
  edits:
    - {hosts: [a1], command: api.log, append: "2026.11.22 12:13:37.000 ERROR [qtp-12] o.m.c.r.ResourceUris no such port\n"}
  expect: {status: info, host: a1}
- check: api.log.errors
  about: a loss that may have just begun
  edits:
    - {hosts: [a1], command: api.log, append: "2026.11.22 12:13:57.000 ERROR [qtp-12] o.m.c.r.PortResource Failed to generate tunnel key\n"}
  expect: {status: warn, host: a1}
- check: api.log.errors
  edits:
    - {hosts: [a1], command: api.log, failure: timeout}
  expect: {status: unknown, host: a1}

- check: topology.router.state
  edits:
    - {hosts: [a1], command: topology.nsdb, nodes: [{kind: Router, id: 5a7d6f1e-33c2-4d0e-90a2-17d1e0000001, set: {admin_state_up: false}}]}
  expect: {status: fail, host: fleet}
- check: topology.router.state
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, failure: timeout}
  expect: {status: unknown, host: fleet}

- check: topology.port.admin
  edits:
    - {hosts: [a1], command: topology.nsdb, nodes: [{kind: Port, id: 14f2c21f, set: {admin_state_up: false}}]}
  expect: {status: fail, host: g1}
- check: topology.port.admin
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, failure: timeout}
  expect: {status: unknown, host: fleet}

- check: bgp.namespace
  edits:
    - {hosts: [g1], command: bgp.namespaces, stdout: "", exit_code: 0}
  expect: {status: fail, host: g1}
- check: bgp.namespace
  edits:
    - {hosts: [g1], command: bgp.namespaces, failure: timeout}
  expect: {status: unknown, host: g1}

- check: bgp.process
  edits:
    - {hosts: [g1], command: bgp.namespaces, regex: [['.*/quagga/bgpd .*\n', ""]]}
  expect: {status: fail, host: g1, fix_says: must be failing as it starts}
- check: bgp.process
  edits:
    - {hosts: [g1], command: bgp.namespaces, failure: timeout}
  expect: {status: unknown, host: g1}

- check: bgp.ns.link
  edits:
    - {hosts: [g1], command: bgp.links, replace: [["_m@if45: <BROADCAST,MULTICAST,UP,LOWER_UP>", "_m@if45: <BROADCAST,MULTICAST>"]]}
  expect: {status: fail, host: g1, says: bgp-14f2c21_m}
- check: bgp.ns.link
  about: the kernel's own
  edits:
    - {hosts: [g1], command: bgp.links, append: "90: sit0@NONE: <NOARP> mtu 1480 qdisc noop state DOWN mode DEFAULT group default qlen 1000\n    link/sit 0.0.0.0 brd 0.0.0.0\n"}
  expect: {status: pass, host: g1}
- check: bgp.ns.link
  edits:
    - {hosts: [g1], command: bgp.addresses, regex: [[' +inet 203.*\n', ""]]}
  expect: {status: fail, host: g1, says: has an address for BGP sessions}
- check: bgp.ns.link
  edits:
    - {hosts: [g1], command: bgp.links, failure: timeout}
  expect: {status: unknown, host: g1}

- check: bgp.neigh
  edits:
    - {hosts: [g1], command: bgp.neighbours, replace: [["lladdr 02:cc:cc:00:00:01 REACHABLE", " FAILED"]]}
  expect: {status: fail, host: g1}
- check: bgp.neigh
  about: stale
  edits:
    - {hosts: [g1], command: bgp.neighbours, replace: [[REACHABLE, STALE]]}
  expect: {status: pass, host: g1}
- check: bgp.neigh
  about: no entry
  edits:
    - {hosts: [g1], command: bgp.summary, replace: [["01:55:33        2", "00:00:33   Active"]]}
    - {hosts: [g1], command: bgp.neighbours, regex: [[".*REACHABLE", ""]]}
  expect: {status: skipped, host: g1}
- check: bgp.neigh
  edits:
    - {hosts: [g1], command: bgp.neighbours, failure: timeout}
  expect: {status: unknown, host: g1}

- check: bgp.config
  edits:
    - {hosts: [a1], command: topology.nsdb, nodes: [{kind: Router, id: 5a7d6f1e-33c2-4d0e-90a2-17d1e0000001, set: {as_number: 64599}}]}
  expect: {status: fail, host: g1, says: "64599"}
- check: bgp.config
  edits:
    - {hosts: [g1], command: bgp.sessions, replace: [[reset never, "reset 01:55:40,  Notification sent (OPEN Message Error/Bad Peer AS)"]]}
    - {hosts: [g1], command: bgp.sessions, replace: [["Established, up for 01:55:33", Idle]]}
  expect: {status: fail, host: g1, says: 203.0.113.1}
- check: bgp.config
  about: down for another reason
  edits:
    - {hosts: [g1], command: bgp.sessions, replace: [[Last reset never, "Last reset 01:55:40,  Notification sent (Hold Timer Expired)"]]}
    - {hosts: [g1], command: bgp.sessions, replace: [["Established, up for 01:55:33", Idle]]}
  expect: {status: pass, host: g1}
- check: bgp.config
  about: the database has another number for the peer
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, replace: [['asNumber":64512', 'asNumber":64999']]}
  expect: {status: fail, host: g1, says: 203.0.113.1, fix_says: "eth2` on g1"}
- check: bgp.config
  about: it was shut down and enabled again
  edits:
    - {hosts: [g1], command: bgp.sessions, replace: [[Last reset never, "Last reset 00:00:05, due to Admin. shutdown"]]}
    - {hosts: [g1], command: bgp.sessions, replace: [["Established, up for 01:55:33", Idle]]}
  expect: {status: pass, host: g1}
- check: bgp.config
  edits:
    - {hosts: [g1], command: bgp.config, failure: timeout}
  expect: {status: unknown, host: g1}

- check: bgp.session
  edits:
    - {hosts: [g1], command: bgp.summary, replace: [["01:55:33        2", never    Active]]}
  expect: {status: fail, host: g1, says: active}
- check: bgp.session
  edits:
    - {hosts: [g1], command: bgp.summary, replace: [["01:55:33        2", never    Idle (Admin)]]}
  expect: {status: info, host: g1}
- check: bgp.session
  about: just started
  edits:
    - {hosts: [g1], command: agent.processes, replace: [["02:00:00 /usr/bin/java", "00:40 /usr/bin/java"]]}
    - {hosts: [g1], command: bgp.summary, replace: [["01:55:33        2", never    Active]]}
  expect: {status: unknown, host: g1, says: is not up yet}
- check: bgp.session
  about: lost between two commands
  edits:
    - {hosts: [g1], command: bgp.sessions, replace: [["Established, up for 01:55:33", OpenSent]]}
  expect: {status: fail, host: g1, says: OpenSent}
- check: bgp.session
  about: every OPEN was refused
  edits:
    - {hosts: [g1], command: bgp.sessions, replace: [[Connections established 1, Connections established 0]]}
    - {hosts: [g1], command: bgp.sessions, regex: [["(Notifications: +)0", '\g<1>1']]}
    - {hosts: [g1], command: bgp.summary, replace: [["01:55:33        2", never    Active]]}
  expect: {status: fail, host: g1, fix_says: Compare AS numbers}
- check: bgp.session
  edits:
    - {hosts: [g1], command: bgp.summary, failure: timeout}
  expect: {status: unknown, host: g1}

- check: bgp.prefixes
  edits:
    - {hosts: [g1], command: bgp.summary, replace: [["01:55:33        2", "01:55:33        0"]]}
  expect: {status: warn, host: g1}
- check: bgp.prefixes
  edits:
    - {hosts: [g1], command: bgp.summary, replace: [["01:55:33        2", "01:55:33      200"]]}
  expect: {status: fail, host: g1}
- check: bgp.prefixes
  edits:
    - {hosts: [g1], command: bgp.summary, failure: timeout}
  expect: {status: unknown, host: g1}

- check: bgp.routes.advertised
  edits:
    - {hosts: [g1], command: bgp.routes, replace: [["*> 198.51.100.0     0.0.0.0                  0         32768 i\n", ""]]}
  expect: {status: fail, host: g1, says: 198.51.100.0/24}
- check: bgp.routes.advertised
  about: not in use
  edits:
    - {hosts: [g1], command: bgp.routes, replace: [["*> 198.51.100.0 ", "*  198.51.100.0 "]]}
  expect: {status: fail, host: g1}
- check: bgp.routes.advertised
  about: only the other gateway tells
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, failure: timeout}
    - {hosts: [g1], command: bgp.routes, replace: [["*> 198.51.100.0     0.0.0.0                  0         32768 i\n", ""]]}
  expect: {status: warn, host: g1}
- check: bgp.routes.advertised
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, replace: [[198.51.100.0, 198.51.101.0]]}
  expect: {status: fail, host: g1, says: 198.51.101.0/24}
- check: bgp.routes.advertised
  edits:
    - {hosts: [g1], command: bgp.routes, failure: timeout}
  expect: {status: unknown, host: g1}

- check: bgp.redundancy
  edits:
    - {hosts: [g1], command: bgp.summary, replace: [["01:55:33        2", never    Active]]}
  expect: {status: warn, host: fleet, says: g1}
- check: bgp.redundancy
  edits:
    - {hosts: [g1, g2], command: bgp.summary, replace: [["01:55:33        2", never    Active]]}
  expect: {status: fail, host: fleet}
- check: bgp.redundancy
  edits:
    - {hosts: [g1, g2], command: bgp.summary, failure: timeout}
  expect: {status: unknown, host: fleet}

- check: vm.tap.name
  edits:
    - &leftover {hosts: [c1], command: underlay.ip_link, replace: [[" tap11f2c21f-6b:", " tap99f2c21f-6b:"]]}
  expect: {status: fail, host: c1, fix_says: virsh list}
- check: vm.tap.name
  about: the tap has the usual name
  edits:
    - {hosts: [a1], command: topology.nsdb, regex: [[tap11f2c21f-6b, vnet7]]}
  expect: {status: fail, host: c1, name: vnet7, fix_says: "tap11f2c21f-6b` on c1"}
- check: vm.tap.name
  about: one slip
  edits:
    - {hosts: [c1], command: underlay.ip_link, replace: [[" tap11f2c21f-6b:", " tap11f2c21f_6b:"]]}
  expect: {status: fail, host: c1, fix_says: "tap11f2c21f_6b` on c1"}
- check: vm.tap.name
  edits:
    - {hosts: [c1], command: underlay.ip_link, failure: timeout}
  expect: {status: unknown, host: c1}

- check: vm.guest.state
  edits:
    - {hosts: [c1], command: vm.libvirt, replace: [['"held":"yes"', '"held":"no"']]}
  expect: {status: fail, host: c1, says: created again, fix_says: virsh destroy}
- check: vm.guest.state
  edits:
    - {hosts: [c1], command: vm.libvirt, failure: timeout}
  expect: {status: unknown, host: c1}

- check: vm.port.leftover
  status_in_nova: DELETED
  edits:
    - {hosts: [c1], command: vm.libvirt, regex: [['^.*tap11f2c21f-6b.*\n', ""]]}
    - {hosts: [a1], command: topology.nsdb, nodes: [{kind: NeutronPort, add: {at: [11f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000], device_id: web1}}]}
    - *leftover
  expect: {status: warn, host: c1, says: was deleted, fix_says: openstack port delete}
- check: vm.port.leftover
  status_in_nova: ACTIVE
  edits:
    - {hosts: [c1], command: vm.libvirt, regex: [['^.*tap11f2c21f-6b.*\n', ""]]}
    - {hosts: [a1], command: topology.nsdb, nodes: [{kind: NeutronPort, add: {at: [11f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000], device_id: web1}}]}
    - *leftover
  expect: {status: pass, host: c1}
- check: vm.port.leftover
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, failure: timeout}
  expect: {status: unknown, host: fleet}

- check: vm.guest.unique
  edits:
    - {hosts: [c2], command: underlay.ip_link, replace: [&second_copy [tap12f2c21f-6b, tap11f2c21f-6b]]}
  expect: {status: warn, host: c2, says: runs on both c2 and c1}
- check: vm.guest.unique
  about: a migration
  edits:
    - {hosts: [c1], command: vm.libvirt, regex: [&arriving ['"running","reason":"\w+"', '"paused","reason":"migration"']]}
    - {hosts: [c2], command: underlay.ip_link, replace: [*second_copy]}
  expect: {status: pass, host: c2}
- check: vm.guest.unique
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, failure: timeout}
  expect: {status: unknown, host: fleet}

- check: agent.bindings.flaps
  edits:
    - &with_history {hosts: [a1], command: topology.nsdb, replace: [['"listed":', '"history":{"after":0,"size":5,"since":0,"until":9060000,"reach":0,"searched":false},"listed":']]}
    - hosts: [a1]
      command: topology.nsdb
      nodes:
        - &flap {kind: history, add: {type: PortActive, at: [11f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000], deleted: {}, zxid: 1, time: 9000000, owner: null, state: ""}}
        - {kind: history, add: {type: PortActive, at: [11f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000], deleted: {}, zxid: 2, time: 9000000, owner: null, state: ""}}
        - {kind: history, add: {type: PortActive, at: [11f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000], deleted: {}, zxid: 3, time: 9000000, owner: null, state: ""}}
        - {kind: history, add: {type: PortActive, at: [11f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000], deleted: {}, zxid: 4, time: 9000000, owner: null, state: ""}}
        - {kind: history, add: {type: PortActive, at: [11f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000], deleted: {}, zxid: 5, time: 9000000, owner: null, state: ""}}
  expect: {status: warn, host: c1, says: inactive 5 times}
- check: agent.bindings.flaps
  about: sessions that ended
  edits:
    - *with_history
    - hosts: [a1]
      command: topology.nsdb
      nodes:
        - *flap
        - {kind: history, add: {type: PortActive, at: [11f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000], deleted: {}, zxid: 2, time: 9000000, owner: null, state: expired}}
        - {kind: history, add: {type: PortActive, at: [11f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000], deleted: {}, zxid: 3, time: 9000000, owner: null, state: expired}}
        - {kind: history, add: {type: PortActive, at: [11f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000], deleted: {}, zxid: 4, time: 9000000, owner: null, state: expired}}
        - {kind: history, add: {type: PortActive, at: [11f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000], deleted: {}, zxid: 5, time: 9000000, owner: null, state: expired}}
  expect: {status: pass, host: c1}
- check: agent.bindings.flaps
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, failure: timeout}
  expect: {status: unknown, host: fleet}

- check: vm.transit
  edits:
    - {hosts: [c1], command: vm.libvirt, regex: [*arriving]}
  expect: {status: fail, host: c1, says: has been migrating, fix_says: Leave its port}
- check: vm.transit
  edits:
    - {hosts: [a1], command: topology.nsdb, nodes: [{kind: changes, set: {mtime: 1795317240, owner: 513}}]}
    - {hosts: [c1], command: vm.libvirt, regex: [*arriving]}
  expect: {status: info, host: c1, says: is migrating}
- check: vm.transit
  edits:
    - {hosts: [a1], command: topology.nsdb, nodes: [{kind: changes, remove: true}]}
    - {hosts: [c1], command: vm.libvirt, regex: [*arriving]}
  expect: {status: unknown, host: c1, says: since when}

- check: vm.tap.up
  edits:
    - {hosts: [c1], command: underlay.ip_link, replace: [["tap11f2c21f-6b: <BROADCAST,MULTICAST,UP,LOWER_UP>", "tap11f2c21f-6b: <BROADCAST,MULTICAST>"]]}
  expect: {status: fail, host: c1}
- check: vm.tap.up
  edits:
    - {hosts: [c1], command: underlay.ip_link, replace: [["tap11f2c21f-6b: <BROADCAST,MULTICAST,UP,LOWER_UP>", "tap11f2c21f-6b: <NO-CARRIER,BROADCAST,MULTICAST,UP>"]]}
  expect: {status: warn, host: c1}
- check: vm.tap.up
  edits:
    - {hosts: [c1], command: underlay.ip_link, failure: timeout}
  expect: {status: unknown, host: c1}

- check: vm.tap.datapath
  edits:
    - {hosts: [c1], command: overlay.datapath, replace: [["'tap11f2c21f-6b'", "'tap99f2c21f-6b'"]]}
  expect: {status: fail, host: c1}
- check: vm.tap.datapath
  edits:
    - {hosts: [c1], command: overlay.datapath, failure: timeout}
  expect: {status: unknown, host: c1}

- check: underlay.access.selinux
  edits:
    - {hosts: [g1], command: underlay.security, replace: [["### selinux\n0\n### apparmor\nY\nlibvirt-2f1e (enforce)\n### audit\n", "### selinux\n1\n### apparmor\nN\n### audit\ntype=AVC msg=audit(1795316247.123:456): avc:  denied  { name_bind } for  pid=1440 comm=\"bgpd\" src=179 scontext=system_u:system_r:zebra_t:s0 tcontext=system_u:object_r:bgp_port_t:s0 tclass=tcp_socket permissive=0\n"]]}
  expect: {status: fail, host: g1, says: bgpd name_bind}
- check: underlay.access.selinux
  edits:
    - {hosts: [g1], command: underlay.security, replace: [["### selinux\n0\n### apparmor\nY\nlibvirt-2f1e (enforce)\n### audit\n", "### selinux\n0\n### apparmor\nN\n### audit\ntype=AVC msg=audit(1795316247.123:456): avc:  denied  { name_bind } for  pid=1440 comm=\"bgpd\" src=179 scontext=system_u:system_r:zebra_t:s0 tcontext=system_u:object_r:bgp_port_t:s0 tclass=tcp_socket permissive=1\n"]]}
  expect: {status: warn, host: g1, says: permissive}
- check: underlay.access.selinux
  about: another program
  edits:
    - {hosts: [g1], command: underlay.security, replace: [["### selinux\n0\n### apparmor\nY\nlibvirt-2f1e (enforce)\n### audit\n", "### selinux\n1\n### apparmor\nN\n### audit\ntype=AVC msg=audit(1795316247.123:456): avc:  denied  { getattr } for  pid=1440 comm=\"logrotate\" scontext=system_u:system_r:logrotate_t:s0 tcontext=system_u:object_r:var_t:s0 tclass=file permissive=0\n"]]}
  expect: {status: pass, host: g1}
- check: underlay.access.selinux
  about: yesterday
  edits:
    - {hosts: [g1], command: underlay.security, replace: [["### selinux\n0\n### apparmor\nY\nlibvirt-2f1e (enforce)\n### audit\n", "### selinux\n1\n### apparmor\nN\n### audit\ntype=AVC msg=audit(1795216247.123:456): avc:  denied  { name_bind } for  pid=1440 comm=\"bgpd\" src=179 scontext=system_u:system_r:zebra_t:s0 tcontext=system_u:object_r:bgp_port_t:s0 tclass=tcp_socket permissive=0\n"]]}
  expect: {status: pass, host: g1}
- check: underlay.access.selinux
  edits:
    - {hosts: [g1], command: underlay.security, failure: timeout}
  expect: {status: unknown, host: g1}

- check: underlay.access.apparmor
  edits:
    - {hosts: [c1], command: underlay.kernel_log, append: "[863000.000000] audit: type=1400 audit(1795316247.123:99): apparmor=\"DENIED\" operation=\"open\" profile=\"libvirt-2f1e\" name=\"/dev/net/tun\" pid=9 comm=\"qemu-system-x86\" requested_mask=\"rw\" denied_mask=\"rw\"\n"}
  expect: {status: fail, host: c1, says: qemu-system-x86 open}
- check: underlay.access.apparmor
  edits:
    - {hosts: [c1], command: underlay.kernel_log, append: "[863000.000000] audit: type=1400 audit(1795316247.123:99): apparmor=\"ALLOWED\" operation=\"open\" profile=\"libvirt-2f1e\" name=\"/dev/net/tun\" pid=9 comm=\"qemu-system-x86\" requested_mask=\"rw\" denied_mask=\"rw\"\n"}
  expect: {status: warn, host: c1, says: complain mode}
- check: underlay.access.apparmor
  about: the log cannot be read
  edits:
    - {hosts: [c1], command: underlay.kernel_log, failure: timeout}
  expect: {status: unknown, host: c1}
- check: underlay.access.apparmor
  edits:
    - {hosts: [c1], command: underlay.security, failure: timeout}
  expect: {status: unknown, host: c1}

- check: underlay.process.state
  edits:
    - &agent_77 {hosts: [c1], command: agent.processes, stdout: "77 1 10:00 java org.midonet.midolman.Midolman\n"}
    - {hosts: [c1], command: underlay.resources, append: "### halted\n/proc/77/status:State:\tT (stopped)\n"}
  expect: {status: fail, host: c1, says: "(PID 77) is stopped (state T)"}
- check: underlay.process.state
  edits:
    - *agent_77
    - {hosts: [c1], command: underlay.resources, append: "### halted\n/proc/77/status:State:\tD (disk sleep)\n"}
  expect: {status: info, host: c1, says: state D}
- check: underlay.process.state
  about: another process
  edits:
    - *agent_77
    - {hosts: [c1], command: underlay.resources, append: "### halted\n/proc/78/status:State:\tT (stopped)\n"}
  expect: {status: pass, host: c1}
- check: underlay.process.state
  edits:
    - {hosts: [c1], command: agent.processes, failure: timeout}
  expect: {status: unknown, host: c1}

- check: overlay.datapath.flows
  edits:
    - {hosts: [c1], command: agent.settings, replace: [['max_flow_count"=20000', 'max_flow_count"=50']]}
  expect: {status: fail, host: c1, says: 50 flows}
- check: overlay.datapath.flows
  edits:
    - {hosts: [c1], command: agent.settings, replace: [['max_flow_count"=20000', 'max_flow_count"=60']]}
  expect: {status: warn, host: c1}
- check: overlay.datapath.flows
  edits:
    - {hosts: [c1], command: overlay.datapath, failure: timeout}
  expect: {status: unknown, host: c1}

- check: overlay.tunnel.udp_port
  edits:
    - {hosts: [c1], command: agent.settings, replace: [['overlay_udp_port"=6677', 'overlay_udp_port"=4790']]}
  expect: {status: fail, host: c1, says: "4790"}
- check: overlay.tunnel.udp_port
  edits:
    - {hosts: [c1], command: agent.settings, replace: [['vtep_udp_port"=4789', 'vtep_udp_port"=6677']]}
  expect: {status: fail, host: c1, says: hardware}
- check: overlay.tunnel.udp_port
  about: the kernel's socket stands in for the settings
  edits:
    - {hosts: [c1], command: agent.settings, failure: timeout}
  expect: {status: pass, host: c1}
- check: overlay.tunnel.udp_port
  edits:
    - {hosts: [c1], command: [agent.settings, underlay.sockets], failure: timeout}
  expect: {status: unknown, host: c1}

- check: api.auth
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, stdout: "### login\nHTTP/1.1 401 Unauthorized\n"}
  expect: {status: fail, host: a1, says: "401"}
- check: api.auth
  about: Keystone is gone
  topology_from: api
  edits:
    - hosts: [a1]
      command: topology.rest
      stdout: |
        ### login
        HTTP/1.1 401 Unauthorized

        {"message":"Connection to Keystone failed","code":401}
  expect: {status: fail, host: a1, says: cannot reach Keystone}
- check: api.auth
  about: a wrong password
  topology_from: api
  edits:
    - hosts: [a1]
      command: topology.rest
      stdout: |
        ### login
        HTTP/1.1 401 Unauthorized

        {"message":"KeystoneClient: keystone login creds not found auth: { tenantName: admin }","code":401}
  expect: {status: fail, host: a1, says: rejects the user}
- check: api.auth
  about: the log knows better
  topology_from: api
  edits:
    - {hosts: [a1], command: api.log, append: "2026.11.22 12:13:37.000 ERROR [main] o.m.c.KeystoneClient Keystone is unavailable\n"}
    - hosts: [a1]
      command: topology.rest
      stdout: |
        ### login
        HTTP/1.1 401 Unauthorized

        {"message":"Invalid Keystone credentials: {error={code=401}}","code":401}
  expect: {status: fail, host: a1, says: "login to the API on a1; its log says"}
- check: api.auth
  about: Keystone refuses the API itself
  topology_from: api
  edits:
    - hosts: [a1]
      command: topology.rest
      stdout: |
        ### login
        HTTP/1.1 200 OK
        ### /hosts
        HTTP/1.1 401 Unauthorized

        {"message":"Invalid Keystone credentials: {error={code=401}}","code":401}
  expect: {status: fail, host: a1, says: own service account}
- check: api.auth
  about: Keystone hangs
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, stdout: "### login\n", exit_code: 1, stderr: "curl: (28) Operation timed out after 5003 milliseconds with 0 bytes received\n"}
  expect: {status: fail, host: a1, says: when Keystone hangs}
- check: api.auth
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, stdout: "### login\n", exit_code: 1, stderr: "curl: (7) Failed to connect to 10.0.0.1 port 8181: Connection refused\n"}
  expect: {status: unknown, host: a1}
- check: api.auth
  about: no administrator
  topology_from: api
  edits:
    - hosts: [a1]
      command: topology.rest
      stdout: |
        ### login
        HTTP/1.1 200 OK
        ### /hosts
        HTTP/1.1 401 Unauthorized
        Content-Type: application/vnd.org.midonet.Error-v1+json;charset=utf-8

        {"code":401}
  expect: {status: fail, host: a1, says: the admin role}
- check: api.auth
  edits:
    - {hosts: [a1], command: api.http, failure: timeout}
  expect: {status: unknown, host: a1}
- check: api.auth
  about: no login and no Keystone
  topology_from: api
  edits:
    - &no_login {hosts: [a1], command: [topology.rest, topology.rules, topology.subnets, topology.host_bindings], stdout: ""}
    - {hosts: [a1], command: api.keystone, rounds: [1], stdout: "### token\nHTTP/1.1 401 Unauthorized\n\n{\"message\":\"Connection to Keystone failed\"}"}
  expect: {status: fail, host: a1, says: cannot reach Keystone}
- check: api.auth
  about: no login and no response
  topology_from: api
  edits:
    - *no_login
    - {hosts: [a1], command: api.keystone, rounds: [1], stdout: "### token\n"}
  expect: {status: fail, host: a1, says: when Keystone hangs}
- check: api.auth
  about: the made-up token is refused
  topology_from: api
  edits:
    - *no_login
    - {hosts: [a1], command: api.keystone, rounds: [1], stdout: "### token\nHTTP/1.1 401 Unauthorized\n"}
  expect: {status: pass, host: a1}

- check: bgp.uplink.plugged
  edits:
    - {hosts: [a1], command: topology.nsdb, nodes: [{kind: PortActive, id: 14f2c21f, remove: true}]}
  expect: {status: fail, host: g1, says: port 203.0.113.14 of router MidoNet Provider Router is bound to eth2 but inactive (namespace bgp-14f2c21)}
- check: bgp.uplink.plugged
  about: bound nowhere
  edits:
    - {hosts: [a1], command: topology.nsdb, nodes: [{kind: Port, id: 14f2c21f, set: {host_id: null, interface_name: null}}]}
  expect: {status: fail, host: g1, says: "unbound uplink ports: 203.0.113.14 (namespace bgp-14f2c21)"}
- check: bgp.uplink.plugged
  about: a gateway for which there is no port
  edits:
    - {hosts: [a1], command: topology.nsdb, nodes: [{kind: Port, id: 14f2c21f, remove: true}]}
  expect: {status: info, host: g1}
- check: bgp.uplink.plugged
  about: another port of the router leads nowhere
  edits:
    - {hosts: [a1], command: topology.nsdb, nodes: [{kind: Port, add: {at: [99f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000], router_id: 5a7d6f1e-33c2-4d0e-90a2-17d1e0000001, port_mac: "02:bb:bb:00:00:09", port_address: 203.0.113.99, port_subnet: [203.0.113.99/24]}}]}
  expect: {status: pass, host: g1}
- check: bgp.uplink.plugged
  edits:
    - hosts: [a1]
      command: topology.nsdb
      nodes:
        - {kind: PortActive, id: 14f2c21f, remove: true}
        - {kind: HostAlive, id: 2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a14, remove: true}
  expect: {status: skipped, host: g1, says: not alive}
- check: bgp.uplink.plugged
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, failure: timeout}
  expect: {status: unknown, host: g1, says: API}
- check: bgp.uplink.plugged
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, replace: [['"active":true', '"active":false']]}
    - {hosts: [a1], command: topology.rest, replace: [["### /hosts\n", "### /not_read\n"]]}
  expect: {status: unknown, host: g1}

- check: overlay.zone.shared
  edits:
    - *c1_not_in_tz1
    - {hosts: [a1], command: topology.nsdb, nodes: [&c1_in_tz2 {kind: TunnelZone, add: {at: [a1c9c3f5-1f0c-4d4b-8b22-0a5e4c0d0002], name: tz2, type: VXLAN, hosts: [{host_id: 2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a11, ip: 172.16.0.11}]}}]}
  expect: {status: fail, host: c1, says: "c1 (in tz2) shares virtual networks but no tunnel zone with c2, c3"}
- check: overlay.zone.shared
  about: the others are more
  edits:
    - *c1_not_in_tz1
    - {hosts: [a1], command: topology.nsdb, nodes: [*c1_in_tz2]}
  expect: {status: pass, host: c2}
- check: overlay.zone.shared
  about: a gateway
  edits:
    - {hosts: [a1], command: topology.nsdb, replace: [['{"host_id":"2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a14","ip":"172.16.0.14"},', ""]]}
    - {hosts: [a1], command: topology.nsdb, nodes: [{kind: TunnelZone, add: {at: [a1c9c3f5-1f0c-4d4b-8b22-0a5e4c0d0002], name: tz2, type: VXLAN, hosts: [{host_id: 2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a14, ip: 172.16.0.14}]}}]}
  expect: {status: fail, host: g1, says: "c1, c2, c3"}
- check: overlay.zone.shared
  about: in both zones
  edits:
    - {hosts: [a1], command: topology.nsdb, nodes: [*c1_in_tz2]}
  expect: {status: pass, host: c1}
- check: overlay.zone.shared
  about: their VMs have nothing in common
  edits:
    - *c1_not_in_tz1
    - hosts: [a1]
      command: topology.nsdb
      nodes:
        - *c1_in_tz2
        - {kind: Network, add: {at: [7b1d2c3e-44d3-4e1f-91b3-28e2f0000001]}}
        - {kind: Port, id: 11f2c21f, set: {network_id: 7b1d2c3e-44d3-4e1f-91b3-28e2f0000001}}
  expect: {status: pass, host: c1}
- check: overlay.zone.shared
  about: nobody tells whose VMs are where
  edits:
    - *c1_not_in_tz1
    - {hosts: [a1], command: topology.nsdb, nodes: [*c1_in_tz2]}
    - {hosts: [a1], command: topology.nsdb, regex: [['^### Port\n[\s\S]*', ""]]}
  expect: {status: unknown, host: c1}
- check: overlay.zone.shared
  about: there is only one zone
  topology_from: api
  edits:
    - *no_ports
  expect: {status: pass, host: c1}
- check: overlay.zone.shared
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, failure: timeout}
  expect: {status: unknown, host: c1, says: API}

- check: topology.port.vm_admin
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, replace: [['"11f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000","adminStateUp":true', '"11f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000","adminStateUp":false']]}
  expect: {status: fail, host: c1, says: c1 is cut off}
- check: topology.port.vm_admin
  about: the VM is shut off
  topology_from: api
  edits:
    - {hosts: [c1], command: underlay.ip_link, replace: [["tap11f2c21f-6b: <BROADCAST,MULTICAST,UP,LOWER_UP>", "tap11f2c21f-6b: <NO-CARRIER,BROADCAST,MULTICAST,UP>"]]}
    - {hosts: [a1], command: topology.rest, replace: [['"11f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000","adminStateUp":true', '"11f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000","adminStateUp":false']]}
  expect: {status: pass, host: c1}
- check: topology.port.vm_admin
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, failure: timeout}
  expect: {status: unknown, host: fleet}

- check: topology.port.bound
  edits:
    - {hosts: [a1], command: topology.nsdb, nodes: [&bound_to_c2 {kind: Port, id: 11f2c21f, set: {host_id: 2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a12}}]}
  expect: {status: fail, host: c1, says: is bound to c2}
- check: topology.port.bound
  edits:
    - {hosts: [a1], command: topology.nsdb, nodes: [{kind: Port, id: 11f2c21f, set: {host_id: null, interface_name: null}}]}
  expect: {status: fail, host: c1, says: is not bound}
- check: topology.port.bound
  about: nobody is attached here
  edits:
    - {hosts: [c1], command: underlay.ip_link, replace: [["tap11f2c21f-6b: <BROADCAST,MULTICAST,UP,LOWER_UP>", "tap11f2c21f-6b: <NO-CARRIER,BROADCAST,MULTICAST,UP>"]]}
    - {hosts: [a1], command: topology.nsdb, nodes: [*bound_to_c2]}
  expect: {status: skipped, host: c1}
- check: topology.port.bound
  about: the VM is in a transitional state
  edits:
    - {hosts: [c2], command: underlay.ip_link, replace: [*second_copy]}
    - {hosts: [a1], command: topology.nsdb, nodes: [*bound_to_c2]}
  expect: {status: skipped, host: c1}
- check: topology.port.bound
  about: nobody knows the other host
  edits:
    - {hosts: [a1], command: topology.nsdb, nodes: [{kind: Port, id: 11f2c21f, set: {host_id: 2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a99}}]}
  expect: {status: unknown, host: c1, says: was not collected}
- check: topology.port.bound
  edits:
    - {hosts: [c1], command: underlay.ip_link, failure: timeout}
  expect: {status: unknown, host: c1}
- check: topology.port.bound
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, failure: timeout}
  expect: {status: unknown, host: fleet, says: API}

- check: underlay.link.drops
  edits:
    - {hosts: [c1], command: underlay.ip_link, rounds: [2], regex: [[" 18000 +0 +0 ", " 18000 0 999 "]]}
  expect: {status: fail, host: c1, says: missed 999}
- check: underlay.link.drops
  edits:
    - {hosts: [c1], command: underlay.ip_link, rounds: [2], regex: [[" 18000 +0 +0 ", " 18000 0 140 "]]}
  expect: {status: warn, host: c1}
- check: underlay.link.drops
  about: what nobody wants
  edits:
    - {hosts: [c1], command: underlay.ip_link, rounds: [2], regex: [[" 18000 +0 +0 ", " 18000 0 90 "]]}
  expect: {status: pass, host: c1}
- check: underlay.link.drops
  edits:
    - {hosts: [c1], command: underlay.ip_link, rounds: [2], stdout: ""}
  expect: {status: skipped, host: c1, says: second sample}
- check: underlay.link.drops
  edits:
    - {hosts: [c1], command: underlay.ip_link, failure: timeout}
  expect: {status: unknown, host: c1}

- check: underlay.kernel.messages
  edits:
    - {hosts: [c1], command: underlay.kernel_log, append: "[863100.000000] Out of memory: Kill process 4321 (qemu-system-x86) score 901 or sacrifice child\n"}
  expect: {status: fail, host: c1, says: killed qemu-system-x86 15 min ago}
- check: underlay.kernel.messages
  about: another program
  edits:
    - {hosts: [c1], command: underlay.kernel_log, append: "[863100.000000] Out of memory: Kill process 4321 (mysqld) score 901 or sacrifice child\n"}
  expect: {status: pass, host: c1}
- check: underlay.kernel.messages
  edits:
    - {hosts: [c1], command: underlay.kernel_log, append: "[863100.000000] NETDEV WATCHDOG: eth1 (ixgbe): transmit queue 3 timed out\n"}
  expect: {status: info, host: c1, says: the network card eth1 stopped sending}
- check: underlay.kernel.messages
  about: days ago
  edits:
    - {hosts: [c1], command: underlay.kernel_log, append: "[263100.000000] Out of memory: Kill process 4321 (qemu-system-x86) score 901 or sacrifice child\n"}
  expect: {status: pass, host: c1}
- check: underlay.kernel.messages
  about: it runs again
  edits:
    - {hosts: [g1], command: underlay.kernel_log, append: "[863100.000000] Out of memory: Kill process 4321 (bgpd) score 901 or sacrifice child\n"}
  expect: {status: warn, host: g1, says: killed bgpd}
- check: underlay.kernel.messages
  edits:
    - {hosts: [c1], command: underlay.kernel_log, failure: timeout}
  expect: {status: unknown, host: c1}

- check: underlay.kernel.log
  edits:
    - hosts: [c1]
      command: underlay.kernel_log
      append: |
        [863970.000000] eth1: firmware error
        [863980.000000] eth1: firmware error
        [863990.000000] eth1: firmware error
  expect: {status: warn, host: c1, says: firmware error}
- check: underlay.kernel.log
  about: not about the network
  edits:
    - hosts: [c1]
      command: underlay.kernel_log
      append: |
        [863970.000000] usb: firmware error
        [863980.000000] usb: firmware error
        [863990.000000] usb: firmware error
  expect: {status: info, host: c1}
- check: underlay.kernel.log
  edits:
    - {hosts: [c1], command: underlay.kernel_log, failure: timeout}
  expect: {status: unknown, host: c1}

- check: underlay.name.resolves
  edits:
    - {hosts: [c1], command: underlay.names, append: "### zk.example.org\n"}
  expect: {status: fail, host: c1, says: zk.example.org}
- check: underlay.name.resolves
  edits:
    - {hosts: [c1], command: underlay.names, replace: [["172.16.0.11     c1\n", ""]]}
  expect: {status: warn, host: c1, says: own name}
- check: underlay.name.resolves
  edits:
    - {hosts: [c1], command: underlay.names, failure: timeout}
  expect: {status: unknown, host: c1}

- check: underlay.time.sources
  edits:
    - {hosts: [c1], command: underlay.time_daemon, regex: [['(?s)^\^\*.*41ms', "^? 10.0.0.1                      0   6     0     -     +0ns[   +0ns] +/-    0ns"]]}
  expect: {status: warn, host: c1, says: time sources is responding}
- check: underlay.time.sources
  edits:
    - {hosts: [c1], command: underlay.time_daemon, replace: [[3   6   377, 3   6   301]]}
  expect: {status: warn, host: c1, says: fewer than 4}
- check: underlay.time.sources
  about: one is lost
  edits:
    - {hosts: [c1], command: underlay.time_daemon, replace: [[3   6   377, 3   6   367]]}
  expect: {status: pass, host: c1}
- check: underlay.time.sources
  about: timesyncd
  edits:
    - hosts: [c1]
      command: underlay.time_daemon
      stdout: |
        ### chronyc
        ### ntpq
        ### timedatectl
              Local time: Sun 2026-11-22 12:14:07 JST
          Universal time: Sun 2026-11-22 03:14:07 UTC
                RTC time: Sun 2026-11-22 03:14:07
               Time zone: Asia/Tokyo (JST, +0900)
         Network time on: yes
        NTP synchronized: yes
         RTC in local TZ: no
  expect: {status: skipped, host: c1}
- check: underlay.time.sources
  edits:
    - {hosts: [c1], command: underlay.time_daemon, failure: timeout}
  expect: {status: unknown, host: c1}

- check: bgp.listen
  edits:
    - {hosts: [g1], command: underlay.sockets, regex: [['.*:179 .*\n', ""]]}
  expect: {status: fail, host: g1, says: "179"}
- check: bgp.listen
  edits:
    - {hosts: [g1], command: underlay.sockets, failure: timeout}
  expect: {status: unknown, host: g1}
- check: bgp.listen
  edits:
    - {hosts: [g1], command: bgp.namespaces, regex: [['.*/quagga/bgpd .*\n', ""]]}
  expect: {status: skipped, host: g1}

- check: bgp.session.stable
  edits:
    - {hosts: [g1], command: bgp.summary, replace: [["01:55:33        2", "00:15:00        2"]]}
    - {hosts: [g1], command: bgp.sessions, replace: [["established 1; dropped 0", "established 10; dropped 9"]]}
  expect: {status: fail, host: g1, says: lost 9 times}
- check: bgp.session.stable
  about: it flapped hours ago
  edits:
    - {hosts: [g1], command: bgp.sessions, replace: [["established 1; dropped 0", "established 10; dropped 9"]]}
  expect: {status: pass, host: g1}
- check: bgp.session.stable
  edits:
    - {hosts: [g1], command: bgp.summary, replace: [["01:55:33        2", "00:05:00        2"]]}
  expect: {status: warn, host: g1, says: 5 min old}
- check: bgp.session.stable
  edits:
    - {hosts: [g1], command: bgp.summary, replace: [["01:55:33        2", "01:55:33        Active"]]}
  expect: {status: skipped, host: g1}
- check: bgp.session.stable
  edits:
    - {hosts: [g1], command: bgp.summary, replace: [["01:55:33        2", "00:15:00        2"]]}
    - {hosts: [g1], command: bgp.sessions, failure: timeout}
  expect: {status: unknown, host: g1}

- check: bgp.routes.default
  edits:
    - {hosts: [g1], command: bgp.routes, replace: [["*> 0.0.0.0          203.0.113.1              0             0 64512 i\n", ""]]}
  expect: {status: warn, host: g1, says: no default route}
- check: bgp.routes.default
  about: it is there and not in use
  edits:
    - {hosts: [g1], command: bgp.routes, replace: [["*> 0.0.0.0 ", "*  0.0.0.0 "]]}
  expect: {status: warn, host: g1}
- check: bgp.routes.default
  edits:
    - {hosts: [g1], command: bgp.summary, replace: [["01:55:33        2", "01:55:33        Active"]]}
  expect: {status: skipped, host: g1}
- check: bgp.routes.default
  edits:
    - {hosts: [g1], command: bgp.routes, failure: timeout}
  expect: {status: unknown, host: g1}

- check: underlay.port.conflict
  edits:
    - {hosts: [c1], command: underlay.sockets, regex: [['\*:6677 .*', '*:6677 *:* users:(("java",pid=99,fd=5))']]}
  expect: {status: fail, host: c1, says: 'java (PID 99) on c1 holds udp/6677'}
- check: underlay.port.conflict
  edits:
    - {hosts: [c1], command: underlay.sockets, failure: timeout}
  expect: {status: unknown, host: c1}
- check: underlay.port.conflict
  about: a Geneve device has the port for recirculation
  edits:
    - &without_recirculation {hosts: [c1], command: overlay.datapath, remove_lines: tnvxlan-recirc|tap11}
    - &without_its_device {hosts: [c1], command: underlay.ip_link, remove_link: tnvxlan-recirc}
    - {hosts: [c1], command: underlay.ip_link, append: "40: gnv0: <UP,LOWER_UP> mtu 1450 qdisc noqueue state UNKNOWN\n    geneve id 1 dstport 8899\n"}
  expect: {status: fail, host: c1, name: udp/8899, says: the device gnv0 on c1 holds udp/8899, fix_says: '`ip link del gnv0`'}
- check: underlay.port.conflict
  about: a device of another namespace has that port
  edits: [*without_recirculation, *without_its_device]
  expect: {status: fail, host: c1, name: udp/8899, says: the kernel of c1 holds udp/8899, fix_says: other network namespaces}
- check: underlay.port.conflict
  about: the agent lacks that port, but the device that is down has no socket
  edits:
    - *without_recirculation
    - *without_its_device
    - {hosts: [c1], command: underlay.sockets, remove_lines: ':8899 '}
    - {hosts: [c1], command: underlay.ip_link, append: "40: vx0: <BROADCAST> mtu 1450 qdisc noop state DOWN\n    vxlan id 1 dstport 8899\n"}
  expect: {status: pass, host: c1}
- check: underlay.port.conflict
  about: the agent has its port, so the device has its socket in another namespace
  edits:
    - {hosts: [c1], command: underlay.ip_link, append: "40: vx0: <UP,LOWER_UP> mtu 1450 qdisc noqueue state UNKNOWN\n    vxlan id 1 dstport 4789\n"}
  expect: {status: pass, host: c1}
- check: underlay.port.conflict
  about: a program has the port for NAT64, which 5.2 does not need
  edits:
    - &nat64_port_taken {hosts: [c1], command: underlay.sockets, append: "udp UNCONN 0 0 *:5321 *:* users:((\"socat\",pid=99,fd=5))\n"}
  expect: {status: pass, host: c1}
- check: underlay.port.conflict
  about: and 5.4 does
  edits: [*nat64_port_taken, {hosts: [c1], command: agent.packages, replace: [[5.2.2, 5.4.6]]}]
  expect: {status: fail, host: c1, name: udp/5321, says: socat (PID 99), fix_says: finishes starting by itself}
- check: underlay.port.conflict
  about: a program has the port of the flow state
  edits:
    - {hosts: [c1], command: underlay.sockets, regex: [['^(udp.*:6688 .*)"java",pid=974', '\1"socat",pid=99']], remove_lines: '^tcp.*:6688 '}
  expect: {status: warn, host: c1, name: udp/6688, says: socat (PID 99)}
- check: underlay.port.conflict
  about: the flow state was moved out of its way
  edits:
    - {hosts: [c1], command: underlay.sockets, replace: [[':6688', ':6699']], append: "udp UNCONN 0 0 *:6688 *:* users:((\"socat\",pid=99,fd=5))\n"}
  expect: {status: pass, host: c1}
- check: underlay.port.conflict
  about: a program has the JMX port of an agent that is not running
  edits:
    - &jmx_port_taken {hosts: [c1], command: underlay.sockets, regex: [['(:7200 .*)"java",pid=974', '\1"java",pid=99']], remove_lines: ':6688 '}
    - &no_agent {hosts: [c1], command: agent.processes, remove_lines: wdog|java}
  expect: {status: fail, host: c1, name: tcp/7200, says: java (PID 99), fix_says: service midolman start}
- check: underlay.port.conflict
  about: the agent runs, so it has another JMX port
  edits: [*jmx_port_taken]
  expect: {status: pass, host: c1}
- check: underlay.port.conflict
  about: its start script gives it another one
  edits:
    - *jmx_port_taken
    - *no_agent
    - {hosts: [c1], command: agent.config, replace: [[MAX_HEAP_SIZE=, "JMX_PORT=\"7210\"\nMAX_HEAP_SIZE="]]}
  expect: {status: pass, host: c1}
- check: underlay.port.conflict
  about: the agent ended between the lists of sockets and processes
  edits:
    - &restarting {hosts: [c1], command: agent.processes, remove_lines: java, replace: [['9-23:59:00', '00:01']]}
  expect: {status: pass, host: c1}
- check: underlay.port.conflict
  about: a JVM with a port that no agent has is no earlier agent
  edits:
    - *restarting
    - *jmx_port_taken
    - {hosts: [c1], command: underlay.sockets, append: "tcp LISTEN 0 50 :::9092 :::* users:((\"java\",pid=99,fd=14))\n"}
  expect: {status: fail, host: c1, name: tcp/7200}

- check: underlay.conflict.ovs_vswitchd
  edits:
    - {hosts: [c1], command: underlay.ip_link, replace: [[mtu 65000 qdisc fq_codel master midonet, mtu 65000 qdisc fq_codel master brq3f]]}
    - {hosts: [c1], command: overlay.datapath, replace: [["'tap11f2c21f-6b'", "'tap99f2c21f-6b'"]]}
  expect: {status: fail, host: c1, says: attached to brq3f}
- check: underlay.conflict.ovs_vswitchd
  about: the datapath is shown as its master
  edits:
    - {hosts: [c1], command: underlay.ip_link, replace: [[mtu 65000 qdisc fq_codel master midonet, mtu 65000 qdisc fq_codel master ovs-system]]}
  expect: {status: pass, host: c1}
- check: underlay.conflict.ovs_vswitchd
  edits:
    - {hosts: [c1], command: overlay.datapath, failure: timeout}
  expect: {status: unknown, host: c1}

- check: overlay.tunnel.traffic
  edits:
    - {hosts: [c1], command: overlay.datapath, rounds: [2], replace: [["VXLan Stats{rxPackets=2000", "VXLan Stats{rxPackets=1000"]]}
  expect: {status: warn, host: c1, says: sent 2000 packets and received none}
- check: overlay.tunnel.traffic
  about: a gateway
  edits:
    - {hosts: [g1], command: overlay.datapath, rounds: [2], replace: [["VXLan Stats{rxPackets=2000", "VXLan Stats{rxPackets=1000"]]}
  expect: {status: skipped, host: g1}
- check: overlay.tunnel.traffic
  about: an idle port
  edits:
    - {hosts: [c1], command: overlay.datapath, regex: [['xPackets=\d+', xPackets=7]]}
  expect: {status: skipped, host: c1}
- check: overlay.tunnel.traffic
  edits:
    - {hosts: [c1], command: overlay.datapath, failure: timeout}
  expect: {status: unknown, host: c1}

- check: overlay.tunnel.balance
  edits:
    - {hosts: [c1, c2, c3, g1, g2], command: overlay.datapath, rounds: [2], replace: [["VXLan Stats{rxPackets=2000", "VXLan Stats{rxPackets=1000"]]}
  expect: {status: unknown, host: c1, says: no host received any}
- check: overlay.tunnel.balance
  edits:
    - {hosts: [c1], command: overlay.datapath, failure: timeout}
  expect: {status: skipped, host: fleet}

# c1 has 172.16.0.11, c2 172.16.0.12.
- check: overlay.tunnel.delivery
  about: what was seen before is all there is
  edits:
    - {hosts: [c2], command: overlay.datapath, rounds: [2], replace: [[172.16.0.11 from 1 600 840000 600 1400 0 864019600, 172.16.0.11 from 1 300 420000 300 1400 0 864009600]]}
  expect: {status: fail, host: c1, name: 172.16.0.12, says: c2 received none of 300 tunnel packets}
- check: overlay.tunnel.delivery
  about: its flows ended and none were made
  edits:
    - {hosts: [c2], command: overlay.datapath, rounds: [1], replace: [[172.16.0.11 from 1 300 420000 300 1400 0 864009600, 172.16.0.11 from 1 300 420000 300 1400 0 864000000]]}
    - {hosts: [c2], command: overlay.datapath, rounds: [2], replace: [["172.16.0.11 from 1 600 840000 600 1400 0 864019600\n", ""]]}
  expect: {status: fail, host: c1, name: 172.16.0.12}
- check: overlay.tunnel.delivery
  about: and nothing is sent any more
  edits:
    - {hosts: [c1], command: overlay.datapath, rounds: [2], replace: [[172.16.0.12 to 1 600 840000 600 1400 0 864019600, 172.16.0.12 to 1 600 840000 600 1400 0 864012600]]}
    - {hosts: [c2], command: overlay.datapath, rounds: [2], replace: [["172.16.0.11 from 1 600 840000 600 1400 0 864019600\n", ""]]}
  expect: {status: unknown, host: c1, name: 172.16.0.12, says: expired}
- check: overlay.tunnel.delivery
  about: in a record of two runs
  clocks: {c2: {skew_s: -15, skew_error_s: 0.002}}
  edits:
    - {hosts: [c2], command: overlay.datapath, rounds: [2], replace: [[172.16.0.11 from 1 600 840000 600 1400 0 864019600, 172.16.0.11 from 1 300 420000 300 1400 0 864009600]]}
  expect: {status: unknown, host: c1, name: 172.16.0.12, says: at a different time}
- check: overlay.tunnel.delivery
  about: too few were sent
  edits:
    - {hosts: [c1], command: overlay.datapath, rounds: [2], replace: [[172.16.0.12 to 1 600 840000, 172.16.0.12 to 1 302 422800]]}
    - {hosts: [c2], command: overlay.datapath, rounds: [2], replace: [[172.16.0.11 from 1 600 840000 600 1400 0 864019600, 172.16.0.11 from 1 300 420000 300 1400 0 864009600]]}
  expect: {status: info, host: c1, name: 172.16.0.12, says: too few to show}
- check: overlay.tunnel.delivery
  edits:
    - {hosts: [c2], command: overlay.datapath, failure: timeout}
  expect: {status: unknown, host: c1, name: 172.16.0.12}

- check: overlay.tunnel.large
  edits:
    - {hosts: [c2], command: overlay.datapath, rounds: [1], replace: [[172.16.0.11 from 1 300 420000 300 1400, 172.16.0.11 from 1 200 20000 0 100]]}
    - {hosts: [c2], command: overlay.datapath, rounds: [2], replace: [[172.16.0.11 from 1 600 840000 600 1400, 172.16.0.11 from 1 400 40000 0 100]]}
  expect: {status: fail, host: c1, name: 172.16.0.12, says: received only small ones}
- check: overlay.tunnel.large
  about: the flow that had them ended
  edits:
    - {hosts: [c2], command: overlay.datapath, rounds: [2], replace: [[172.16.0.11 from 1 600 840000 600 1400, 172.16.0.11 from 1 400 40000 0 100]]}
  expect: {status: skipped, host: c1, name: 172.16.0.12}
- check: overlay.tunnel.large
  about: large and small packets share the receiver's flow
  edits:
    - {hosts: [c1], command: overlay.datapath, rounds: [2], replace: [[172.16.0.12 to 1 600 840000, 172.16.0.12 to 2 3600 1140000]]}
    - {hosts: [c2], command: overlay.datapath, rounds: [2], replace: [[172.16.0.11 from 1 600 840000 600 1400, 172.16.0.11 from 1 3600 1140000 0 317]]}
  expect: {status: pass, host: c1, name: 172.16.0.12}
- check: overlay.tunnel.large
  edits:
    - {hosts: [c2], command: overlay.datapath, failure: timeout}
  expect: {status: unknown, host: c1, name: 172.16.0.12}

- check: overlay.tunnel.destination
  edits:
    - {hosts: [c2], command: overlay.datapath, rounds: [2], replace: [[172.16.0.11 from 1 600 840000 600 1400 0, 172.16.0.11 from 1 600 840000 600 1400 300]]}
  expect: {status: fail, host: c1, name: 172.16.0.12, says: which drops them}
- check: overlay.tunnel.destination
  edits:
    - {hosts: [c2], command: vm.libvirt, append: "{\"domain\":\"d\",\"process\":\"none\",\"interfaces\":[{\"tap\":\"tap9\"}]}\n"}
    - {hosts: [c2], command: overlay.datapath, rounds: [2], replace: [[172.16.0.11 from 1 600 840000 600 1400 0, 172.16.0.11 from 1 600 840000 600 1400 300]]}
  expect: {status: unknown, host: c1, name: 172.16.0.12, says: stopped there}
- check: overlay.tunnel.destination
  edits:
    - {hosts: [c1], command: overlay.datapath, replace: [[172.16.0.12 to, 172.16.9.9 to]]}
  expect: {status: fail, host: c1, name: 172.16.9.9, says: not in any tunnel zone}
- check: overlay.tunnel.destination
  edits:
    - {hosts: [c2], command: overlay.datapath, failure: timeout}
  expect: {status: unknown, host: c1, name: 172.16.0.12}

- check: overlay.tunnel.tested
  edits:
    - {hosts: [c2], command: overlay.datapath, replace: [[172.16.0.11 to, 172.16.0.11 from]]}
    - {hosts: [c1], command: overlay.datapath, replace: [[172.16.0.12 to, 172.16.0.12 from]]}
  expect: {status: info, host: fleet, says: the others were idle}
- check: overlay.tunnel.tested
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, failure: timeout}
  expect: {status: unknown, host: fleet}

- check: overlay.flow.output_port
  edits:
    - {hosts: [c1], command: overlay.datapath, rounds: [1], replace: [["at 86401000\n", "at 86401000\nport 9 gone 100\n"]]}
    - {hosts: [c1], command: overlay.datapath, rounds: [2], replace: [["at 86402000\n", "at 86402000\nport 9 gone 900\n"]]}
  expect: {status: fail, host: c1, says: to port 9}
- check: overlay.flow.output_port
  about: in one sample only
  edits:
    - {hosts: [c1], command: overlay.datapath, rounds: [2], replace: [["at 86402000\n", "at 86402000\nport 9 gone 900\n"]]}
  expect: {status: pass, host: c1}
- check: overlay.flow.output_port
  edits:
    - {hosts: [c1], command: overlay.datapath, replace: [[50 of 50, 0 of 1300000]]}
  expect: {status: unknown, host: c1, says: 1300000 flows}

- check: overlay.flow.drops
  edits:
    - {hosts: [c1], command: overlay.datapath, rounds: [1], replace: [["at 86401000\n", "at 86401000\nport 6 drops 100\n"]]}
    - {hosts: [c1], command: overlay.datapath, rounds: [2], replace: [["at 86402000\n", "at 86402000\nport 6 drops 900\n"]]}
  expect: {status: info, host: c1, says: from tap}
- check: overlay.flow.drops
  about: in one sample only
  edits:
    - {hosts: [c1], command: overlay.datapath, rounds: [2], replace: [["at 86402000\n", "at 86402000\nport 6 drops 900\n"]]}
  expect: {status: pass, host: c1}
- check: overlay.flow.drops
  edits:
    - {hosts: [c1], command: overlay.datapath, replace: [[50 of 50, 0 of 1300000]]}
  expect: {status: unknown, host: c1, says: 1300000 flows}

# Neutron's lists have no spaces and MidoNet's copies do, so that a case can change either.
- check: topology.sync
  edits:
    - &neutron
      hosts: [a1]
      command: topology.neutron
      rounds: [1]
      stdout: |
        ### networks
        [{"id":"6b1d2c3e-44d3-4e1f-91b3-28e2f0000001","provider:network_type":"midonet"}]
        ### ports
        [{"id":"11f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000","binding:host_id":"c1","mac_address":"fa:16:3e:00:00:c1","network_id":"6b1d2c3e-44d3-4e1f-91b3-28e2f0000001","device_owner":"compute:nova","security_groups":["a1c9c3f5-1f0c-4d4b-8b22-0a5e4c0d0001"]},{"id":"12f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000","binding:host_id":"c2","mac_address":"fa:16:3e:00:00:c2","network_id":"6b1d2c3e-44d3-4e1f-91b3-28e2f0000001","device_owner":"compute:nova","security_groups":["a1c9c3f5-1f0c-4d4b-8b22-0a5e4c0d0001"]}]
        ### security_groups
        [{"id":"a1c9c3f5-1f0c-4d4b-8b22-0a5e4c0d0001","security_group_rules":[{"id":"ssh","security_group_id":"a1c9c3f5-1f0c-4d4b-8b22-0a5e4c0d0001"}]}]
        ### floating_ips
        [{"id":"fip","floating_ip_address":"198.51.100.7","port_id":"11f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000"}]
        ### security_group_rules
        [{"id":"ssh","security_group_id":"a1c9c3f5-1f0c-4d4b-8b22-0a5e4c0d0001"}]
        ### /neutron/networks
        HTTP/1.1 200 OK

        [{"id": "6b1d2c3e-44d3-4e1f-91b3-28e2f0000001", "provider:network_type": "midonet"}]
        ### /neutron/ports
        HTTP/1.1 200 OK

        [{"id": "11f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000", "binding:host_id": "c1", "mac_address": "fa:16:3e:00:00:c1", "network_id": "6b1d2c3e-44d3-4e1f-91b3-28e2f0000001", "device_owner": "compute:nova", "security_groups": ["a1c9c3f5-1f0c-4d4b-8b22-0a5e4c0d0001"]}, {"id": "12f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000", "binding:host_id": "c2", "mac_address": "fa:16:3e:00:00:c2", "network_id": "6b1d2c3e-44d3-4e1f-91b3-28e2f0000001", "device_owner": "compute:nova", "security_groups": ["a1c9c3f5-1f0c-4d4b-8b22-0a5e4c0d0001"]}]
        ### /neutron/security_groups
        HTTP/1.1 200 OK

        [{"id": "a1c9c3f5-1f0c-4d4b-8b22-0a5e4c0d0001", "security_group_rules": [{"id": "ssh", "security_group_id": "a1c9c3f5-1f0c-4d4b-8b22-0a5e4c0d0001"}]}]
        ### /neutron/floating_ips
        HTTP/1.1 200 OK

        [{"id": "fip", "floating_ip_address": "198.51.100.7", "port_id": "11f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000"}]
        ### changing
  expect: {status: pass, host: fleet}
- check: topology.sync
  edits:
    - *neutron
    - {hosts: [a1], command: topology.neutron, replace: [['":"fa:16:3e:00:00:c1', '":"fa:16:3e:00:00:99']]}
  expect: {status: fail, host: c1, says: "has MAC address fa:16:3e:00:00:99 in Neutron"}
- check: topology.sync
  edits:
    - *neutron
    - {hosts: [a1], command: topology.neutron, replace: [['":"c1"', '":"c2.example.org"']]}
  expect: {status: fail, host: c1, says: is bound to c2 in Neutron but to c1}
- check: topology.sync
  edits:
    - *neutron
    - {hosts: [a1], command: topology.neutron, replace: [['"port_id": ', '"unused": ']]}
  expect: {status: fail, host: c1, says: but none in MidoNet}
- check: topology.sync
  edits:
    - *neutron
    - {hosts: [a1], command: topology.neutron, replace: [['"port_id":"', '"unused":"']]}
  expect: {status: fail, host: c1, says: has no port in Neutron}
- check: topology.sync
  edits:
    - *neutron
    - {hosts: [a1], command: topology.neutron, replace: [['"security_group_rules": ', '"unused": ']]}
  expect: {status: warn, host: fleet, says: exists in Neutron but not in MidoNet}
- check: topology.sync
  edits:
    - *neutron
    - {hosts: [a1], command: topology.neutron, replace: [[' "midonet"}', ' "midonet"}, {"id": "b"}']]}
  expect: {status: warn, host: fleet, says: network b exists in MidoNet but not in Neutron}
- check: topology.sync
  about: of another driver
  edits:
    - *neutron
    - {hosts: [a1], command: topology.neutron, replace: [[':"midonet"}', ':"midonet"},{"id":"b","provider:network_type":"vlan"}']]}
  expect: {status: pass, host: fleet, name: networks}
- check: topology.sync
  edits:
    - *neutron
    - {hosts: [a1], command: topology.neutron, replace: [['"id": "11f2', '"tenant_id": "other", "id": "99f2']]}
  expect: {status: unknown, host: fleet, says: see only one project}
- check: topology.sync
  about: deleted meanwhile
  edits:
    - *neutron
    - {hosts: [a1], command: topology.neutron, replace: [["changing\n", "changing\nb\n"]]}
    - {hosts: [a1], command: topology.neutron, replace: [[' "midonet"}', ' "midonet"}, {"id": "b"}']]}
  expect: {status: pass, host: fleet, name: networks}
- check: topology.sync
  about: in error and of another driver
  edits:
    - *neutron
    - {hosts: [a1], command: topology.neutron, replace: [[':"midonet"}', ':"midonet"},{"id":"b","provider:network_type":"vlan","status":"ERROR"}']]}
  expect: {status: warn, host: fleet, says: network b is in state ERROR, fix_says: log of neutron-server}
- check: topology.sync
  about: in error but changing
  edits:
    - *neutron
    - {hosts: [a1], command: topology.neutron, replace: [["changing\n", "changing\nb\n"]]}
    - {hosts: [a1], command: topology.neutron, replace: [[':"midonet"}', ':"midonet"},{"id":"b","provider:network_type":"vlan","status":"ERROR"}']]}
  expect: {status: pass, host: fleet, name: networks}
- check: topology.sync
  edits:
    - *neutron
    - {hosts: [a1], command: topology.neutron, replace: [["### networks\n[{\"id\":\"", "### networks\n[{\"id\":\"x"]]}
  expect: {status: unknown, host: fleet, says: no network in common}
- check: topology.sync
  about: a list that was cut
  edits:
    - *neutron
    - {hosts: [a1], command: topology.neutron, replace: [["]}]\n### security_groups", "\n### security_groups"]]}
  expect: {status: unknown, host: fleet}

- check: topology.sg.chains
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rules, replace: [["### /chains/11f2c21f-6b3a-1f5e", "### /gone/"]]}
    - {hosts: [a1], command: topology.rest, regex: [['\{"id":"11f2c21f-6b3a-1f5e[^}]*\},', ""]]}
  expect: {status: fail, host: fleet, says: "(chain 11f2c21f"}
- check: topology.sg.chains
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, failure: timeout}
  expect: {status: unknown, host: fleet}

- check: topology.translation
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, regex: [['(### /ports\n[^\[]*\[)', '\1{"type":"Router","id":"5a7d6f1e-33c2-4d0e-90a2-17d1e0000009","adminStateUp":true,"deviceId":"5a7d6f1e-33c2-4d0e-90a2-17d1e0000002"},{"type":"Router","id":"7","peerId":"8","adminStateUp":true,"deviceId":"5a7d6f1e-33c2-4d0e-90a2-17d1e0000002"},{"type":"Bridge","id":"8","peerId":"7","adminStateUp":true,"deviceId":"6b1d2c3e-44d3-4e1f-91b3-28e2f0000001"},']]}
    - hosts: [a1]
      command: topology.neutron_copy
      stdout: |
        ### /neutron/routers
        HTTP/1.1 200 OK

        [{"id":"5a7d6f1e-33c2-4d0e-90a2-17d1e0000002","gw_port_id":"5a7d6f1e-33c2-4d0e-90a2-17d1e0000009"}]
  expect: {status: fail, host: fleet, says: "has a gateway in Neutron, but no port"}
- check: topology.translation
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, regex: [['(### /ports\n[^\[]*\[)', '\1{"type":"Router","id":"5a7d6f1e-33c2-4d0e-90a2-17d1e0000009","adminStateUp":true,"deviceId":"5a7d6f1e-33c2-4d0e-90a2-17d1e0000002"},{"type":"Router","id":"7","peerId":"8","adminStateUp":true,"deviceId":"5a7d6f1e-33c2-4d0e-90a2-17d1e0000002"},{"type":"Bridge","id":"8","peerId":"7","adminStateUp":true,"deviceId":"6b1d2c3e-44d3-4e1f-91b3-28e2f0000001"},']]}
    - hosts: [a1]
      command: topology.neutron_copy
      stdout: |
        ### /neutron/ports
        HTTP/1.1 200 OK

        [{"id":"8","device_owner":"network:dhcp"}]
  expect: {status: pass, host: fleet}
- check: topology.translation
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, failure: timeout}
  expect: {status: unknown, host: fleet}

- check: topology.promises
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, regex: [['(### /ports\n[^\[]*\[)', '\1{"type":"Router","id":"7","peerId":"8","adminStateUp":true,"deviceId":"5a7d6f1e-33c2-4d0e-90a2-17d1e0000001","portAddress":"10.9.0.1","portMac":"02:00:00:00:00:07","networkAddress":"10.9.0.0","networkLength":24},{"type":"Bridge","id":"8","peerId":"7","adminStateUp":true,"deviceId":"6b1d2c3e-44d3-4e1f-91b3-28e2f0000001"},']]}
    - {hosts: [a1], command: topology.rules, replace: [["### /chains/11f2c21f-6b3a-1f5e", "### /gone/"]]}
    - hosts: [a1]
      command: topology.neutron_copy
      stdout: |
        ### /neutron/ports
        HTTP/1.1 200 OK

        [{"id":"11f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000","mac_address":"fa:16:3e:00:00:c1","fixed_ips":[{"ip_address":"10.9.0.11"}]}]
  expect: {status: info, host: fleet, says: some paths were not simulated}
- check: topology.promises
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, failure: timeout}
  expect: {status: unknown, host: fleet}

- check: topology.expectations
  expectations: [{name: ssh, from: 10.9.0.13, to: 10.9.0.12, service: tcp/22, expect: reaches}]
  expect: {status: info, host: fleet, name: ssh}
- check: topology.expectations
  expectations: [{name: no ssh, from: 10.9.0.13, to: 10.9.0.12, service: tcp/22, expect: blocked}]
  expect: {status: fail, host: fleet, says: failed (simulated)}
- check: topology.expectations
  expectations: [{name: typo, from: 10.9.0.13, to: nobody, expect: blocked}]
  expect: {status: unknown, host: fleet, says: was not verified}

- check: topology.sg.leftovers
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rules, regex: [['\Z', '\n### /ip_addr_groups/5a7d6f1e-33c2-4d0e-90a2-17d1e0000077/ip_addrs\nHTTP/1.1 200 OK\n\n[{"addr":"10.9.0.77"}]\n']]}
    - hosts: [a1]
      command: topology.neutron_copy
      stdout: |
        ### /neutron/ports
        HTTP/1.1 200 OK

        [{"id":"8","device_owner":"network:dhcp"}]
        ### /neutron/security_groups
        HTTP/1.1 200 OK

        [{"id":"5a7d6f1e-33c2-4d0e-90a2-17d1e0000077","security_group_rules":[{"id":"9","remote_group_id":"5a7d6f1e-33c2-4d0e-90a2-17d1e0000077"}]}]
  expect: {status: warn, host: fleet, says: 10.9.0.77 in}
- check: topology.sg.leftovers
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, regex: [['(### /ports\n[^\[]*\[)', '\1{"type":"Router","id":"5a7d6f1e-33c2-4d0e-90a2-17d1e0000009","adminStateUp":true,"deviceId":"5a7d6f1e-33c2-4d0e-90a2-17d1e0000002"},{"type":"Router","id":"7","peerId":"8","adminStateUp":true,"deviceId":"5a7d6f1e-33c2-4d0e-90a2-17d1e0000002"},{"type":"Bridge","id":"8","peerId":"7","adminStateUp":true,"deviceId":"6b1d2c3e-44d3-4e1f-91b3-28e2f0000001"},']]}
    - hosts: [a1]
      command: topology.neutron_copy
      stdout: |
        ### /neutron/ports
        HTTP/1.1 200 OK

        [{"id":"8","device_owner":"network:dhcp"}]
  expect: {status: pass, host: fleet}
- check: topology.sg.leftovers
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, failure: timeout}
  expect: {status: unknown, host: fleet}

- check: topology.disabled
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, replace: [['"name":"tenant-net","adminStateUp":true', '"name":"tenant-net","adminStateUp":false']]}
  expect: {status: warn, host: fleet, says: network tenant-net is administratively down}
- check: topology.disabled
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, failure: timeout}
  expect: {status: unknown, host: fleet}

- check: topology.dead_ends
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, regex: [['(### /ports\n[^\[]*\[)', '\1{"type":"Router","id":"5a7d6f1e-33c2-4d0e-90a2-17d1e0000009","adminStateUp":true,"deviceId":"5a7d6f1e-33c2-4d0e-90a2-17d1e0000002"},{"type":"Router","id":"7","peerId":"8","adminStateUp":true,"deviceId":"5a7d6f1e-33c2-4d0e-90a2-17d1e0000002"},{"type":"Bridge","id":"8","peerId":"7","adminStateUp":true,"deviceId":"6b1d2c3e-44d3-4e1f-91b3-28e2f0000001"},']]}
    - {hosts: [a1], command: topology.rules, regex: [['("dstNetworkAddr":"10.9.0.1"[^}]*)"Local"', '\1"BlackHole"']]}
  expect: {status: info, host: fleet, says: has a blackhole route for 10.9.0.1/32}
- check: topology.dead_ends
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, regex: [['(### /ports\n[^\[]*\[)', '\1{"type":"Router","id":"5a7d6f1e-33c2-4d0e-90a2-17d1e0000009","adminStateUp":true,"deviceId":"5a7d6f1e-33c2-4d0e-90a2-17d1e0000002"},{"type":"Router","id":"7","peerId":"8","adminStateUp":true,"deviceId":"5a7d6f1e-33c2-4d0e-90a2-17d1e0000002"},{"type":"Bridge","id":"8","peerId":"7","adminStateUp":true,"deviceId":"6b1d2c3e-44d3-4e1f-91b3-28e2f0000001"},']]}
    - {hosts: [a1], command: topology.rules, regex: [['0003"(,"attributes"[^}]*"10.9.0.1"[^}]*"nextHopGateway":)null([^}]*)"Local"', '0009"\1"10.9.0.99"\2"Normal"']]}
  expect: {status: warn, host: fleet, says: "via 10.9.0.99, through a port that is not connected"}
- check: topology.dead_ends
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, failure: timeout}
  expect: {status: unknown, host: fleet}

- check: topology.pools
  topology_from: api
  edits:
    - hosts: [a1]
      command: topology.neutron_copy
      stdout: |
        ### /neutron/ports
        HTTP/1.1 200 OK

        [{"id":"8","network_id":"7","device_owner":"compute:nova","fixed_ips":[{"ip_address":"10.9.0.2"}]}]
        ### /neutron/subnets
        HTTP/1.1 200 OK

        [{"id":"9","network_id":"7","cidr":"10.9.0.0/24","allocation_pools":[{"start":"10.9.0.2","end":"10.9.0.2"}]}]
  expect: {status: warn, host: fleet, name: tenant, says: a new VM}
- check: topology.pools
  topology_from: api
  edits:
    - hosts: [a1]
      command: topology.neutron_copy
      stdout: |
        ### /neutron/ports
        HTTP/1.1 200 OK

        [{"id":"8","network_id":"7","device_owner":"compute:nova","fixed_ips":[{"ip_address":"10.9.0.2"}]}]
        ### /neutron/subnets
        HTTP/1.1 200 OK

        [{"id":"9","network_id":"7","cidr":"10.9.0.0/24","allocation_pools":[{"start":"10.9.0.2","end":"10.9.0.3"}]}]
  expect: {status: pass, host: fleet, name: tenant}
- check: topology.pools
  topology_from: api
  edits:
    - hosts: [a1]
      command: topology.neutron_copy
      stdout: |
        ### /neutron/ports
        HTTP/1.1 200 OK

        [{"id":"8","network_id":"7","device_owner":"compute:nova","fixed_ips":[{"ip_address":"10.9.0.2"}]}]
        ### /neutron/subnets
        HTTP/1.1 200 OK

        [{"id":"9","network_id":"7","cidr":"10.9.0.0/24","allocation_pools":[{"start":"10.9.0.2","end":null}]}]
  expect: {status: skipped, host: fleet}
- check: topology.pools
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, failure: timeout}
  expect: {status: unknown, host: fleet}

# The tenant's router gets a load balancer with one member.
- check: topology.load_balancers
  edits:
    - hosts: [a1]
      command: topology.nsdb
      nodes:
        - &router_with_balancer {kind: Router, id: 5a7d6f1e-33c2-4d0e-90a2-17d1e0000002, set: {load_balancer_id: lb}}
        - &balancer {kind: LoadBalancer, add: {at: [lb], admin_state_up: true, pool_ids: [pool]}}
        - &pool {kind: Pool, add: {at: [pool], admin_state_up: true, load_balancer_id: lb, pool_member_ids: [member], vip_ids: [vip]}}
        - &vip {kind: Vip, add: {at: [vip], admin_state_up: true, pool_id: pool, address: 10.9.0.100, protocol_port: 80}}
        - &member {kind: PoolMember, add: {at: [member], admin_state_up: true, pool_id: pool, status: ACTIVE, address: 10.9.0.11, protocol_port: 80, weight: 1}}
  expect: {status: pass, host: fleet}
- check: topology.load_balancers
  edits:
    - hosts: [a1]
      command: topology.nsdb
      nodes:
        - *router_with_balancer
        - *balancer
        - *pool
        - *vip
        - *member
        - {kind: PoolMember, set: {status: INACTIVE}}
  expect: {status: warn, host: fleet, says: loses the connections to port 80}
- check: topology.load_balancers
  edits:
    - hosts: [a1]
      command: topology.nsdb
      nodes:
        - *router_with_balancer
        - *balancer
        - *pool
        - *vip
        - *member
        - {kind: Pool, set: {health_monitor_id: monitor, mapping_status: ERROR}}
  expect: {status: fail, host: fleet, says: does not notice dead members}
- check: topology.load_balancers
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, failure: timeout}
  expect: {status: unknown, host: fleet}

# The tenant's router gets a VPN, whose container has no host at first.
- check: topology.vpns
  edits:
    - hosts: [a1]
      command: topology.nsdb
      nodes: &unscheduled_vpn
        - {kind: Router, id: 5a7d6f1e-33c2-4d0e-90a2-17d1e0000002, set: {port_ids: [5a7d6f1e-33c2-4d0e-90a2-17d1e0000003, vpn]}}
        - {kind: Port, add: {at: [vpn], router_id: 5a7d6f1e-33c2-4d0e-90a2-17d1e0000002, port_subnet: [169.254.0.1/30], port_address: 169.254.0.1, port_mac: "ac:ca:ba:1d:8a:29", route_ids: [to-peer], service_container_id: ipsec}}
        - {kind: Route, add: {at: [to-peer], src_subnet: 10.9.0.0/16, dst_subnet: 10.8.0.0/24, next_hop: PORT, next_hop_port_id: vpn, next_hop_gateway: 169.254.0.2}}
        - {kind: ServiceContainer, add: {at: [ipsec], port_id: vpn, service_type: IPSEC}}
  expect: {status: fail, host: fleet, says: no host runs its container}

- check: topology.containers
  edits:
    - {hosts: [a1], command: topology.nsdb, nodes: *unscheduled_vpn}
  expect: {status: fail, host: fleet, fix_says: container-weight}

- check: topology.vpns
  edits:
    - &scheduled_vpn
      - {hosts: [a1], command: topology.nsdb, nodes: *unscheduled_vpn}
      - {hosts: [a1], command: topology.nsdb, nodes: [{kind: Port, id: vpn, set: {host_id: 2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a11, interface_name: vpn-1}}]}
    - {hosts: [a1], command: topology.nsdb, nodes: [{kind: ContainerStatus, add: {at: [2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a11, ipsec], status_code: RUNNING, status_message: "000 a: 10.9.0.0/16===203.0.113.10...198.51.100.9===10.8.0.0/24; erouted; eroute owner: #2"}}]}
  expect: {status: pass, host: fleet}

- check: topology.containers
  edits:
    - *scheduled_vpn
  expect: {status: pass, host: fleet}

- check: topology.vpns
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, failure: timeout}
  expect: {status: unknown, host: fleet}

- check: topology.containers
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, failure: timeout}
  expect: {status: unknown, host: fleet}

- check: topology.coverage
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.nsdb, rounds: [1], stdout: "", state: failed, exit_code: 69, stderr: no Python}
  expect: {status: info, host: fleet, says: "could read NSDB: a1: no Python"}
- check: topology.coverage
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rules, replace: [[/mac_table, /not_read]]}
  expect: {status: unknown, host: fleet, says: tables of 1 of 1 networks could not be read}
- check: topology.coverage
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, failure: timeout}
  expect: {status: unknown, host: fleet}

- check: topology.nodes
  edits:
    - hosts: [a1]
      command: topology.nsdb
      rounds: [1]
      stdout: |
        ### reading
        {"type": "v5", "listed": {"Chain": 1}}
        ### Chain
        [{"at": ["77e1"]}]
  expect: {status: pass, host: fleet}
- check: topology.nodes
  edits:
    - hosts: [a1]
      command: topology.nsdb
      rounds: [1]
      stdout: |
        ### reading
        {"type": "v5", "listed": {"Chain": 1}}
        ### Chain
        [{"malformed": true, "at": ["77e1"]}]
  expect: {status: fail, host: fleet, says: Chain 77e1 in NSDB is cut or malformed}
- check: topology.nodes
  edits:
    - hosts: [a1]
      command: topology.nsdb
      rounds: [1]
      stdout: |
        ### reading
        {"type": "v5", "listed": {"TraceRequest": 1}}
        ### TraceRequest
        [{"malformed": true, "at": ["77e1"]}]
  expect: {status: warn, host: fleet}
- check: topology.nodes
  host_states: {a1: not_reached}
  expect: {status: unknown, host: fleet}

- check: overlay.mtu.dhcp
  topology_from: api
  edits:
    - {hosts: [c1], command: agent.packages, replace: [&legacy_release [midolman 5.2.2, "midolman 2:2015.06.1-1"]]}
    - {hosts: [a1], command: topology.subnets, replace: [['"interfaceMTU":null', '"interfaceMTU": 1500']]}
  expect: {status: fail, host: c1, says: an MTU of 1500}
- check: overlay.mtu.dhcp
  about: the agent tells no more than it has room for
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.subnets, replace: [['"interfaceMTU":null', '"interfaceMTU": 1500']]}
  expect: {status: pass, host: c1}
- check: overlay.mtu.dhcp
  about: an agent that does not look at its interface
  edits:
    - {hosts: [c1], command: agent.packages, replace: [*legacy_release]}
    - {hosts: [c1], command: underlay.ip_link, replace: [["LOWER_UP> mtu 1500", "LOWER_UP> mtu 1400"]]}
  expect: {status: fail, host: c1, says: "1450; tunnels over eth1, with MTU 1400"}
- check: overlay.mtu.dhcp
  about: in the older generation
  edits:
    - {hosts: [c1], command: agent.packages, replace: [*legacy_release]}
  expect: {status: pass, host: c1}
- check: overlay.mtu.dhcp
  topology_from: api
  edits:
    - {hosts: [c1], command: agent.packages, replace: [*legacy_release]}
    - {hosts: [a1], command: topology.subnets, failure: timeout}
  expect: {status: unknown, host: c1}
- check: overlay.mtu.dhcp
  edits:
    - {hosts: [c1], command: underlay.ip_link, failure: timeout}
  expect: {status: unknown, host: c1}
- check: overlay.mtu.dhcp
  about: the subnet has less than the agent
  topology_from: api
  edits:
    - {hosts: [c1], command: agent.packages, replace: [*legacy_release]}
    - {hosts: [a1], command: topology.subnets, replace: [['"interfaceMTU":null', '"interfaceMTU": 1350']]}
    - {hosts: [c1], command: underlay.ip_link, replace: [["LOWER_UP> mtu 1500", "LOWER_UP> mtu 1400"]]}
  expect: {status: pass, host: c1}
- check: overlay.mtu.dhcp
  about: what the agent works out is not known
  edits:
    - {hosts: [c1], command: agent.packages, replace: [*legacy_release]}
    - {hosts: [c1], command: agent.settings, failure: timeout}
  expect: {status: unknown, host: c1}

- check: topology.router.bgp
  about: it has a default route
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, regex: [&no_peer ['(BgpPeer-v1\+json\s+)\[.*', '\1[]']]}
  expect: {status: pass, host: fleet}
- check: topology.router.bgp
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, replace: [['"dstNetworkAddr":"0.0.0.0","dstNetworkLength":0', '"dstNetworkAddr":"198.18.0.0","dstNetworkLength":15']]}
    - {hosts: [a1], command: topology.rest, regex: [*no_peer]}
  expect: {status: fail, host: fleet, says: has no BGP peer}
- check: topology.router.bgp
  topology_from: api
  host_states: {a1: not_reached}
  expect: {status: unknown, host: fleet}

- check: topology.router.routes
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, replace: [['"dstNetworkAddr":"0.0.0.0","dstNetworkLength":0', '"dstNetworkAddr":"198.18.0.0","dstNetworkLength":15']]}
  expect: {status: fail, host: fleet, says: "g1, g2 learned a default route"}
- check: topology.router.routes
  about: nobody learnt one
  topology_from: api
  edits:
    - {hosts: [g1], command: bgp.routes, replace: [["*> 0.0.0.0          203.0.113.1              0             0 64512 i\n", ""]]}
    - {hosts: [g2], command: bgp.routes, replace: [["*> 0.0.0.0          203.0.113.1              0             0 64512 i\n", ""]]}
    - {hosts: [a1], command: topology.rest, replace: [['"dstNetworkAddr":"0.0.0.0","dstNetworkLength":0', '"dstNetworkAddr":"198.18.0.0","dstNetworkLength":15']]}
  expect: {status: skipped, host: fleet}
- check: topology.router.routes
  topology_from: api
  edits:
    - {hosts: [a1], command: [topology.rest, topology.rules], failure: timeout}
  expect: {status: unknown, host: fleet}

- check: underlay.link.speed
  edits:
    - {hosts: [c1], command: underlay.link_settings, replace: [[10000Mb, 100Mb]]}
  expect: {status: warn, host: c1, says: 100 Mb/s}
- check: underlay.link.speed
  edits:
    - {hosts: [c1], command: underlay.link_settings, replace: [[10000Mb, 1000Mb]]}
  expect: {status: info, host: c1, says: 1000 Mb/s}
- check: underlay.link.speed
  edits:
    - {hosts: [c1], command: underlay.link_settings, replace: [[Full, Half]]}
  expect: {status: warn, host: c1, says: half duplex}
- check: underlay.link.speed
  edits:
    - {hosts: [c1], command: underlay.link_settings, failure: timeout}
  expect: {status: unknown, host: c1}

- check: underlay.link.flaps
  edits:
    - {hosts: [c1], command: underlay.activity, rounds: [2], replace: [["eth1/carrier_changes:2", "eth1/carrier_changes:8"]]}
  expect: {status: fail, host: c1, says: 6 carrier}
- check: underlay.link.flaps
  edits:
    - {hosts: [c1], command: underlay.activity, rounds: [2], replace: [["eth1/carrier_changes:2", "eth1/carrier_changes:4"]]}
  expect: {status: warn, host: c1, says: eth1}
- check: underlay.link.flaps
  edits:
    - {hosts: [c1], command: underlay.activity, failure: timeout}
  expect: {status: unknown, host: c1}

- check: underlay.link.bond
  edits:
    - &bond
      hosts: [c1]
      command: underlay.resources
      append: |
        ### bond bond0
        Ethernet Channel Bonding Driver: v3.7.1 (April 27, 2011)
        Bonding Mode: IEEE 802.3ad Dynamic link aggregation
        MII Status: up
        Active Aggregator Info:
          Aggregator ID: 1
          Partner Mac Address: 00:23:04:ee:be:01
        Slave Interface: ens1f0
        MII Status: up
        Aggregator ID: 1
        Slave Interface: ens1f1
        MII Status: up
        Aggregator ID: 1
        details partner lacp pdu:
            system mac address: 00:23:04:ee:be:01
  expect: {status: pass, host: c1}
- check: underlay.link.bond
  edits:
    - *bond
    - {hosts: [c1], command: underlay.resources, replace: [["ens1f1\nMII Status: up", "ens1f1\nMII Status: down"]]}
  expect: {status: warn, host: c1, says: no link on ens1f1}
- check: underlay.link.bond
  edits:
    - {hosts: [c1], command: underlay.resources, failure: timeout}
  expect: {status: unknown, host: c1}

- check: underlay.link.aggregation
  edits:
    - *bond
  expect: {status: pass, host: c1}
- check: underlay.link.aggregation
  edits:
    - *bond
    - {hosts: [c1], command: underlay.resources, replace: [["1\ndetails", "2\ndetails"]]}
  expect: {status: warn, host: c1, says: bundle ens1f1}
- check: underlay.link.aggregation
  edits:
    - *bond
    - {hosts: [c1], command: underlay.resources, replace: [[IEEE 802.3ad Dynamic link aggregation, load balancing (round-robin)]]}
  expect: {status: info, host: c1, says: round-robin}
- check: underlay.link.aggregation
  edits:
    - {hosts: [c1], command: underlay.resources, failure: timeout}
  expect: {status: unknown, host: c1}

- check: underlay.addr.mask
  edits:
    - {hosts: [c1], command: underlay.ip_addr, replace: [[172.16.0.11/24, 172.16.0.11/16]]}
  expect: {status: info, host: c1, says: /24}
- check: underlay.addr.mask
  edits:
    - {hosts: [c1], command: underlay.ip_addr, replace: [[172.16.0.11/24, 172.16.0.11/28]]}
  expect: {status: info, host: c1, says: /24}
- check: underlay.addr.mask
  edits:
    - {hosts: [c1], command: underlay.ip_addr, failure: timeout}
  expect: {status: unknown, host: c1}

- check: underlay.route.unusual
  edits:
    - {hosts: [c1], command: underlay.ip_route, replace: [[via 10.0.0.1, via 10.0.0.9]]}
  expect: {status: info, host: c1, says: via 10.0.0.9}
- check: underlay.route.unusual
  edits:
    - {hosts: [c1], command: underlay.ip_addr, failure: timeout}
  expect: {status: unknown, host: c1}

- check: underlay.route.uplinks
  edits:
    - {hosts: [c2, c3, g1, g2], command: underlay.ip_route, regex: [&two_uplinks ["^172.16.0.0/24 .*$", "172.16.0.0/24\n\tnexthop via 172.16.0.1 dev eth1 weight 1\n\tnexthop via 10.0.0.1 dev eth0 weight 1"]]}
  expect: {status: warn, host: c1, says: only through eth1}
- check: underlay.route.uplinks
  edits:
    - {hosts: [c1, c2, c3, g1, g2], command: underlay.ip_route, regex: [*two_uplinks]}
  expect: {status: pass, host: c1}
- check: underlay.route.uplinks
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, failure: timeout}
  expect: {status: unknown, host: c1}

- check: underlay.paths.delivery
  edits:
    - {hosts: [c1], command: underlay.path_probes, rounds: [1], stdout: &clean_probes "from 172.16.0.11 port 6677 size 1500 listen yes\npeer 172.16.0.12 flows 32 lost 0 dead 0\n"}
  expect: {status: pass, host: c1}
- check: underlay.paths.delivery
  about: pings are lost too
  edits:
    - &no_pings {hosts: [c1], command: underlay.ping, replace: [*all_pings_lost]}
    - &idle_tunnels {hosts: [c1], command: overlay.datapath, rounds: [2], failure: timeout}
    - hosts: [c1]
      command: underlay.path_probes
      rounds: [1]
      stdout: &dead_flows |
        from 172.16.0.11 port 6677 size 1500 listen yes
        peer 172.16.0.12 flows 32 lost 8 dead 8
        flow 172.16.0.12 port 40001 dev eth1 sent 150 small 0 large 0 via 10.255.1.1 10.255.0.2 - - -
        flow 172.16.0.12 port 40002 dev eth1 sent 150 small 0 large 0 via 10.255.1.1 10.255.0.2 - - -
  expect: {status: fail, host: c1, says: 8 of 32 flows}
- check: underlay.paths.delivery
  about: the peer was not counting
  edits:
    - *no_pings
    - *idle_tunnels
    - hosts: [c1]
      command: underlay.path_probes
      rounds: [1]
      stdout: &silent_peer |
        from 172.16.0.11 port 6677 size 1500 listen yes
        peer 172.16.0.12 flows 32 lost 32 dead 32
        flow 172.16.0.12 port 40001 dev eth1 sent 150 small 0 large 0 via 10.255.1.1 10.255.0.2 - - -
  expect: {status: skipped, host: c1, name: 172.16.0.12}
- check: underlay.paths.delivery
  about: the peer was counting
  edits:
    - *no_pings
    - *idle_tunnels
    - {hosts: [c2], command: underlay.path_probes, rounds: [1], stdout: "from 172.16.0.12 port 6677 size 1500 listen yes\n"}
    - {hosts: [c1], command: underlay.path_probes, rounds: [1], stdout: *silent_peer}
  expect: {status: fail, host: c1, says: no datagram}
- check: underlay.paths.delivery
  edits:
    - {hosts: [c1], command: underlay.path_probes, rounds: [1], stdout: *clean_probes}
    - {hosts: [c1], command: underlay.path_probes, rounds: [1], failure: timeout}
  expect: {status: unknown, host: c1}

- check: underlay.paths.fabric
  edits:
    - {hosts: [c1], command: underlay.path_probes, rounds: [1], stdout: *clean_probes}
  expect: {status: pass, host: fleet}
- check: underlay.paths.fabric
  about: pings are lost too
  edits:
    - *no_pings
    - *idle_tunnels
    - {hosts: [c1], command: underlay.path_probes, rounds: [1], stdout: *dead_flows}
    - hosts: [c3]
      command: underlay.path_probes
      rounds: [1]
      stdout: |
        from 172.16.0.13 port 6677 size 1500 listen yes
        peer 172.16.0.14 flows 32 lost 8 dead 8
        flow 172.16.0.14 port 40001 dev eth1 sent 150 small 0 large 0 via 10.255.1.1 10.255.0.2 - - -
  expect: {status: fail, host: fleet, says: drops all packets of 25% of the flows}
- check: underlay.paths.fabric
  about: only the probes are lost
  edits:
    - {hosts: [c1], command: underlay.path_probes, rounds: [1], stdout: *dead_flows}
  expect: {status: unknown, host: fleet, says: neither a repetition nor other packets}

- check: underlay.paths.tested
  edits:
    - {hosts: [c1], command: underlay.path_probes, rounds: [1], stdout: *clean_probes}
  expect: {status: info, host: fleet, says: not the uplinks of c3}
- check: underlay.paths.tested
  about: another port
  edits:
    - {hosts: [c2], command: underlay.path_probes, rounds: [1], stdout: "from 172.16.0.12 port 6699 size 1500 listen yes\n"}
    - {hosts: [c1], command: underlay.path_probes, rounds: [1], stdout: "from 172.16.0.11 port 6699 size 1500 listen yes\npeer 172.16.0.12 flows 32 lost 32 dead 32\n"}
  expect: {status: info, host: fleet, says: nothing arrives on udp/6699}
- check: underlay.paths.tested
  about: an older run tried TCP connections instead
  edits:
    - {hosts: [c1], command: underlay.ip_route, regex: [*two_uplinks]}
    - {hosts: [c1], command: underlay.path_probes, rounds: [1], stdout: "from 172.16.0.11 port 6699 tcp\n 32 connect 172.16.0.12 6699 refused\n"}
  expect: {status: info, host: fleet, says: needs Python and root}
- check: underlay.paths.tested
  edits:
    - {hosts: [c1], command: underlay.path_probes, rounds: [1], stdout: *clean_probes}
    - {hosts: [c1], command: underlay.path_probes, rounds: [1], failure: timeout}
  expect: {status: unknown, host: fleet}

- check: underlay.route.rp_filter
  edits:
    - {hosts: [c1], command: underlay.activity, rounds: [2], regex: [['(TcpExt:(?: \d+){29}) 0', '\1 4000']]}
  expect: {status: fail, host: c1, says: 4000 packets}
- check: underlay.route.rp_filter
  edits:
    - {hosts: [c1], command: underlay.activity, rounds: [2], replace: [["10593497", "10597187"]]}
    - {hosts: [c1], command: underlay.activity, rounds: [2], regex: [['(TcpExt:(?: \d+){29}) 0', '\1 400']]}
  expect: {status: info, host: c1, says: 400 packets}
- check: underlay.route.rp_filter
  edits:
    - {hosts: [c1], command: underlay.activity, rounds: [2], regex: [['(TcpExt:(?: \d+){29}) 0', '\1 20']]}
  expect: {status: info, host: c1, says: 20 packets}
- check: underlay.route.rp_filter
  edits:
    - {hosts: [c1], command: underlay.activity, failure: timeout}
  expect: {status: unknown, host: c1}

- check: underlay.kernel.conntrack
  edits:
    - {hosts: [c1], command: underlay.resources, replace: [["count:900", "count:65530"]]}
  expect: {status: warn, host: c1, says: "100% full"}
- check: underlay.kernel.conntrack
  edits:
    - {hosts: [c1], command: underlay.kernel_log, append: "[863990.000000] nf_conntrack: table full, dropping packet\n"}
    - {hosts: [c1], command: underlay.resources, replace: [["count:900", "count:65530"]]}
  expect: {status: fail, host: c1, says: "100% full"}
- check: underlay.kernel.conntrack
  edits:
    - {hosts: [c1], command: underlay.kernel_log, failure: timeout}
    - {hosts: [c1], command: underlay.resources, replace: [["count:900", "count:65530"]]}
  expect: {status: warn, host: c1, says: "100% full"}
- check: underlay.kernel.conntrack
  edits:
    - {hosts: [c1], command: underlay.resources, failure: timeout}
  expect: {status: unknown, host: c1}

- check: underlay.kernel.reassembly
  edits:
    - {hosts: [c1], command: underlay.activity, rounds: [2], regex: [["10593497(.* 17 3 0 0 0) 0", '10597187\1 900']]}
  expect: {status: fail, host: c1, says: 900 times}
- check: underlay.kernel.reassembly
  edits:
    - {hosts: [c1], command: underlay.activity, rounds: [2], regex: [["10593497(.* 17 3 0 0 0) 0", '10677187\1 900']]}
  expect: {status: warn, host: c1, says: 900 times}
- check: underlay.kernel.reassembly
  edits:
    - {hosts: [c1], command: underlay.activity, failure: timeout}
  expect: {status: unknown, host: c1}

- check: underlay.identity.unique
  edits:
    - {hosts: [c1], command: underlay.ip_addr, replace: [[172.16.0.11/, 172.16.0.12/]]}
  expect: {status: warn, host: c1, says: address 172.16.0.12}
- check: underlay.identity.unique
  edits:
    - {hosts: [z1], command: zookeeper.config, replace: [["myid\n1", "myid\n2"]]}
  expect: {status: warn, host: z1, says: myid 2 with z2}
- check: underlay.identity.unique
  edits:
    - {hosts: [c1], command: underlay.system, replace: [[c1, c2]]}
  expect: {status: warn, host: c1, says: with c2}
- check: underlay.identity.unique
  edits:
    - {hosts: [c1], command: underlay.system, failure: timeout}
  expect: {status: unknown, host: c1}

- check: underlay.resource.memory
  edits:
    - {hosts: [c1], command: underlay.resources, replace: [["9000000", "90000"]]}
  expect: {status: warn, host: c1, says: 88 MB}
- check: underlay.resource.memory
  edits:
    - {hosts: [c1], command: underlay.resources, regex: [['(?s)MemFree.*?Cached: +\d+', "MemFree: 50000 kB\n/proc/meminfo:Cached: 40000"]]}
  expect: {status: warn, host: c1, says: 88 MB}
- check: underlay.resource.memory
  edits:
    - {hosts: [c1], command: underlay.resources, failure: timeout}
  expect: {status: unknown, host: c1}

- check: underlay.resource.cpu
  edits:
    - {hosts: [c1], command: underlay.activity, rounds: [2], replace: [[cpu1 8640150 0 2592050 74304786 345604 0 518410, cpu1 8640000 0 2592000 74304020 345600 0 519380]]}
  expect: {status: warn, host: c1, says: "98%"}
- check: underlay.resource.cpu
  edits:
    - {hosts: [c1], command: underlay.activity, rounds: [2], replace: [[148609572 691208 0 1036820 0, 148608572 691208 0 1036820 1000]]}
  expect: {status: warn, host: c1, says: "50% of the CPU time (steal)"}
- check: underlay.resource.cpu
  edits:
    - {hosts: [c1], command: underlay.activity, failure: timeout}
  expect: {status: unknown, host: c1}

- check: underlay.resource.iowait
  edits:
    - {hosts: [c1], command: underlay.activity, rounds: [2], replace: [[148609572 691208, 148608572 692200]]}
  expect: {status: info, host: c1, says: "50%"}
- check: underlay.resource.iowait
  edits:
    - {hosts: [c1], command: underlay.activity, failure: timeout}
  expect: {status: unknown, host: c1}

- check: agent.jvm.memory
  edits:
    - {hosts: [c1], command: agent.log, replace: [["+0900\n", "+0900\n2026.11.22 12:12:25.123 ERROR [main] Midolman - Unhandled exception\njava.lang.OutOfMemoryError: Java heap space\n"]]}
  expect: {status: fail, host: c1, says: Java heap space}
- check: agent.jvm.memory
  about: the agent has outlived it for half an hour
  edits:
    - {hosts: [c1], command: agent.log, replace: [["+0900\n", "+0900\n2026.11.22 11:44:25.123 ERROR [main] Midolman - Unhandled exception\njava.lang.OutOfMemoryError: Java heap space\n"]]}
  expect: {status: warn, host: c1, says: ran out of memory}
- check: agent.jvm.memory
  edits:
    - {hosts: [c1], command: agent.log, failure: timeout}
  expect: {status: unknown, host: c1}

- check: zookeeper.open_files
  edits:
    - {hosts: [z1], command: zookeeper.mntr, regex: [['(open_file.*\t)\d+', '\g<1>4090']]}
  expect: {status: warn, host: z1, says: 4090 open files}
- check: zookeeper.open_files
  edits:
    - {hosts: [z1], command: zookeeper.mntr, regex: [['(open_file.*\t)\d+', '\g<1>4096']]}
  expect: {status: fail, host: z1}
- check: zookeeper.open_files
  host_states: {z1: not_reached}
  expect: {status: unknown, host: z1}

- check: zookeeper.config.timeout
  edits:
    - {hosts: [z1], command: zookeeper.conf, replace: [[Timeout=40000, Timeout=4000]]}
  expect: {status: warn, host: z1, says: 4000 ms}
- check: zookeeper.config.timeout
  host_states: {z1: not_reached}
  expect: {status: unknown, host: z1}

- check: zookeeper.config.purge
  edits:
    - &monthly_purge {hosts: [z1], command: zookeeper.config, regex: [['purgeInterval=\d+', purgeInterval=720]]}
  expect: {status: info, host: z1, says: after an upgrade}
- check: zookeeper.config.purge
  edits:
    - {hosts: [z1], command: zookeeper.srvr, regex: [['version: [\d.]+', "version: 3.10.0"]]}
    - *monthly_purge
  expect: {status: warn, host: z1, says: nothing is purged}
- check: zookeeper.config.purge
  edits:
    - {hosts: [z1], command: zookeeper.config, regex: [['purgeInterval=\d+', purgeInterval=0]]}
  expect: {status: warn, host: z1, says: another job}
- check: zookeeper.config.purge
  host_states: {z1: not_reached}
  expect: {status: unknown, host: z1}

- check: underlay.neigh.static
  edits:
    - {hosts: [c1], command: underlay.ip_neigh, stdout: "172.16.0.12 dev eth1 lladdr 02:00:00:99:99:99 PERMANENT\n"}
  expect: {status: info, host: c1}
- check: underlay.neigh.static
  edits:
    - {hosts: [c1], command: underlay.ip_neigh, failure: timeout}
  expect: {status: unknown, host: c1}

- check: underlay.resource.load
  edits:
    - {hosts: [c1], command: underlay.activity, replace: [["/proc/stat:cpu1", "/proc/stat:cpu1 0 0 0 0\n/proc/stat:cpu2 0 0 0 0\n/proc/stat:cpu3 0 0 0 0\n/proc/stat:cpu4"]]}
    - {hosts: [c1], command: underlay.activity, rounds: [2], replace: [[17280300 0 5184100 148609572, 17289200 0 5184100 148608010]]}
  expect: {status: info, host: c1}
- check: underlay.resource.load
  edits:
    - {hosts: [c1], command: underlay.activity, failure: timeout}
  expect: {status: unknown, host: c1}

# ---- bound interfaces that are not called tap
- check: vm.tap.name
  edits:
    - {hosts: [g1], command: underlay.ip_link, replace: [[" eth2:", " eth9:"]]}
  expect: {status: fail, host: g1, name: eth2, says: the uplink eth2}

- check: vm.tap.up
  about: Eucalyptus
  edits:
    - {hosts: [a1], command: topology.nsdb, replace: [[tap11f2c21f-6b, vn_i-0a1b2c3d]]}
    - {hosts: [c1], command: underlay.ip_link, regex: [[' tap11f2c21f-6b: <\S+>', " vn_i-0a1b2c3d: <BROADCAST,MULTICAST>"]]}
  expect: {status: fail, host: c1, name: vn_i-0a1b2c3d}
- check: vm.tap.up
  about: a veth pair
  edits:
    - {hosts: [c1], command: underlay.ip_link, regex: [[' tap11f2c21f-6b: <\S+>(.*\n.*\n +)tun\b.*', ' tap11f2c21f-6b@if9: <NO-CARRIER,BROADCAST,MULTICAST,UP>\1veth']]}
  expect: {status: fail, host: c1, name: tap11f2c21f-6b, says: the other end}

# ---- metadata
- check: agent.metadata.enabled
  edits:
    - &metadata_on {hosts: [c1, c2], command: agent.settings, replace: [["    router {", "    openstack {\n        metadata {\n            enabled=true\n            nova_metadata_url=\"http://10.0.0.21:8775\"\n        }\n    }\n    router {"]]}
  expect: {status: fail, host: c3, says: unlike 2 of the 3}
- check: agent.metadata.enabled
  edits:
    - {hosts: [c1], command: agent.settings, replace: [["    router {", "    openstack {\n        metadata {\n            enabled=true\n            nova_metadata_url=\"http://10.0.0.21:8775\"\n        }\n    }\n    router {"]]}
  expect: {status: warn, host: c3, says: unlike 1 of the 3}
- check: agent.metadata.enabled
  edits:
    - {hosts: [c1, c2, c3], command: agent.settings, replace: [["    router {", "    openstack {\n        metadata {\n            enabled=true\n            nova_metadata_url=\"http://10.0.0.21:8775\"\n        }\n    }\n    router {"]]}
  expect: {status: pass, host: c3}
- check: agent.metadata.enabled
  edits:
    - {hosts: [c2], command: agent.settings, replace: [["    router {", "    openstack {\n        metadata {\n            enabled=true\n            nova_metadata_url=\"http://10.0.0.21:8775\"\n        }\n    }\n    router {"]]}
    - {hosts: [c1], command: agent.settings, failure: timeout}
  expect: {status: unknown, host: c1}

- check: agent.metadata.proxy
  edits:
    - *metadata_on
  expect: {status: fail, host: c1, says: no interface named metadata}
- check: agent.metadata.proxy
  edits:
    - *metadata_on
    - &metadata_link
      hosts: [c1]
      command: underlay.ip_link
      append: |
        20: metadata: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue state UNKNOWN mode DEFAULT qlen 1000
            link/ether 5a:10:00:00:00:14 brd ff:ff:ff:ff:ff:ff
            RX: bytes  packets  errors  dropped overrun mcast
            4120 48 0 0 0 0
            TX: bytes  packets  errors  dropped carrier collsns
            980 11 0 0 0 0
  expect: {status: fail, host: c1, says: lost the address}
- check: agent.metadata.proxy
  edits:
    - *metadata_on
    - *metadata_link
    - {hosts: [c1], command: underlay.ip_link, replace: [["metadata: <BROADCAST,MULTICAST,UP,LOWER_UP>", "metadata: <BROADCAST,MULTICAST>"]]}
  expect: {status: fail, host: c1, says: is down}
- check: agent.metadata.proxy
  edits:
    - *metadata_on
    - *metadata_link
    - &metadata_address {hosts: [c1], command: underlay.ip_addr, append: "20: metadata: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue state UNKNOWN qlen 1000\n    inet 169.254.169.254/16 scope global metadata\n"}
  expect: {status: fail, host: c1, says: not listening}
- check: agent.metadata.proxy
  edits:
    - *metadata_on
    - *metadata_link
    - *metadata_address
    - &metadata_socket {hosts: [c1], command: underlay.sockets, append: "tcp   LISTEN 0      0      [::ffff:169.254.169.254]:9697             *:*    users:((\"java\",pid=974,fd=132))\n"}
  expect: {status: pass, host: c1}
- check: agent.metadata.proxy
  about: udev replaced it
  edits:
    - *metadata_on
    - *metadata_link
    - *metadata_address
    - *metadata_socket
    - &metadata_udev {hosts: [c1], command: underlay.resources, replace: [["### swapped", "/sys/class/net/metadata/addr_assign_type:3\n### swapped"]]}
  expect: {status: fail, host: c1, says: MAC address}
- check: agent.metadata.proxy
  about: and a VM keeps asking
  edits:
    - *metadata_on
    - *metadata_link
    - *metadata_address
    - *metadata_socket
    - *metadata_udev
    - {hosts: [c1], command: underlay.ip_link, rounds: [2], replace: [["4120 48 ", "4420 52 "]]}
  expect: {status: fail, host: c1, says: MAC address}
- check: agent.metadata.proxy
  about: udev was faster than the agent
  edits:
    - *metadata_on
    - *metadata_link
    - *metadata_address
    - *metadata_socket
    - *metadata_udev
    - {hosts: [c1], command: underlay.ip_neigh, append: "169.254.0.5 dev metadata lladdr fa:16:3e:e8:d3:37 STALE\n"}
  expect: {status: pass, host: c1}
- check: agent.metadata.proxy
  edits:
    - *metadata_on
    - *metadata_link
    - *metadata_address
    - {hosts: [c1], command: underlay.sockets, failure: timeout}
  expect: {status: unknown, host: c1}

- check: underlay.firewall.ports
  edits:
    - *metadata_on
  expect: {status: fail, host: c1, name: metadata, says: drops tcp/9697}

- check: agent.metadata.nova
  edits:
    - *metadata_on
    - {hosts: [c1], command: agent.nova_connect, rounds: [2], stdout: "connect 10.0.0.21 8775 open\n"}
  expect: {status: pass, host: c1}
- check: agent.metadata.nova
  edits:
    - *metadata_on
    - {hosts: [c1], command: agent.nova_connect, rounds: [2], stdout: "connect 10.0.0.21 8775 timeout\n"}
  expect: {status: fail, host: c1, says: "10.0.0.21:8775: timeout"}
- check: agent.metadata.nova
  about: one probe is lost
  edits:
    - *metadata_on
    - {hosts: [c2], command: agent.nova_connect, rounds: [2], stdout: "connect 10.0.0.21 8775 open\n"}
    - {hosts: [c1], command: agent.nova_connect, rounds: [2], stdout: "connect 10.0.0.21 8775 timeout\n"}
  expect: {status: warn, host: c1}
- check: agent.metadata.nova
  edits:
    - *metadata_on
    - {hosts: [c1], command: agent.settings, replace: [["10.0.0.21:8775", "localhost:8775"]]}
  expect: {status: fail, host: c1, says: "localhost:8775: refused"}
- check: agent.metadata.nova
  edits:
    - {hosts: [c2], command: agent.settings, replace: [["    router {", "    openstack {\n        metadata {\n            enabled=true\n            nova_metadata_url=\"http://10.0.0.21:8775\"\n        }\n    }\n    router {"]]}
    - {hosts: [c1], command: agent.settings, failure: timeout}
  expect: {status: unknown, host: c1}

# ---- uplinks through the host, and the outside
- check: bgp.uplink.forwarding
  about: its other end has no address
  edits:
    - &veth_uplink {hosts: [g1], command: underlay.ip_link, regex: [['(?s)^(\d+): eth2: ([^\n]*\n[^\n]*\n)(?:    [a-z][^\n]*\n)*(.*)', '\1: eth2@veth0: \2    veth\n\g<3>90: veth0@eth2: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue state UP\n    link/ether 5a:10:00:00:00:1e brd ff:ff:ff:ff:ff:ff\n    veth\n']]}
  expect: {status: skipped, host: fleet}
- check: bgp.uplink.forwarding
  edits:
    - *veth_uplink
    - &veth_address {hosts: [g1], command: underlay.ip_addr, append: "90: veth0@eth2: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue state UP\n    inet 203.0.113.1/24 scope global veth0\n"}
  expect: {status: fail, host: g1, says: no route back}
- check: bgp.uplink.forwarding
  edits:
    - *veth_uplink
    - *veth_address
    - &veth_route {hosts: [g1], command: underlay.ip_route, replace: [["### rules", "198.51.100.0/24 via 203.0.113.14 dev veth0\n### rules"]]}
  expect: {status: pass, host: g1}
- check: bgp.uplink.forwarding
  edits:
    - *veth_uplink
    - *veth_address
    - *veth_route
    - {hosts: [g1], command: underlay.resources, replace: [["ip_forward:1", "ip_forward:0"]]}
  expect: {status: fail, host: g1, says: ip_forward is 0}
- check: bgp.uplink.forwarding
  edits:
    - *veth_uplink
    - *veth_address
    - *veth_route
    - &forward_closed {hosts: [g1], command: underlay.firewall, replace: [[":FORWARD ACCEPT", ":FORWARD DROP"]]}
  expect: {status: fail, host: g1, says: "policy of FORWARD: DROP"}
- check: bgp.uplink.forwarding
  edits:
    - *veth_uplink
    - *veth_address
    - *veth_route
    - *forward_closed
    - {hosts: [g1], command: underlay.firewall, replace: [[COMMIT, "[1:60] -A FORWARD -i veth0 -j ACCEPT\nCOMMIT"]]}
  expect: {status: warn, host: g1, says: floating IPs}
- check: bgp.uplink.forwarding
  about: only web servers may be reached
  edits:
    - *veth_uplink
    - *veth_address
    - *veth_route
    - *forward_closed
    - {hosts: [g1], command: underlay.firewall, replace: [[COMMIT, "[1:60] -A FORWARD -i veth0 -j ACCEPT\n[1:60] -A FORWARD -d 198.51.100.0/24 -p tcp -m tcp --dport 443 -j ACCEPT\nCOMMIT"]]}
  expect: {status: pass, host: g1}
- check: bgp.uplink.forwarding
  edits:
    - *veth_uplink
    - *veth_address
    - *veth_route
    - {hosts: [g1], command: underlay.resources, failure: timeout}
  expect: {status: unknown, host: g1}

- check: bgp.uplink.proxy_arp
  edits:
    - *veth_uplink
    - *veth_address
    - &own_range {hosts: [g1], command: underlay.ip_route, replace: [["### rules", "172.16.0.192/26 via 203.0.113.14 dev veth0\n### rules"]]}
  expect: {status: warn, host: g1, says: 172.16.0.192/26, fix_says: conf/eth1/proxy_arp}
- check: bgp.uplink.proxy_arp
  edits:
    - *veth_uplink
    - *veth_address
    - *own_range
    - &floating_in_range
      hosts: [a1]
      command: topology.neutron
      rounds: [1]
      stdout: |
        ### /neutron/floating_ips
        HTTP/1.1 200 OK

        [{"id": "fip", "floating_ip_address": "172.16.0.200", "port_id": "11f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000"}]
  expect: {status: fail, host: g1, says: floating IP 172.16.0.200}
- check: bgp.uplink.proxy_arp
  about: on its interface
  edits:
    - *veth_uplink
    - *veth_address
    - *own_range
    - *floating_in_range
    - {hosts: [g1], command: underlay.resources, replace: [["eth1/proxy_arp:0", "eth1/proxy_arp:1"]]}
  expect: {status: pass, host: g1}
- check: bgp.uplink.proxy_arp
  about: on all interfaces
  edits:
    - *veth_uplink
    - *veth_address
    - *own_range
    - *floating_in_range
    - {hosts: [g1], command: underlay.resources, replace: [["all/proxy_arp:0", "all/proxy_arp:1"]]}
  expect: {status: pass, host: g1}
- check: bgp.uplink.proxy_arp
  about: on another interface
  edits:
    - *veth_uplink
    - *veth_address
    - *own_range
    - *floating_in_range
    - {hosts: [g1], command: underlay.resources, replace: [["eth0/proxy_arp:0", "eth0/proxy_arp:1"]]}
  expect: {status: fail, host: g1}
- check: bgp.uplink.proxy_arp
  about: only for new interfaces
  edits:
    - *veth_uplink
    - *veth_address
    - *own_range
    - *floating_in_range
    - {hosts: [g1], command: underlay.resources, replace: [["default/proxy_arp:0", "default/proxy_arp:1"]]}
  expect: {status: fail, host: g1}
- check: bgp.uplink.proxy_arp
  about: an entry
  edits:
    - *veth_uplink
    - *veth_address
    - *own_range
    - *floating_in_range
    - {hosts: [g1], command: underlay.resources, append: "### proxied\n172.16.0.200 dev eth1 proxy \n"}
  expect: {status: pass, host: g1}
- check: bgp.uplink.proxy_arp
  about: an entry for all interfaces
  edits:
    - *veth_uplink
    - *veth_address
    - *own_range
    - *floating_in_range
    - {hosts: [g1], command: underlay.resources, append: "### proxied\n172.16.0.200 proxy \n"}
  expect: {status: pass, host: g1}
- check: bgp.uplink.proxy_arp
  about: an entry on another interface
  edits:
    - *veth_uplink
    - *veth_address
    - *own_range
    - *floating_in_range
    - {hosts: [g1], command: underlay.resources, append: "### proxied\n172.16.0.200 dev eth0 proxy \n"}
  expect: {status: fail, host: g1}
- check: bgp.uplink.proxy_arp
  about: an entry for another address
  edits:
    - *veth_uplink
    - *veth_address
    - *own_range
    - *floating_in_range
    - {hosts: [g1], command: underlay.resources, append: "### proxied\n172.16.0.201 dev eth1 proxy \n"}
  expect: {status: fail, host: g1}
- check: bgp.uplink.proxy_arp
  about: an entry and no known floating IP
  edits:
    - *veth_uplink
    - *veth_address
    - *own_range
    - {hosts: [g1], command: underlay.resources, append: "### proxied\n172.16.0.201 dev eth1 proxy \n"}
  expect: {status: pass, host: g1}
- check: bgp.uplink.proxy_arp
  about: entries cannot be listed
  edits:
    - *veth_uplink
    - *veth_address
    - *own_range
    - *floating_in_range
    - {hosts: [g1], command: underlay.resources, append: "### proxied\nunknown\n"}
  expect: {status: unknown, host: g1}
- check: bgp.uplink.proxy_arp
  about: an older record
  edits:
    - *veth_uplink
    - *veth_address
    - *own_range
    - *floating_in_range
    - {hosts: [g1], command: underlay.resources, regex: [['^.*proxy_arp.*\n', ""]]}
  expect: {status: unknown, host: g1}
- check: bgp.uplink.proxy_arp
  about: an older record with a range of its own
  edits:
    - *veth_uplink
    - *veth_address
    - *veth_route
    - {hosts: [g1], command: underlay.resources, regex: [['^.*proxy_arp.*\n', ""]]}
  expect: {status: pass, host: g1}
- check: bgp.uplink.proxy_arp
  edits:
    - *veth_uplink
    - *veth_address
    - *own_range
    - {hosts: [g1], command: underlay.resources, failure: timeout}
  expect: {status: unknown, host: g1}

- check: bgp.uplink.replies
  edits:
    - &nothing_returns {hosts: [g1, g2], command: underlay.ip_link, regex: [['(?s)( eth2: .*?RX: [^\n]*\n +\d+ +)\d+', '\g<1>5000']]}
  expect: {status: fail, host: fleet, says: only 0 came back}
- check: bgp.uplink.replies
  about: replies come by the other gateway
  edits:
    - {hosts: [g1], command: underlay.ip_link, regex: [['(?s)( eth2: .*?RX: [^\n]*\n +\d+ +)\d+', '\g<1>5000']]}
  expect: {status: pass, host: fleet}
- check: bgp.uplink.replies
  about: nothing leaves
  edits:
    - *nothing_returns
    - {hosts: [g1, g2], command: underlay.ip_link, regex: [['(?s)( eth2: .*?TX: [^\n]*\n +\d+ +)\d+', '\g<1>5000']]}
  expect: {status: pass, host: fleet}
- check: bgp.uplink.replies
  edits:
    - {hosts: [g1], command: underlay.ip_link, regex: [['(?s)( eth2: .*?RX: [^\n]*\n +\d+ +)\d+', '\g<1>5000']]}
    - {hosts: [g2], command: underlay.ip_link, failure: timeout}
  expect: {status: unknown, host: fleet}

# ---- bonds and teams; tests/analysis/test_bonds.py has the texts of a real kernel
- check: underlay.link.bond
  edits:
    - hosts: [c1]
      command: underlay.ip_link
      append: |
        80: eth7: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc mq master team0 state UP
        81: eth8: <NO-CARRIER,BROADCAST,MULTICAST,UP> mtu 1500 qdisc mq master team0 state DOWN
        82: team0: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue state UP
            link/ether 5a:10:00:00:00:1e brd ff:ff:ff:ff:ff:ff promiscuity 0
            team
  expect: {status: warn, host: c1, name: team0, says: no link on eth8}
- check: underlay.link.bond
  edits:
    - {hosts: [c1], command: underlay.ip_link, regex: [['(?s)( eth1: [^\n]*\n[^\n]*\n)(.*)', '\1    openvswitch\n\g<2>80: eth7: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc mq master ovs-system state UP\n    link/ether 5a:10:00:00:00:1c brd ff:ff:ff:ff:ff:ff promiscuity 1\n    openvswitch_slave\n81: eth8: <NO-CARRIER,BROADCAST,MULTICAST,UP> mtu 1500 qdisc mq master ovs-system state DOWN\n    link/ether 5a:10:00:00:00:1d brd ff:ff:ff:ff:ff:ff promiscuity 1\n    openvswitch_slave\n82: ovs-system: <BROADCAST,MULTICAST> mtu 1500 qdisc noop state DOWN\n']]}
  expect: {status: warn, host: c1, name: ovs-system, says: "cards without a link: eth8"}
- check: underlay.link.bond
  edits:
    - *bond
    - &old_failures {hosts: [c1], command: underlay.resources, replace: [["ens1f1\nMII Status: up", "ens1f1\nMII Status: up\nLink Failure Count: 90000"]]}
  expect: {status: warn, host: c1, says: one sample cannot show}
- check: underlay.link.bond
  edits:
    - *bond
    - *old_failures
    - {hosts: [c1], command: underlay.activity, append: "/sys/class/net/ens1f0/bonding_slave/link_failure_count:90000\n"}
  expect: {status: info, host: c1, says: and 0 during this run}
- check: underlay.link.bond
  edits:
    - *bond
    - {hosts: [c1], command: underlay.activity, rounds: [1], append: "/sys/class/net/ens1f0/bonding_slave/link_failure_count:3\n"}
    - {hosts: [c1], command: underlay.activity, rounds: [2], append: "/sys/class/net/ens1f0/bonding_slave/link_failure_count:7\n"}
  expect: {status: warn, host: c1, says: 4 link failures during this run}

- check: underlay.link.failover
  edits:
    - *bond
    - &bond_in_use {hosts: [c1], command: underlay.resources, replace: [["### bond bond0", "### bond eth1"]]}
  expect: {status: pass, host: c1}
- check: underlay.link.failover
  edits:
    - *bond
    - *bond_in_use
    - {hosts: [c1], command: underlay.ip_link, regex: [['(?s)( eth1: [^\n]*\n[^\n]*\n)(.*)', '\1    bond\n\g<2>81: ens1f1: <NO-CARRIER,BROADCAST,MULTICAST,UP> mtu 1500 qdisc mq master eth1 state DOWN\n']]}
  expect: {status: fail, host: c1, says: still sends over ens1f1}
- check: underlay.link.failover
  edits:
    - {hosts: [c1], command: underlay.resources, failure: timeout}
  expect: {status: unknown, host: c1}

# ---- ovs-vswitchd, IPsec and hardware VTEPs
- check: underlay.conflict.datapath
  about: the two get along
  edits:
    - &vswitchd {hosts: [c1], command: agent.processes, append: "  812     1 3-04:00:00 ovs-vswitchd\n"}
  expect: {status: pass, host: c1}
- check: underlay.conflict.datapath
  edits:
    - *vswitchd
    - {hosts: [c1], command: overlay.datapath, stdout: "Could not find datapath: midonet\n", state: failed, exit_code: 1}
  expect: {status: fail, host: c1, says: ovs-vswitchd is running}
- check: underlay.conflict.datapath
  edits:
    - *vswitchd
    - {hosts: [c1], command: overlay.datapath, failure: timeout}
  expect: {status: unknown, host: c1}

- check: underlay.ipsec.policy
  edits:
    - &ipsec {hosts: [c1], command: underlay.ipsec, stdout: "src 172.16.0.11/32 dst 172.16.0.12/32 \n\tdir out priority 9 ptype main \n\ttmpl src 0.0.0.0 dst 0.0.0.0\n\t\tproto esp reqid 0 mode transport\n"}
  expect: {status: info, host: c1, says: with c2}
- check: underlay.ipsec.policy
  about: both ends encrypt
  edits:
    - *ipsec
    - {hosts: [c2], command: underlay.ipsec, stdout: "src 172.16.0.11/32 dst 172.16.0.12/32 \n\tdir in priority 9 ptype main \n\ttmpl src 0.0.0.0 dst 0.0.0.0\n\t\tproto esp reqid 0 mode transport\n"}
  expect: {status: pass, host: c1}
- check: underlay.ipsec.policy
  about: tunnels are exempt
  edits:
    - *ipsec
    - {hosts: [c1], command: underlay.ipsec, append: "src 0.0.0.0/0 dst 0.0.0.0/0 proto udp dport 6677 \n\tdir out priority 1 ptype main \n"}
  expect: {status: pass, host: c1}
- check: underlay.ipsec.policy
  edits:
    - {hosts: [c1], command: underlay.ipsec, stdout: "src 172.16.0.0/24 dst 172.16.0.11/32 proto udp \n\tdir in action block priority 5 ptype main \n"}
  expect: {status: fail, host: c1, says: blocks}
- check: underlay.ipsec.policy
  edits:
    - {hosts: [c1], command: underlay.ipsec, failure: timeout}
  expect: {status: unknown, host: c1}

- check: overlay.vtep.connected
  topology_from: api
  edits:
    - &vtep {hosts: [a1], command: topology.rest, append: "### /vteps\nHTTP/1.1 200 OK\r\n\r\n[{\"managementIp\":\"192.0.2.80\",\"managementPort\":6632,\"connectionState\":\"connected\"}]\n"}
  expect: {status: pass, host: fleet}
- check: overlay.vtep.connected
  topology_from: api
  edits:
    - *vtep
    - {hosts: [a1], command: topology.rest, replace: [['"connected"', '"ERROR"']]}
  expect: {status: fail, host: fleet, says: 192.0.2.80 is in state error}
- check: overlay.vtep.connected
  edits:
    - {hosts: [a1], command: topology.nsdb, nodes: [{kind: TunnelZone, set: {type: VTEP}}]}
    - &older_record {hosts: [a1], command: topology.nsdb, regex: [['"(Vtep|FloodingProxy|PeeringEntry)": ?\d+, ?', '']]}
  expect: {status: unknown, host: fleet, says: did not list}

# The tenant's network is bound to a VTEP, whose zone has c1 and c2, but not c3.
- check: overlay.vtep.connected
  edits:
    - &bound_vtep
      hosts: [a1]
      command: topology.nsdb
      nodes:
        - {kind: TunnelZone, add: {at: [hardware], name: hardware, type: VTEP, hosts: [{host_id: 2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a11, ip: 172.16.0.11}, {host_id: 2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a12, ip: 172.16.0.12}]}}
        - {kind: Vtep, add: {at: [a7e59507], management_ip: 192.0.2.80, management_port: 6632, tunnel_zone_id: hardware}}
        - {kind: VtepConfig, add: {at: [cluster, a7e59507], name: tor1, tunnel_addresses: [172.16.0.80]}}
        - {kind: Port, add: {at: [to-tor1], network_id: 6b1d2c3e-44d3-4e1f-91b3-28e2f0000001, vtep_id: a7e59507}}
  expect: {status: fail, host: fleet, says: is in state disconnected}
- check: overlay.vtep.connected
  edits:
    - *bound_vtep
    - {hosts: [a1], command: topology.nsdb, nodes: [{kind: VtepState, add: {at: [cluster, a7e59507], state: VTEP_CONNECTED}}]}
  expect: {status: pass, host: fleet}
- check: overlay.vtep.flooding_proxy
  edits:
    - *bound_vtep
    - &flooding_proxy {hosts: [a1], command: topology.nsdb, nodes: [{kind: FloodingProxy, add: {at: [cluster, hardware], host_id: 2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a11}}]}
  expect: {status: pass, host: fleet}
- check: overlay.vtep.flooding_proxy
  about: all weights are 0
  edits:
    - *bound_vtep
    - {hosts: [a1], command: topology.nsdb, nodes: [{kind: Host, set: {flooding_proxy_weight: 0}}]}
  expect: {status: fail, host: fleet, says: has no flooding proxy, fix_says: set flooding-proxy-weight 1}
- check: overlay.vtep.flooding_proxy
  about: the proxy is dead
  edits:
    - *bound_vtep
    - *flooding_proxy
    - {hosts: [a1], command: topology.nsdb, nodes: [{kind: HostAlive, id: 2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a11, remove: true}]}
  expect: {status: fail, host: fleet, says: has chosen no live member}
- check: overlay.vtep.flooding_proxy
  edits:
    - *bound_vtep
    - {hosts: [a1], command: topology.nsdb, regex: [['"FloodingProxy":0,', '']]}
  expect: {status: unknown, host: fleet, says: was not read}
- check: overlay.vtep.zone
  edits: [*bound_vtep]
  expect: {status: pass, host: c1}
- check: overlay.vtep.zone
  edits: [*bound_vtep]
  expect: {status: fail, host: c3, says: c3 is not in tunnel zone hardware, fix_says: address 172.16.0.13}
- check: overlay.vtep.zone
  about: a member has the wrong address
  edits:
    - *bound_vtep
    - {hosts: [a1], command: topology.nsdb, nodes: [{kind: TunnelZone, id: hardware, set: {hosts: [{host_id: 2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a11, ip: 172.16.0.99}]}}]}
  expect: {status: fail, host: c1, says: does not have that address, fix_says: address 172.16.0.11}
- check: overlay.vtep.zone
  edits:
    - *bound_vtep
    - {hosts: [c1], command: underlay.ip_addr, failure: timeout}
  expect: {status: unknown, host: c1}
- check: overlay.vtep.synced
  edits: [*bound_vtep]
  expect: {status: pass, host: fleet}
- check: overlay.vtep.synced
  edits:
    - *bound_vtep
    - hosts: [a1]
      command: api.log
      append: "2026.11.22 12:04:07.810 WARN [vtep-sync-1] vxgw [vtep:a7e59507] Failed to sync new bindings to VTEP: the switch was not found.\n"
  expect: {status: warn, host: fleet, says: the servers behind hardware VTEP tor1 may be cut off}
- check: overlay.vtep.synced
  edits:
    - *bound_vtep
    - *older_record
  expect: {status: unknown, host: fleet}

# The edge router peers the tenant's network with a site whose VTEP is 198.18.2.1.
- check: topology.peering.route
  edits:
    - &peering
      hosts: [a1]
      command: topology.nsdb
      nodes:
        - {kind: Port, add: {at: [to-site], router_id: 5a7d6f1e-33c2-4d0e-90a2-17d1e0000001, peer_id: from-site, vni: 100, tunnel_ip: 198.18.1.1}}
        - {kind: Port, add: {at: [from-site], network_id: 6b1d2c3e-44d3-4e1f-91b3-28e2f0000001, peer_id: to-site}}
        - {kind: PeeringEntry, add: {at: [to-site], entry: ['fa:16:3e:b0:00:02', 198.18.2.1], version: 2147483647}}
        - {kind: NeutronPort, add: {at: [far], network_id: 6b1d2c3e-44d3-4e1f-91b3-28e2f0000001, device_owner: REMOTE_SITE, mac_address: 'fa:16:3e:b0:00:02', fixed_ips: [{ip_address: 10.9.0.200}]}}
  expect: {status: pass, host: fleet}
- check: topology.peering.route
  about: the peering is on a router that is linked to no other
  edits:
    - *peering
    - {hosts: [a1], command: topology.nsdb, nodes: [{kind: Port, id: to-site, set: {router_id: 5a7d6f1e-33c2-4d0e-90a2-17d1e0000002}}]}
  expect: {status: fail, host: fleet, says: nothing reaches the peered site at 198.18.2.1}
- check: topology.peering.route
  about: without the table, the way to the far site is unknown
  edits:
    - *peering
    - {hosts: [a1], command: topology.nsdb, nodes: [{kind: Port, id: to-site, set: {router_id: 5a7d6f1e-33c2-4d0e-90a2-17d1e0000002}}]}
    - *older_record
  expect: {status: unknown, host: fleet}
- check: topology.peering.remote_macs
  edits: [*peering]
  expect: {status: pass, host: fleet}
- check: topology.peering.remote_macs
  edits:
    - *peering
    - {hosts: [a1], command: topology.nsdb, nodes: [{kind: PeeringEntry, remove: true}]}
  expect: {status: fail, host: fleet, says: 'no remote MAC entry for fa:16:3e:b0:00:02'}
- check: topology.peering.remote_macs
  edits:
    - *peering
    - *older_record
  expect: {status: unknown, host: fleet, says: was not read}
- check: overlay.peering.errors
  edits: [*peering]
  expect: {status: pass, host: c1}
- check: overlay.peering.errors
  edits:
    - *peering
    - {hosts: [c1], command: overlay.datapath, rounds: [2], port_counters: {tnvxlan-recirc: {rxPackets: 40, rxErrors: 60}}}
  expect: {status: fail, host: c1, says: tnvxlan-recirc lost 60 packets}
- check: overlay.peering.errors
  edits:
    - *peering
    - {hosts: [c1], command: overlay.datapath, failure: timeout}
  expect: {status: unknown, host: c1}

# ---- counters of discarded packets
- check: underlay.packets.discarded
  about: history only
  edits:
    - &udp_counters {hosts: [c1], command: underlay.activity, append: "/proc/net/snmp:Udp: InDatagrams NoPorts InErrors OutDatagrams RcvbufErrors InCsumErrors\n/proc/net/snmp:Udp: 1000 7 900 1000 400 500\n"}
  expect: {status: pass, host: c1}
- check: underlay.packets.discarded
  edits:
    - *udp_counters
    - {hosts: [c1], command: underlay.activity, rounds: [2], replace: [[1000 7 900 1000 400 500, 1020 7 1680 1000 400 1280]]}
  expect: {status: fail, host: c1, says: 780 of 800 UDP packets}
- check: underlay.packets.discarded
  about: few among many
  edits:
    - *udp_counters
    - {hosts: [c1], command: underlay.activity, rounds: [2], replace: [[1000 7 900 1000 400 500, 901000 7 1680 1000 400 1280]]}
  expect: {status: pass, host: c1}
- check: underlay.packets.discarded
  about: of some program
  edits:
    - *udp_counters
    - {hosts: [c1], command: underlay.activity, rounds: [2], replace: [[1000 7 900 1000 400 500, 1020 7 1680 1000 1180 500]]}
  expect: {status: warn, host: c1, says: UdpRcvbufErrors}
- check: underlay.packets.discarded
  about: a port scan
  edits:
    - *udp_counters
    - {hosts: [c1], command: underlay.activity, rounds: [2], replace: [[1000 7 900 1000 400 500, 1020 5007 900 1000 400 500]]}
  expect: {status: info, host: c1, says: UdpNoPorts}
- check: underlay.packets.discarded
  edits:
    - {hosts: [c1], command: underlay.activity, rounds: [1], append: "/proc/net/xfrm_stat:XfrmOutNoStates         \t0\n"}
    - {hosts: [c1], command: underlay.activity, rounds: [2], append: "/proc/net/xfrm_stat:XfrmOutNoStates         \t9000\n"}
  expect: {status: fail, host: c1, says: XfrmOutNoStates}
- check: underlay.packets.discarded
  edits:
    - {hosts: [c1], command: underlay.queues, rounds: [1], append: "qdisc tbf 8001: dev eth1 root refcnt 2 rate 1Mbit\n Sent 9 bytes 10 pkt (dropped 5, overlimits 9 requeues 0)\n"}
    - {hosts: [c1], command: underlay.queues, rounds: [2], append: "qdisc tbf 8001: dev eth1 root refcnt 2 rate 1Mbit\n Sent 9 bytes 1010 pkt (dropped 3005, overlimits 9 requeues 0)\n"}
  expect: {status: fail, host: c1, says: tbf on eth1 dropped 3000 of 4000}
- check: underlay.packets.discarded
  about: the bandwidth limit of a VM
  edits:
    - {hosts: [c1], command: underlay.queues, rounds: [1], append: "qdisc ingress ffff: dev tap11f2c21f-6b parent ffff:fff1 ---\n Sent 9 bytes 10 pkt (dropped 5, overlimits 9 requeues 0)\n"}
    - {hosts: [c1], command: underlay.queues, rounds: [2], append: "qdisc ingress ffff: dev tap11f2c21f-6b parent ffff:fff1 ---\n Sent 9 bytes 4010 pkt (dropped 3005, overlimits 9 requeues 0)\n"}
  expect: {status: warn, host: c1}
- check: underlay.packets.discarded
  edits:
    - {hosts: [c1], command: underlay.ip_link, rounds: [2], regex: [['(?s)( tap11f2c21f-6b: .*?TX: [^\n]*\n +\d+ +\d+ +\d+ +)0', '\g<1>9000']]}
  expect: {status: warn, host: c1, says: tap11f2c21f-6b dropped 9000}
- check: underlay.packets.discarded
  edits:
    - {hosts: [c1], command: underlay.activity, failure: timeout}
  expect: {status: unknown, host: c1}

- check: underlay.ping.duplicates
  edits:
    - {hosts: [c1], command: underlay.ping, replace: [["20 received, 0%", "20 received, +12 duplicates, 0%"]]}
  expect: {status: warn, host: c1, says: 12 duplicate replies}
- check: underlay.ping.duplicates
  about: a loop
  edits:
    - {hosts: [c1], command: underlay.ping, replace: [["20 received, 0%", "20 received, +912 duplicates, 0%"]]}
  expect: {status: fail, host: c1}
- check: underlay.ping.duplicates
  about: one flooded packet
  edits:
    - {hosts: [c1], command: underlay.ping, replace: [["20 received, 0%", "20 received, +1 duplicates, 0%"]]}
  expect: {status: pass, host: c1}
- check: underlay.ping.duplicates
  edits:
    - {hosts: [c1], command: underlay.ping, failure: timeout}
  expect: {status: unknown, host: c1}

- check: underlay.firewall.ports
  about: it has stopped counting
  edits:
    - &half_understood {hosts: [c1], command: underlay.firewall, regex: [['^(:OUTPUT .*\n)', '\1[7000:900] -A INPUT -p udp -m udp --dport 6677 -m ttl --ttl-lt 64 -j DROP\n']]}
  expect: {status: info, host: c1, name: tunnel}
- check: underlay.firewall.ports
  edits:
    - *half_understood
    - {hosts: [c1], command: underlay.firewall, rounds: [2], replace: [["[7000:", "[7450:"]]}
  expect: {status: fail, host: c1, name: tunnel, says: stopped 450 packets}
- check: underlay.firewall.ports
  about: one sample
  edits:
    - *half_understood
    - {hosts: [c1], command: underlay.firewall, rounds: [2], failure: timeout}
  expect: {status: warn, host: c1, name: tunnel, says: has stopped 7000 packets}
- check: underlay.firewall.ports
  about: strangers are kept out
  edits:
    - *half_understood
    - {hosts: [c1], command: underlay.firewall, replace: [["-m ttl --ttl-lt 64", "-m set ! --match-set peers src"]]}
    - {hosts: [c1], command: underlay.firewall, rounds: [2], replace: [["[7000:", "[7450:"]]}
  expect: {status: info, host: c1, name: tunnel}
- check: underlay.firewall.ports
  about: a limit on all traffic
  edits:
    - *half_understood
    - {hosts: [c1], command: underlay.firewall, replace: [["-p udp -m udp --dport 6677 -m ttl --ttl-lt 64", "-m hashlimit --hashlimit-above 200/sec"]]}
    - {hosts: [c1], command: underlay.firewall, rounds: [2], replace: [["[7000:", "[7450:"]]}
  expect: {status: fail, host: c1, name: tunnel}
- check: underlay.firewall.ports
  about: the packets may be anybody's
  edits:
    - *half_understood
    - {hosts: [c1], command: underlay.firewall, replace: [["-p udp -m udp --dport 6677 -m ttl --ttl-lt 64", "-m ttl --ttl-lt 2"]]}
    - {hosts: [c1], command: underlay.firewall, rounds: [2], replace: [["[7000:", "[7450:"]]}
  expect: {status: info, host: c1, name: tunnel}

- check: overlay.tunnel.delivery
  edits:
    - &partial_loss {hosts: [c2], command: overlay.datapath, rounds: [2], replace: [[172.16.0.11 from 1 600 840000 600, 172.16.0.11 from 1 375 525000 375]]}
  expect: {status: warn, host: c1, name: 172.16.0.12, says: "received only 25%"}
- check: overlay.tunnel.delivery
  about: older packets are missing too
  edits:
    - {hosts: [c2], command: overlay.datapath, rounds: [1], replace: [[172.16.0.11 from 1 300 420000 300, 172.16.0.11 from 1 75 105000 75]]}
    - {hosts: [c2], command: overlay.datapath, rounds: [2], replace: [[172.16.0.11 from 1 600 840000 600, 172.16.0.11 from 1 150 210000 150]]}
  expect: {status: fail, host: c1, name: 172.16.0.12, says: "received only 25%"}
- check: overlay.tunnel.delivery
  about: from all peers
  edits:
    - {hosts: [c2], command: overlay.datapath, rounds: [2], replace: [[" from 1 600 840000 600", " from 1 375 525000 375"]]}
  expect: {status: fail, host: c1, name: 172.16.0.12, says: "received only 25%"}
- check: overlay.tunnel.delivery
  about: a quarter is missing
  edits:
    - {hosts: [c2], command: overlay.datapath, rounds: [2], replace: [[172.16.0.11 from 1 600 840000 600, 172.16.0.11 from 1 525 735000 525]]}
  expect: {status: warn, host: c1, name: 172.16.0.12, says: "received only 75%"}
- check: overlay.tunnel.delivery
  about: a short connection ended just before the receiver's first sample
  edits:
    - {hosts: [c2], command: overlay.datapath, rounds: [1], replace: [[172.16.0.11 from 1 300 420000 300, 172.16.0.11 from 1 375 525000 375]]}
    - {hosts: [c2], command: overlay.datapath, rounds: [2], replace: [[172.16.0.11 from 1 600 840000 600, 172.16.0.11 from 1 600 840001 600]]}
  expect: {status: pass, host: c1, name: 172.16.0.12}
- check: overlay.tunnel.delivery
  about: the card merges packets
  edits:
    - {hosts: [c2], command: overlay.datapath, rounds: [2], replace: [[" from 1 600 840000 600", " from 1 330 838000 330"]]}
  expect: {status: pass, host: c1, name: 172.16.0.12}
- check: overlay.tunnel.delivery
  about: a flow ended
  edits:
    - {hosts: [c2], command: overlay.datapath, rounds: [1], replace: [[172.16.0.11 from 1 300, 172.16.0.11 from 2 300]]}
    - *partial_loss
  expect: {status: pass, host: c1, name: 172.16.0.12}

# ---- warnings that add up
- check: bgp.routes.default
  about: on all gateways
  edits:
    - {hosts: [g1, g2], command: bgp.routes, replace: [["*> 0.0.0.0 ", "*  0.0.0.0 "]]}
  expect: {status: fail, host: g1}
- check: bgp.routes.default
  about: the other one may have it
  edits:
    - {hosts: [g2], command: bgp.routes, failure: timeout}
    - {hosts: [g1], command: bgp.routes, replace: [["*> 0.0.0.0 ", "*  0.0.0.0 "]]}
  expect: {status: warn, host: g1}

- check: bgp.prefixes
  about: from all peers
  edits:
    - {hosts: [g1, g2], command: bgp.summary, replace: [["01:55:33        2", "01:55:33        0"]]}
  expect: {status: fail, host: g1}
- check: bgp.prefixes
  about: all are near the limit
  edits:
    - {hosts: [g1, g2], command: bgp.summary, replace: [["01:55:33        2", "01:55:33      190"]]}
  expect: {status: warn, host: g1}

- check: bgp.session.stable
  about: the upstream router restarted
  edits:
    - {hosts: [g1, g2], command: bgp.summary, replace: [["01:55:33        2", "00:00:12        2"]]}
  expect: {status: warn, host: g1}

# ---- one datum with which all hosts disagree
- check: overlay.zone.address
  edits:
    - {hosts: [a1], command: topology.nsdb, replace: [['"ip":"172.16.0.11"', '"ip":"172.61.0.11"']]}
  expect: {status: fail, host: c1, says: does not have that address, fix_says: "address 172.16.0.11`"}

- check: api.same_cloud
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, replace: [[2ff0dcf7, ffffdcf7]]}
  expect: {status: fail, host: a1, says: belongs to another cloud}
- check: api.same_cloud
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, failure: timeout}
  expect: {status: unknown, host: a1}

- check: bgp.peer.address
  edits:
    - {hosts: [g1], command: bgp.summary, regex: [["^203.0.113.1 (.*)01:55:33        2", '203.0.131.1 \1never    Active']]}
  expect: {status: fail, host: g1, says: outside the networks}
- check: bgp.peer.address
  about: down for another reason
  edits:
    - {hosts: [g1], command: bgp.summary, replace: [["01:55:33        2", "01:55:33        Active"]]}
  expect: {status: pass, host: g1}
- check: bgp.peer.address
  edits:
    - {hosts: [g1], command: bgp.summary, failure: timeout}
  expect: {status: unknown, host: g1}

- check: api.writable
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, replace: [[READWRITE, READONLY]]}
  expect: {status: fail, host: a1, says: read-only}
- check: api.writable
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, replace: [['"state":"ACTIVE"', '"state":"UPGRADE"']]}
  expect: {status: warn, host: a1, says: upgrade}
- check: api.writable
  host_states: {a1: not_reached}
  expect: {status: unknown, host: a1}

- check: underlay.ping.peer
  edits:
    - {hosts: [c1], command: underlay.ping_full_size, failure: timeout}
    - {hosts: [c1, c2, c3, g1, g2], command: overlay.datapath, failure: timeout}
    - hosts: [c1]
      command: underlay.ping
      stdout: |
        ### 172.16.0.12
        PING 172.16.0.12 (172.16.0.12) from 172.16.0.11 : 56(84) bytes of data.

        --- 172.16.0.12 ping statistics ---
        20 packets transmitted, 0 received, 100% packet loss, time 9ms
        rc=1
        ### 172.16.0.12 arping
        ARPING 172.16.0.12 from 172.16.0.11 eth1
        Unicast reply from 172.16.0.12 [52:54:00:00:03:0C]  0.6ms
        Sent 2 probes (1 broadcast(s))
        Received 1 response(s)
        rc=0
  expect: {status: fail, host: c1, says: although it answers ARP}

- check: underlay.watch.link
  edits:
    - hosts: [c1]
      command: underlay.watch
      rounds: [2]
      stdout: |
        start 1790000000.5
        links - 0 500 5  eth1=1/2
        links - 500 900 4  eth1=1/4
  expect: {status: fail, host: c1, says: for less than a second}
- check: underlay.watch.link
  edits:
    - {hosts: [c1], command: underlay.watch, rounds: [2], stdout: "start 1790000000.5\nlinks - 0 900 9  eth1=1/2\n"}
  expect: {status: pass, host: c1}
- check: underlay.watch.link
  edits:
    - {hosts: [c1], command: underlay.watch, rounds: [2], stdout: ""}
  expect: {status: unknown, host: c1}

- check: underlay.watch.host
  edits:
    - hosts: [c1]
      command: underlay.watch
      rounds: [2]
      stdout: |
        start 1790000000.5
        ping 172.16.0.12 0 500 5 up
        ping 172.16.0.12 500 800 3 lost
        ping 172.16.0.12 800 900 1 up
        ping 172.16.0.13 0 500 5 up
        ping 172.16.0.13 500 800 3 lost
        ping 172.16.0.13 800 900 1 up
  expect: {status: fail, host: c1, says: drops off the network for about 3 s}
- check: underlay.watch.host
  edits:
    - hosts: [c1]
      command: underlay.watch
      rounds: [2]
      stdout: |
        start 1790000000.5
        ping 172.16.0.12 0 500 5 up
        ping 172.16.0.12 500 800 3 lost
        ping 172.16.0.13 0 800 8 up
  expect: {status: pass, host: c1}
- check: underlay.watch.host
  edits:
    - {hosts: [c1], command: underlay.watch, rounds: [2], stdout: ""}
  expect: {status: unknown, host: c1}

- check: underlay.watch.path
  edits:
    - hosts: [c1]
      command: underlay.watch
      rounds: [2]
      stdout: |
        start 1790000000.5
        ping 172.16.0.12 0 500 5 up
        ping 172.16.0.12 500 800 3 lost
  expect: {status: fail, host: c1, says: to the end of the watch}
- check: underlay.watch.path
  about: two in a row
  edits:
    - hosts: [c1]
      command: underlay.watch
      rounds: [2]
      stdout: |
        start 1790000000.5
        ping 172.16.0.12 0 500 5 up
        ping 172.16.0.12 500 700 2 lost
  expect: {status: warn, host: c1}
- check: underlay.watch.path
  edits:
    - hosts: [c1]
      command: underlay.watch
      rounds: [2]
      stdout: |
        start 1790000000.5
        ping 172.16.0.12 0 500 5 up
        ping 172.16.0.12 500 600 1 lost
  expect: {status: pass, host: c1}
- check: underlay.watch.path
  edits:
    - {hosts: [c1], command: underlay.watch, rounds: [2], stdout: ""}
  expect: {status: unknown, host: c1}

- check: underlay.watch.process
  edits:
    - hosts: [c1]
      command: underlay.watch
      rounds: [2]
      stdout: |
        start 1790000000.5
        process midolman 0 500 5 stopped
        process midolman 500 900 4 up
  expect: {status: fail, host: c1, says: is suspended for about 5 s}
- check: underlay.watch.process
  edits:
    - {hosts: [c1], command: underlay.watch, rounds: [2], stdout: "start 1790000000.5\nprocess midolman 0 900 9 up\n"}
  expect: {status: pass, host: c1}
- check: underlay.watch.process
  edits:
    - {hosts: [c1], command: underlay.watch, rounds: [2], stdout: ""}
  expect: {status: unknown, host: c1}

- check: zookeeper.watch.answers
  edits:
    - hosts: [z1]
      command: underlay.watch
      rounds: [2]
      stdout: |
        start 1790000000.5
        zookeeper - 0 400 4 silent
        zookeeper - 400 900 5 up
  expect: {status: fail, host: z1, says: stops responding}
- check: zookeeper.watch.answers
  edits:
    - hosts: [z1]
      command: underlay.watch
      rounds: [2]
      stdout: |
        start 1790000000.5
        zookeeper - 0 100 1 silent
        zookeeper - 100 900 8 up
  expect: {status: pass, host: z1}
- check: zookeeper.watch.answers
  edits:
    - {hosts: [z1], command: underlay.watch, rounds: [2], stdout: ""}
  expect: {status: unknown, host: z1}

- check: zookeeper.watch.serving
  edits:
    - hosts: [z1]
      command: underlay.watch
      rounds: [2]
      stdout: |
        start 1790000000.5
        zookeeper - 0 400 4 not_serving
        zookeeper - 400 900 5 up
  expect: {status: fail, host: z1, says: stops serving}
- check: zookeeper.watch.serving
  edits:
    - hosts: [z1]
      command: underlay.watch
      rounds: [2]
      stdout: |
        start 1790000000.5
        zookeeper - 0 400 4 silent
        zookeeper - 400 900 5 up
  expect: {status: pass, host: z1}
- check: zookeeper.watch.serving
  edits:
    - {hosts: [z1], command: underlay.watch, rounds: [2], stdout: ""}
  expect: {status: unknown, host: z1}

- check: nsdb.watch.session
  edits:
    - hosts: [c1]
      command: underlay.watch
      rounds: [2]
      stdout: |
        start 1790000000.5
        sessions - 0 400 4  10.1.1.1=4000
        sessions - 400 900 5  10.1.1.2=4002
  expect: {status: fail, host: c1, says: loses its connection}
- check: nsdb.watch.session
  edits:
    - hosts: [c1]
      command: underlay.watch
      rounds: [2]
      stdout: |
        start 1790000000.5
        sessions - 0 400 4  10.1.1.1=4000 10.1.1.1=4001
        sessions - 400 900 5  10.1.1.1=4000
  expect: {status: pass, host: c1}
- check: nsdb.watch.session
  edits:
    - {hosts: [c1], command: underlay.watch, rounds: [2], stdout: ""}
  expect: {status: unknown, host: c1}

- check: bgp.watch.session
  edits:
    - hosts: [g1]
      command: underlay.watch
      rounds: [2]
      stdout: |
        start 1790000000.5
        bgp - 0 400 4  203.0.113.1=4000
        bgp - 400 600 2
        bgp - 600 900 3  203.0.113.1=4001
  expect: {status: fail, host: g1, says: drops for about 2 s}
- check: bgp.watch.session
  edits:
    - {hosts: [g1], command: underlay.watch, rounds: [2], stdout: "start 1790000000.5\nbgp - 0 900 9  203.0.113.1=4000\n"}
  expect: {status: pass, host: g1}
- check: bgp.watch.session
  edits:
    - {hosts: [g1], command: underlay.watch, rounds: [2], stdout: ""}
  expect: {status: unknown, host: g1}

# Connections from c1 to the outside. A port's first digit is the gateway of the request, and its second that of the reply.
- check: connectivity.gateway.uplink
  edits:
    - &two_gateways_tested
      - hosts: [c1]
        command: connectivity.start
        rounds: [1]
        stdout: |
          endpoint a 198.18.0.2 arp_ms=3
          endpoint b 198.19.0.2 arp_ms=4
          endpoint x 198.51.100.9 arp_ms=5
      - {hosts: [c1], command: connectivity.probe, rounds: [1], stdout: "outside 203.0.113.9:80 answered.111 answered.112 answered.113 answered.121 answered.122 answered.123 answered.211 answered.212 answered.213 answered.221 answered.222 answered.223 answer_ms=12.0\n"}
      - {hosts: [g1], command: connectivity.start, rounds: [1], stdout: "endpoint a 198.18.0.3 arp_ms=3\nendpoint b 198.19.0.3 arp_ms=4\n"}
      - {hosts: [g1], command: connectivity.stop, rounds: [1], stdout: "uplink eth2 out.111 out.112 out.113 out.121 out.122 out.123 in.111 in.112 in.113 in.211 in.212 in.213\nlistened\n"}
      - {hosts: [g2], command: connectivity.start, rounds: [1], stdout: "endpoint a 198.18.0.4 arp_ms=3\nendpoint b 198.19.0.4 arp_ms=4\n"}
      - {hosts: [g2], command: connectivity.stop, rounds: [1], stdout: "uplink eth2 out.211 out.212 out.213 out.221 out.222 out.223 in.121 in.122 in.123 in.221 in.222 in.223\nlistened\n"}
  expect: {status: pass, host: g2}
- check: connectivity.gateway.uplink
  edits:
    - *two_gateways_tested
    - {hosts: [c1, g1, g2], command: [connectivity.probe, connectivity.stop], regex: [['answered(?=\.2)|in(?=\.2)', lost]]}
  expect: {status: fail, host: g2, says: 0 of 6}
- check: connectivity.gateway.uplink
  about: the endpoint got the replies
  edits:
    - *two_gateways_tested
    - {hosts: [g1, g2], command: connectivity.stop, regex: [[' in\.2\d+', ""]]}
  expect: {status: pass, host: g2}
- check: connectivity.gateway.uplink
  edits:
    - *two_gateways_tested
    - {hosts: [c1, g1, g2], command: [connectivity.probe, connectivity.stop], regex: [[' \w+\.2\d\d', ""]]}
  expect: {status: info, host: g2, says: was not tested}
- check: connectivity.gateway.uplink
  about: the target is down
  edits:
    - *two_gateways_tested
    - {hosts: [c1, g1, g2], command: [connectivity.probe, connectivity.stop], regex: [['answered|\bin\b', lost]]}
  expect: {status: skipped, host: g2}
- check: connectivity.gateway.uplink
  edits:
    - *two_gateways_tested
    - {hosts: [g2], command: connectivity.stop, regex: [[" out.*", ""]]}
  expect: {status: unknown, host: g2}
- check: connectivity.gateway.uplink
  edits:
    - *two_gateways_tested
    - {hosts: [g2], command: connectivity.stop, failure: timeout}
  expect: {status: unknown, host: c1, says: could not be observed}

- check: connectivity.gateway.replies
  edits:
    - *two_gateways_tested
  expect: {status: pass, host: g1}
- check: connectivity.gateway.replies
  edits:
    - *two_gateways_tested
    - {hosts: [g1, g2], command: connectivity.stop, failure: timeout}
  expect: {status: unknown, host: any}
- check: connectivity.gateway.replies
  edits:
    - *two_gateways_tested
    - {hosts: [c1], command: connectivity.probe, regex: [['answered(?=\.12)', lost]]}
  expect: {status: fail, host: g1, says: g2 drops the replies}
- check: connectivity.gateway.replies
  about: g2 delivers nothing
  edits:
    - *two_gateways_tested
    - {hosts: [c1], command: connectivity.probe, regex: [['answered(?=\..2)', lost]]}
  expect: {status: skipped, host: g1}

- check: connectivity.gateway.outside
  edits:
    - *two_gateways_tested
    - {hosts: [c1], command: connectivity.probe, regex: [['answered(?=\..2)', lost]]}
  expect: {status: fail, host: c1, says: g2/g2 0 of 3}
- check: connectivity.gateway.outside
  edits:
    - *two_gateways_tested
    - {hosts: [c1], command: connectivity.probe, replace: [[answered.111, lost.111]]}
  expect: {status: pass, host: c1}
- check: connectivity.gateway.outside
  edits:
    - *two_gateways_tested
    - {hosts: [c1], command: connectivity.probe, regex: [['answered(?=\.2)', changed=6 lost]]}
  expect: {status: unknown, host: c1, says: may limit their rate}
- check: connectivity.gateway.outside
  edits:
    - *two_gateways_tested
    - {hosts: [c1], command: connectivity.probe, regex: [['answered(?=\.2)', changed=1 lost]]}
  expect: {status: fail, host: c1}

- check: connectivity.gateway.uplink
  edits:
    - *two_gateways_tested
    - {hosts: [c1, g1, g2], command: [connectivity.probe, connectivity.stop], regex: [['answered(?=\.2)|in(?=\.2)', changed=6 lost]]}
  expect: {status: unknown, host: g2}

- check: connectivity.gateway.paths
  edits:
    - *two_gateways_tested
  expect: {status: info, host: c1, says: "g1/g1 3 of 3, g1/g2 3 of 3, g2/g1 3 of 3, g2/g2 3 of 3"}
- check: connectivity.gateway.paths
  edits:
    - *two_gateways_tested
    - {hosts: [c1], command: connectivity.probe, failure: timeout}
  expect: {status: unknown, host: c1}

# A connectivity test between c1 and c2.
- check: connectivity.agent.port
  edits:
    - &connectivity_tested
      - hosts: [c1]
        command: connectivity.start
        rounds: [1]
        stdout: |
          endpoint a 198.18.0.2 arp_ms=3 dhcp_ms=12 mtu=1450 offered=198.18.0.2 plugged_ms=240
          endpoint b 198.19.0.2 arp_ms=4 plugged_ms=250
          endpoint x 198.51.100.9 arp_ms=5 plugged_ms=200
      - hosts: [c1]
        command: connectivity.probe
        rounds: [1]
        stdout: |
          probe 198.18.0.2 routed_udp_ms=20.0
          probe 198.18.0.3 bulk_ms=9.0 flows=8 full_size_ms=4.0 ping_ms=3.0 reply_ms=5.0 routed_ping_ms=3.0 routed_tcp_ms=6.0 routed_udp_ms=4.0 tcp_ms=6.0 udp_ms=30.0
          outside 203.0.113.9 answer_ms=12.0
      - {hosts: [c1], command: connectivity.stop, rounds: [1], stdout: "seen 198.18.0.3 flow.8.0.0 flow.8.0.1 flow.8.0.2 flow.8.1.0 flow.8.1.1 flow.8.1.2 flow.8.2.0 flow.8.2.1 flow.8.2.2 flow.8.3.0 flow.8.3.1 flow.8.3.2 flow.8.4.0 flow.8.4.1 flow.8.4.2 flow.8.5.0 flow.8.5.1 flow.8.5.2 flow.8.6.0 flow.8.6.1 flow.8.6.2 flow.8.7.0 flow.8.7.1 flow.8.7.2\nlistened\n"}
      - {hosts: [c2], command: connectivity.start, rounds: [1], stdout: "endpoint a 198.18.0.3 arp_ms=3 dhcp_ms=12 mtu=1450 offered=198.18.0.3 plugged_ms=240\nendpoint b 198.19.0.3 arp_ms=4 plugged_ms=250\n"}
      - {hosts: [c2], command: connectivity.probe, rounds: [1], stdout: "probe 198.18.0.3 routed_udp_ms=20.0\nprobe 198.18.0.2 bulk_ms=9.0 flows=8 full_size_ms=4.0 ping_ms=3.0 reply_ms=5.0 routed_ping_ms=3.0 routed_tcp_ms=6.0 routed_udp_ms=4.0 tcp_ms=6.0 udp_ms=30.0\n"}
      - {hosts: [c2], command: connectivity.stop, rounds: [1], stdout: "seen 198.18.0.2 flow.8.0.0 flow.8.0.1 flow.8.0.2 flow.8.1.0 flow.8.1.1 flow.8.1.2 flow.8.2.0 flow.8.2.1 flow.8.2.2 flow.8.3.0 flow.8.3.1 flow.8.3.2 flow.8.4.0 flow.8.4.1 flow.8.4.2 flow.8.5.0 flow.8.5.1 flow.8.5.2 flow.8.6.0 flow.8.6.1 flow.8.6.2 flow.8.7.0 flow.8.7.1 flow.8.7.2\nlistened\n"}
  expect: {status: pass, host: c1}
- check: connectivity.agent.port
  edits:
    - *connectivity_tested
    - {hosts: [c1], command: connectivity.start, regex: [[' \w+=\S+', ""]]}
  expect: {status: fail, host: c1}
- check: connectivity.agent.port
  about: an old kernel
  edits:
    - *connectivity_tested
    - {hosts: [c1], command: connectivity.start, regex: [[' plugged_ms=\d+', ""]]}
  expect: {status: pass, host: c1}
- check: connectivity.agent.port
  edits:
    - *connectivity_tested
    - {hosts: [c1], command: connectivity.start, regex: [["^endpoint b .*", error b no veth]]}
  expect: {status: unknown, host: c1, says: no veth}

- check: connectivity.agent.arp
  edits:
    - *connectivity_tested
  expect: {status: pass, host: c1}
- check: connectivity.agent.arp
  edits:
    - *connectivity_tested
    - {hosts: [c1], command: connectivity.start, regex: [[" arp_ms=4", ""]]}
  expect: {status: fail, host: c1}
- check: connectivity.agent.arp
  edits:
    - *connectivity_tested
    - {hosts: [c1], command: connectivity.start, failure: timeout}
  expect: {status: unknown, host: c1}

- check: connectivity.agent.dhcp
  edits:
    - *connectivity_tested
  expect: {status: pass, host: c1}
- check: connectivity.agent.dhcp
  edits:
    - *connectivity_tested
    - {hosts: [c1], command: connectivity.start, regex: [[' offered=\S+', ""]]}
  expect: {status: fail, host: c1}
- check: connectivity.agent.dhcp
  edits:
    - *connectivity_tested
    - {hosts: [c1], command: connectivity.start, failure: timeout}
  expect: {status: unknown, host: c1}

- check: connectivity.agent.forwarding
  edits:
    - *connectivity_tested
  expect: {status: pass, host: c1}
- check: connectivity.agent.forwarding
  edits:
    - *connectivity_tested
    - {hosts: [c1], command: connectivity.probe, regex: [[" routed_udp_ms=20.0", ""]]}
  expect: {status: fail, host: c1}
- check: connectivity.agent.forwarding
  edits:
    - *connectivity_tested
    - {hosts: [c1], command: connectivity.probe, failure: timeout}
  expect: {status: unknown, host: c1}

- check: connectivity.gateway.outside
  edits:
    - *connectivity_tested
  expect: {status: pass, host: c1}
- check: connectivity.gateway.outside
  edits:
    - *connectivity_tested
    - {hosts: [c1], command: connectivity.probe, regex: [[" answer_ms=12.0", ""]]}
  expect: {status: fail, host: c1}
- check: connectivity.gateway.outside
  edits:
    - *connectivity_tested
    - {hosts: [c1], command: connectivity.probe, failure: timeout}
  expect: {status: unknown, host: c1}

- check: connectivity.agent.dhcp
  edits:
    - *connectivity_tested
    - {hosts: [c1], command: connectivity.start, regex: [[" mtu=1450", ""]]}
  expect: {status: fail, host: c1, says: offers no MTU}

- check: connectivity.tunnel.delivery
  edits:
    - *connectivity_tested
  expect: {status: pass, host: c1}
- check: connectivity.tunnel.delivery
  about: one lost packet
  edits:
    - *connectivity_tested
    - {hosts: [c2], command: connectivity.stop, regex: [[" flow.8.3.0", ""]]}
  expect: {status: pass, host: c1}
- check: connectivity.tunnel.delivery
  about: only the way back is lost
  edits:
    - *connectivity_tested
    - {hosts: [c1], command: connectivity.stop, regex: [['^seen.*\n', ""]]}
  expect: {status: pass, host: c1}
- check: connectivity.tunnel.delivery
  edits:
    - *connectivity_tested
    - {hosts: [c2], command: connectivity.stop, regex: [['^seen.*\n', ""]]}
  expect: {status: fail, host: c1, says: none of 24}
- check: connectivity.tunnel.delivery
  edits:
    - *connectivity_tested
    - {hosts: [c2], command: connectivity.stop, regex: [[' flow.8.\d.0', ""]]}
  expect: {status: fail, host: c1, says: only the first packet}
- check: connectivity.tunnel.delivery
  edits:
    - *connectivity_tested
    - {hosts: [c2], command: connectivity.stop, regex: [[' flow.8.[25].\d', ""]]}
  expect: {status: fail, host: c1, says: 2 of 8 test flows}
- check: connectivity.tunnel.delivery
  edits:
    - *connectivity_tested
    - {hosts: [c2], command: connectivity.stop, regex: [[" flow.8.[1-4].1", ""]]}
  expect: {status: fail, host: c1, says: 4 of 24}
- check: connectivity.tunnel.delivery
  edits:
    - *connectivity_tested
    - {hosts: [c2], command: connectivity.stop, regex: [[" flow.8.[1-3].1", ""]]}
  expect: {status: warn, host: c1, says: 3 of 24}
- check: connectivity.tunnel.delivery
  edits:
    - *connectivity_tested
    - {hosts: [c2], command: connectivity.stop, regex: [['^listened\n', ""]]}
  expect: {status: unknown, host: c1, says: ended before}
- check: connectivity.tunnel.delivery
  about: cut off
  edits:
    - *connectivity_tested
    - {hosts: [c2], command: connectivity.stop, regex: [[' flow.8.4.0[\s\S]*', ""]]}
  expect: {status: unknown, host: c1}

- check: connectivity.tunnel.protocols
  edits:
    - *connectivity_tested
  expect: {status: pass, host: c1}
- check: connectivity.tunnel.protocols
  edits:
    - *connectivity_tested
    - {hosts: [c1], command: connectivity.probe, regex: [[" routed_tcp_ms=6.0", ""]]}
  expect: {status: fail, host: c1}
- check: connectivity.tunnel.protocols
  edits:
    - *connectivity_tested
    - {hosts: [c2], command: connectivity.stop, failure: timeout}
  expect: {status: unknown, host: c1}
- check: connectivity.tunnel.protocols
  edits:
    - *connectivity_tested
    - {hosts: [c1], command: connectivity.stop, regex: [['^seen.*\n', ""]]}
  expect: {status: skipped, host: c1}

- check: connectivity.tunnel.full_size
  edits:
    - *connectivity_tested
  expect: {status: pass, host: c1}
- check: connectivity.tunnel.full_size
  edits:
    - *connectivity_tested
    - {hosts: [c1], command: connectivity.probe, regex: [[" full_size_ms=4.0", ""]]}
  expect: {status: fail, host: c1}
- check: connectivity.tunnel.full_size
  edits:
    - *connectivity_tested
    - {hosts: [c2], command: connectivity.stop, failure: timeout}
  expect: {status: unknown, host: c1}
- check: connectivity.tunnel.full_size
  edits:
    - *connectivity_tested
    - {hosts: [c1], command: connectivity.stop, regex: [['^seen.*\n', ""]]}
  expect: {status: skipped, host: c1}

- check: connectivity.tunnel.bulk
  edits:
    - *connectivity_tested
  expect: {status: pass, host: c1}
- check: connectivity.tunnel.bulk
  edits:
    - *connectivity_tested
    - {hosts: [c1], command: connectivity.probe, regex: [[" bulk_ms=9.0", ""]]}
  expect: {status: fail, host: c1}
- check: connectivity.tunnel.bulk
  edits:
    - *connectivity_tested
    - {hosts: [c2], command: connectivity.stop, failure: timeout}
  expect: {status: unknown, host: c1}
- check: connectivity.tunnel.bulk
  edits:
    - *connectivity_tested
    - {hosts: [c1], command: connectivity.stop, regex: [['^seen.*\n', ""]]}
  expect: {status: skipped, host: c1}

- check: connectivity.filter.replies
  edits:
    - *connectivity_tested
  expect: {status: pass, host: c1}
- check: connectivity.filter.replies
  edits:
    - *connectivity_tested
    - {hosts: [c1], command: connectivity.probe, regex: [[" reply_ms=5.0", ""]]}
  expect: {status: fail, host: c1}
- check: connectivity.filter.replies
  edits:
    - *connectivity_tested
    - {hosts: [c2], command: connectivity.stop, failure: timeout}
  expect: {status: unknown, host: c1}
- check: connectivity.filter.replies
  edits:
    - *connectivity_tested
    - {hosts: [c1], command: connectivity.stop, regex: [['^seen.*\n', ""]]}
  expect: {status: skipped, host: c1}

- check: connectivity.filter.refusal
  edits:
    - *connectivity_tested
  expect: {status: pass, host: c1}
- check: connectivity.filter.refusal
  edits:
    - *connectivity_tested
    - {hosts: [c2], command: connectivity.stop, regex: [[flow.8.7.2, flow.8.7.2 forbidden]]}
  expect: {status: fail, host: c1}
- check: connectivity.filter.refusal
  edits:
    - *connectivity_tested
    - {hosts: [c2], command: connectivity.stop, failure: timeout}
  expect: {status: unknown, host: c1}

- check: connectivity.tunnel.delay
  edits:
    - *connectivity_tested
  expect: {status: pass, host: c1}
- check: connectivity.tunnel.delay
  edits:
    - *connectivity_tested
    - {hosts: [c1], command: connectivity.probe, regex: [["_ms=", "_ms=70"]]}
  expect: {status: warn, host: c1, says: 703 ms}
- check: connectivity.tunnel.delay
  edits:
    - *connectivity_tested
    - {hosts: [c1], command: connectivity.probe, regex: [['_ms=\S+', "_ms=1300 established_ms=1200"]]}
  expect: {status: fail, host: c1}
- check: connectivity.tunnel.delay
  about: a busy agent
  edits:
    - *connectivity_tested
    - {hosts: [c1], command: connectivity.probe, regex: [['_ms=\S+', "_ms=1300 established_ms=1"]]}
  expect: {status: warn, host: c1}
- check: connectivity.tunnel.delay
  edits:
    - *connectivity_tested
    - {hosts: [c2], command: connectivity.stop, failure: timeout}
  expect: {status: unknown, host: c1}

- check: connectivity.times
  edits:
    - *connectivity_tested
  expect: {status: info, host: fleet, says: "port 240/240, ARP 3/3"}
- check: connectivity.times
  edits:
    - *connectivity_tested
    - {hosts: [c1, c2], command: connectivity.start, failure: timeout}
  expect: {status: unknown, host: fleet}
- check: connectivity.times
  edits:
    - {hosts: [c1], command: connectivity.start, rounds: [1], stdout: "endpoint a 198.18.0.2\nendpoint b 198.19.0.2\n"}
  expect: {status: pass, host: fleet}

- check: connectivity.watch.tunnel
  edits:
    - *connectivity_tested
    - hosts: [c1]
      command: connectivity.watch
      rounds: [2]
      stdout: |
        start 1790000000.5
        tunnel 198.18.0.3 0 500 5 lost
        tunnel 198.18.0.3 500 2000 15 up
  expect: {status: fail, host: c1}
- check: connectivity.watch.tunnel
  edits:
    - *connectivity_tested
    - hosts: [c1]
      command: connectivity.watch
      rounds: [2]
      stdout: |
        start 1790000000.5
        tunnel 198.18.0.3 0 100 1 lost
        tunnel 198.18.0.3 100 2000 19 up
  expect: {status: pass, host: c1}
- check: connectivity.watch.tunnel
  edits:
    - *connectivity_tested
    - {hosts: [c1], command: connectivity.watch, rounds: [2], stdout: "start 1790000000.5\ntunnel 198.18.0.3 0 500 5 unknown\n"}
  expect: {status: unknown, host: c1}

- check: connectivity.watch.full_size
  edits:
    - *connectivity_tested
    - hosts: [c1]
      command: connectivity.watch
      rounds: [2]
      stdout: |
        start 1790000000.5
        full_size 198.18.0.3 0 500 5 lost
        full_size 198.18.0.3 500 2000 15 up
  expect: {status: fail, host: c1}
- check: connectivity.watch.full_size
  edits:
    - *connectivity_tested
    - hosts: [c1]
      command: connectivity.watch
      rounds: [2]
      stdout: |
        start 1790000000.5
        full_size 198.18.0.3 0 100 1 lost
        full_size 198.18.0.3 100 2000 19 up
  expect: {status: pass, host: c1}
- check: connectivity.watch.full_size
  edits:
    - *connectivity_tested
    - {hosts: [c1], command: connectivity.watch, rounds: [2], stdout: "start 1790000000.5\nfull_size 198.18.0.3 0 500 5 unknown\n"}
  expect: {status: unknown, host: c1}

- check: topology.test.left
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, regex: [['(Chain-v1\+json\s+)\[', '\1[{"id": "d1a67e57-0123-4456-8000-100000000000", "name": "midonet-diagnostics-0123456-until-20261122T030000Z-filter"}, ']]}
  expect: {status: warn, host: fleet}
- check: topology.test.left
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, regex: [['(Chain-v1\+json\s+)\[', '\1[{"id": "d1a67e57-0123-4456-8000-100000000000", "name": "midonet-diagnostics-0123456-until-20261122T040000Z-filter"}, ']]}
  expect: {status: info, host: fleet}
- check: topology.test.left
  topology_from: api
  edits:
    - {hosts: [a1], command: topology.rest, regex: [['(Chain-v1\+json\s+)\[', '\1[{"id": "d1a67e57-0123-4456-8000-100000000000", "name": "midonet-diagnostics-0123456-until-20261399T040000Z-filter"}, ']]}
  expect: {status: unknown, host: fleet}

- check: connectivity.watch.tunnel
  about: lost since the probes
  edits:
    - *connectivity_tested
    - {hosts: [c1], command: connectivity.watch, rounds: [2], stdout: "start 1790000000.5\ntunnel 198.18.0.3 0 2000 20 lost\n"}
  expect: {status: fail, host: c1}
- check: connectivity.watch.tunnel
  about: only the underlay was watched
  edits:
    - *connectivity_tested
    - {hosts: [c1], command: underlay.watch, rounds: [2], stdout: "start 1790000000.5\nprocess midolman 0 900 9 up\n"}
  expect: {status: unknown, host: c1}

- check: api.neutron
  edits:
    - *neutron
  expect: {status: pass, host: fleet}
- check: api.neutron
  edits:
    - hosts: [a1]
      command: topology.neutron
      rounds: [1]
      stdout: &only_midonet_s_copy |
        ### /neutron/networks
        HTTP/1.1 200 OK

        [{"id": "n"}]
      stderr: Neutron does not respond
  expect: {status: unknown, host: fleet, says: Neutron does not respond, fix_says: start neutron-server}
- check: api.neutron
  edits:
    - {hosts: [a1], command: topology.neutron, rounds: [1], stdout: *only_midonet_s_copy, stderr: Neutron returned HTTP 403}
  expect: {status: skipped, host: fleet}

# The hops inside a host.
- check: underlay.link.admin_up
  about: the tunnel port
  edits:
    - {hosts: [c1], command: underlay.ip_link, regex: [['(tnvxlan-overlay: <.*),UP,LOWER_UP', '\1']]}
  expect: {status: fail, host: c1, name: tnvxlan-overlay}
- check: underlay.link.queue
  edits:
    - {hosts: [c1], command: underlay.queues, append: "qdisc drr 8001: dev eth1 root refcnt 2\n Sent 0 bytes 0 pkt (dropped 0, overlimits 0 requeues 0)\n"}
  expect: {status: fail, host: c1, name: eth1, says: has no filter, fix_says: tc qdisc del dev eth1 root}
- check: underlay.link.queue
  about: its only filter is for other packets
  edits:
    - {hosts: [c1], command: underlay.queues, append: "qdisc drr 8001: dev eth1 root refcnt 2\n Sent 90 bytes 1 pkt (dropped 0, overlimits 0 requeues 0)\n"}
    - {hosts: [c1], command: underlay.filters, stdout: "### eth1 root\nfilter protocol ip pref 1 flower chain 0 handle 0x1\n  dst_port 25\n\taction order 1: gact action drop\n"}
  expect: {status: fail, host: c1, name: eth1, says: has no filter}
- check: underlay.link.queue
  about: on a tap
  edits:
    - {hosts: [c1], command: underlay.queues, append: "qdisc netem 8001: dev tap11f2c21f-6b root refcnt 2 limit 1000 loss 30%\n Sent 0 bytes 0 pkt (dropped 0, overlimits 0 requeues 0)\n"}
  expect: {status: fail, host: c1, name: tap11f2c21f-6b, says: 30% of the packets}
- check: underlay.link.queue
  about: a slight loss is left to the counters
  edits:
    - {hosts: [c1], command: underlay.queues, append: "qdisc netem 8001: dev eth1 root refcnt 2 limit 1000 loss 0.1%\n Sent 0 bytes 0 pkt (dropped 0, overlimits 0 requeues 0)\n"}
  expect: {status: pass, host: c1, name: eth1}
- check: underlay.link.queue
  about: one class of several, which may get none of the cloud's packets
  edits:
    - {hosts: [c1], command: underlay.queues, append: "qdisc prio 8001: dev eth1 root refcnt 2 bands 3\n Sent 0 bytes 0 pkt (dropped 0, overlimits 0 requeues 0)\n"}
    - {hosts: [c1], command: underlay.queues, append: "qdisc netem 8001: dev eth1 parent 8001:3 limit 1000 loss 100%\n Sent 0 bytes 0 pkt (dropped 0, overlimits 0 requeues 0)\n"}
  expect: {status: pass, host: c1, name: eth1}
- check: underlay.link.queue
  about: one queue of the card
  edits:
    - {hosts: [c1], command: underlay.queues, append: "qdisc netem 8001: dev eth1 parent :3 limit 1000 loss 100%\n Sent 0 bytes 0 pkt (dropped 0, overlimits 0 requeues 0)\n"}
  expect: {status: fail, host: c1, name: eth1, fix_says: "parent :3"}
- check: underlay.link.queue
  about: tc rounds a tiny burst to nothing
  edits:
    - {hosts: [c1], command: underlay.queues, append: "qdisc tbf 1: dev eth1 root refcnt 2 rate 324166Kbit burst 0b lat 54us\n Sent 0 bytes 0 pkt (dropped 0, overlimits 0 requeues 0)\n"}
  expect: {status: fail, host: c1, name: eth1, says: has a burst that is too small}
- check: underlay.link.queue
  about: the tunnel's headers do not fit
  edits:
    - {hosts: [c1], command: underlay.queues, append: "qdisc tbf 8001: dev eth1 root refcnt 2 rate 10Mbit burst 1480b lat 1ms\n Sent 0 bytes 0 pkt (dropped 0, overlimits 0 requeues 0)\n"}
  expect: {status: fail, host: c1, name: eth1, says: more than 1480 bytes}
- check: underlay.link.queue
  about: a bandwidth limit
  edits:
    - {hosts: [c1], command: underlay.queues, append: "qdisc tbf 8001: dev tap11f2c21f-6b root refcnt 2 rate 1Mbit burst 5Kb lat 10ms\n Sent 900 bytes 10 pkt (dropped 500, overlimits 0 requeues 0)\n"}
  expect: {status: pass, host: c1, name: tap11f2c21f-6b}
- check: underlay.link.queue
  edits:
    - {hosts: [c1], command: underlay.queues, failure: timeout}
  expect: {status: unknown, host: c1, name: eth1}
- check: underlay.link.filter
  about: the tunnel to one peer
  edits:
    - {hosts: [c1], command: underlay.filters, stdout: "### eth1 egress\nfilter protocol ip pref 1 flower chain 0 handle 0x1\n  ip_proto udp\n  dst_ip 172.16.0.13\n\taction order 1: gact action drop\n"}
  expect: {status: fail, host: c1, name: eth1, says: drops outgoing udp/6677, fix_says: tc filter del dev eth1 egress pref 1}
- check: underlay.link.filter
  about: an address that is no peer
  edits:
    - {hosts: [c1], command: underlay.filters, stdout: "### eth1 egress\nfilter protocol ip pref 1 flower chain 0 handle 0x1\n  ip_proto udp\n  dst_ip 172.16.0.99\n\taction order 1: gact action drop\n"}
  expect: {status: pass, host: c1, name: eth1}
- check: underlay.link.filter
  about: all TCP from a VM
  edits:
    - {hosts: [c1], command: underlay.filters, stdout: "### tap11f2c21f-6b ingress\nfilter protocol ip pref 1 flower chain 0 handle 0x1\n  ip_proto tcp\n\taction order 1: gact action drop\n"}
  expect: {status: fail, host: c1, name: tap11f2c21f-6b, says: drops incoming tcp}
- check: underlay.link.filter
  about: a gateway keeps mail in
  edits:
    - {hosts: [g1], command: underlay.filters, stdout: "### eth2 egress\nfilter protocol ip pref 1 flower chain 0 handle 0x1\n  ip_proto tcp\n  dst_port 25\n\taction order 1: gact action drop\n"}
  expect: {status: pass, host: g1, name: eth2}
- check: underlay.link.filter
  about: ARP on an uplink
  edits:
    - {hosts: [g1], command: underlay.filters, stdout: "### eth2 ingress\nfilter protocol arp pref 1 flower chain 0 handle 0x1\n\taction order 1: gact action drop\n"}
  expect: {status: fail, host: g1, name: eth2, says: drops incoming arp}
- check: underlay.link.filter
  about: the minion's datagram is lost silently
  edits:
    - {hosts: [c1], command: underlay.filters, stdout: "### lo egress\nfilter protocol all pref 1 matchall chain 0 handle 0x1\n\taction order 1: gact action drop\n"}
  expect: {status: pass, host: c1, name: eth1}
- check: underlay.link.filter
  about: an XDP program is only a suspect
  edits:
    - {hosts: [c1], command: underlay.ip_link, regex: [['(eth1: <.*> mtu 1500)', '\1 xdp']]}
  expect: {status: pass, host: c1, name: eth1}
- check: underlay.link.filter
  about: a tap gives the packets of its VM another source port
  edits:
    - hosts: [c1]
      command: underlay.filters
      stdout: |
        ### tap11f2c21f-6b ingress
        filter protocol ip pref 1 matchall chain 0 handle 0x1
          action order 1:  pedit action pass keys 1
           key #0  at tcp+0: val 00090000 mask 0000ffff
  expect: {status: fail, host: c1, name: tap11f2c21f-6b, says: overwrites the source port}
- check: underlay.link.filter
  about: nobody answers a tunnel packet, so its source port does not matter
  edits:
    - hosts: [c1]
      command: underlay.filters
      stdout: |
        ### eth1 egress
        filter protocol ip pref 1 flower chain 0 handle 0x1
          ip_proto udp
          action order 1:  pedit action pass keys 1
           key #0  at udp+0: val 00090000 mask 0000ffff
  expect: {status: pass, host: c1, name: eth1}
- check: underlay.link.filter
  about: the tunnel port loses the key of each packet
  edits:
    - {hosts: [c1], command: underlay.filters, stdout: "### tnvxlan-overlay egress\nfilter protocol ip pref 1 matchall chain 0 handle 0x1\n\taction order 1: tunnel_key  unset pipe\n"}
  expect: {status: fail, host: c1, name: tnvxlan-overlay, says: replaces the tunnel key}
- check: underlay.link.filter
  about: nftables rewrites the packets for a VM
  edits:
    - {hosts: [c1], command: underlay.firewall, regex: [['(?s)### nft\n.*', "### nft\ntable netdev t {\nchain c {\ntype filter hook egress device \"tap11f2c21f-6b\" priority 0;\nip daddr set 10.9.0.77\n}\n}\n"]]}
  expect: {status: fail, host: c1, name: tap11f2c21f-6b, says: ip daddr set}
- check: underlay.firewall.ports
  about: nftables gives tunnel packets another port
  edits:
    - {hosts: [c1], command: underlay.firewall, regex: [['(?s)### nft\n.*', "### nft\ntable ip t {\nchain c {\ntype filter hook output priority 0;\nudp dport 6677 udp dport set 9\n}\n}\n"]]}
  expect: {status: fail, host: c1, name: tunnel, says: sends udp/6677 out (tunnels) elsewhere}
- check: underlay.link.standalone
  about: a bridge has the tunnel interface as its port
  edits:
    - {hosts: [c1], command: underlay.ip_link, regex: [['(eth1: <.*> mtu 1500 qdisc \S+)', '\1 master br9']]}
  expect: {status: info, host: c1, name: eth1, says: br9 takes its incoming packets}
- check: underlay.link.standalone
  edits:
    - {hosts: [c1], command: underlay.ip_link, append: "40: mv0@eth1: <UP,LOWER_UP> mtu 1500 qdisc noqueue state UP\n    macvlan mode passthru numtxqueues 1\n"}
  expect: {status: info, host: c1, name: eth1, says: mv0 takes its incoming packets}
- check: underlay.link.standalone
  edits:
    - {hosts: [c1], command: underlay.ip_link, append: "40: mv0@eth1: <UP,LOWER_UP> mtu 1500 qdisc noqueue state UP\n    macvlan mode bridge numtxqueues 1\n"}
  expect: {status: pass, host: c1, name: eth1}
- check: underlay.link.standalone
  edits:
    - {hosts: [c1], command: underlay.ip_link, failure: timeout}
  expect: {status: unknown, host: c1}
- check: underlay.link.filter
  about: nftables on the tap's own hook
  edits:
    - {hosts: [c1], command: underlay.firewall, regex: [['(?s)### nft\n.*', "### nft\ntable netdev t {\nchain c {\ntype filter hook egress device \"tap11f2c21f-6b\" priority 0;\ndrop\n}\n}\n"]]}
  expect: {status: fail, host: c1, name: tap11f2c21f-6b, says: drops outgoing}
- check: underlay.link.filter
  edits:
    - {hosts: [c1], command: underlay.filters, failure: timeout}
  expect: {status: unknown, host: c1, name: eth1}
- check: underlay.mtu.port
  edits:
    - {hosts: [c1], command: underlay.ip_link, regex: [['(tnvxlan-overlay: <.*> mtu) 65535', '\1 1449']]}
  expect: {status: fail, host: c1, name: tnvxlan-overlay, says: too small for 1450-byte}
- check: underlay.mtu.port
  edits:
    - {hosts: [c1], command: underlay.ip_link, regex: [['(tnvxlan-overlay: <.*> mtu) 65535', '\1 1450']]}
  expect: {status: pass, host: c1, name: tnvxlan-overlay}
- check: underlay.mtu.port
  edits:
    - {hosts: [c1], command: underlay.ip_link, failure: timeout}
  expect: {status: unknown, host: c1}
- check: underlay.mtu.route
  edits:
    - {hosts: [c1], command: underlay.ip_route, replace: [["### rules", "172.16.0.12 dev eth1 scope link mtu lock 1499\n### rules"]]}
  expect: {status: fail, host: c1, name: 172.16.0.12, says: tunnels need 1500}
- check: underlay.mtu.route
  edits:
    - {hosts: [c1], command: underlay.ip_route, replace: [["### rules", "172.16.0.12 dev eth1 scope link mtu 1500\n### rules"]]}
  expect: {status: pass, host: c1, name: 172.16.0.12}
- check: underlay.mtu.route
  edits:
    - {hosts: [c1], command: underlay.ip_route, failure: timeout}
  expect: {status: unknown, host: c1}
- check: underlay.neigh.static
  about: an entry that ip hides by default
  edits:
    - {hosts: [c1], command: underlay.ip_neigh, append: "172.16.0.12 dev eth1 lladdr 02:00:00:99:99:99 NOARP\n"}
  expect: {status: info, host: c1, name: 172.16.0.12}
- check: vm.tap.mtu
  edits:
    - {hosts: [c1], command: underlay.ip_link, regex: [['(tap11f2c21f-6b: <.*> mtu) 65000', '\1 1449']]}
  expect: {status: fail, host: c1, name: tap11f2c21f-6b, fix_says: mtu 1450}
- check: vm.tap.mtu
  edits:
    - {hosts: [c1], command: underlay.ip_link, regex: [['(tap11f2c21f-6b: <.*> mtu) 65000', '\1 1450']]}
  expect: {status: pass, host: c1, name: tap11f2c21f-6b}
- check: vm.tap.mtu
  edits:
    - {hosts: [c1], command: underlay.ip_link, failure: timeout}
  expect: {status: unknown, host: c1}
- check: underlay.firewall.ports
  about: long tunnel packets, although short ones arrive
  edits:
    - {hosts: [c1], command: underlay.firewall, regex: [['^(:OUTPUT .*\n)', '\1[0:0] -A INPUT -p udp -m length --length 1200:65535 -j DROP\n']]}
  expect: {status: fail, host: c1, name: tunnel, says: such as 1200 bytes}
- check: underlay.firewall.ports
  about: no tunnel packet is so short
  edits:
    - {hosts: [c1], command: underlay.firewall, regex: [['^(:OUTPUT .*\n)', '\1[0:0] -A INPUT -p udp -m length --length 0:28 -j DROP\n']]}
  expect: {status: pass, host: c1, name: tunnel}
- check: underlay.firewall.ports
  about: no SYN is so long
  edits:
    - {hosts: [c1], command: underlay.firewall, regex: [['^(:OUTPUT .*\n)', '\1[0:0] -A OUTPUT -p tcp -m tcp --tcp-flags FIN,SYN,RST,ACK SYN -m length --length 200:65535 -j DROP\n']]}
  expect: {status: pass, host: c1, name: zookeeper}
- check: underlay.firewall.ports
  about: long requests to ZooKeeper
  edits:
    - {hosts: [c1], command: underlay.firewall, regex: [['^(:OUTPUT .*\n)', '\1[0:0] -A OUTPUT -p tcp -m tcp --dport 2181 -m length --length 200:65535 -j DROP\n']]}
  expect: {status: fail, host: c1, name: zookeeper}
- check: underlay.firewall.ports
  about: the agent cannot send to its minion
  edits:
    - {hosts: [c1], command: underlay.firewall, regex: [['^(:OUTPUT .*\n)', '\1[0:0] -A OUTPUT -o lo -p udp -j REJECT\n']]}
  expect: {status: fail, host: c1, name: minion}
- check: underlay.firewall.ports
  about: the minion has another port, which is rejected
  edits:
    - &minion_moved {hosts: [c1], command: agent.settings, append: "agent.minions.flow_state.port=6699\n"}
    - {hosts: [c1], command: underlay.firewall, regex: [['^(:OUTPUT .*\n)', '\1[0:0] -A OUTPUT -p udp --dport 6699 -j REJECT\n']]}
  expect: {status: fail, host: c1, name: minion}
- check: underlay.firewall.ports
  about: only the minion's default port is rejected
  edits:
    - *minion_moved
    - {hosts: [c1], command: underlay.firewall, regex: [['^(:OUTPUT .*\n)', '\1[0:0] -A OUTPUT -p udp --dport 6688 -j REJECT\n']]}
  expect: {status: pass, host: c1, name: minion}
- check: underlay.port.conflict
  about: a program has the port that the flow state was moved to
  edits:
    - *minion_moved
    - {hosts: [c1], command: underlay.sockets, remove_lines: ':6688 ', append: "udp UNCONN 0 0 *:6699 *:* users:((\"socat\",pid=99,fd=3))\n"}
  expect: {status: warn, host: c1, name: udp/6699}
- check: underlay.firewall.ports
  about: the minion's datagram is lost after it was sent
  edits:
    - {hosts: [c1], command: underlay.firewall, regex: [['^(:OUTPUT .*\n)', '\1[0:0] -A INPUT -i lo -p udp -j DROP\n']]}
  expect: {status: pass, host: c1, name: minion}
- check: underlay.firewall.ports
  about: a rule for the VMs' addresses never sees their packets
  edits:
    - {hosts: [c1], command: underlay.firewall, regex: [['^(:OUTPUT .*\n)', '\1[0:0] -A OUTPUT -d 192.168.0.0/16 -j DROP\n']]}
  expect: {status: pass, host: c1, name: minion}
- check: underlay.link.drops
  about: fewer than a hundred, but a large share
  edits:
    - {hosts: [c1], command: underlay.ip_link, rounds: [1], link_counters: {eth1: {rx_packets: 0, tx_packets: 0}}}
    - {hosts: [c1], command: underlay.ip_link, rounds: [2], link_counters: {eth1: {rx_packets: 0, tx_packets: 100, tx_dropped: 12}}}
  expect: {status: fail, host: c1, name: eth1}
- check: underlay.packets.discarded
  about: the ordinary drops of a full queue are a thin sample
  edits:
    - {hosts: [c1], command: underlay.queues, rounds: [1], append: "qdisc fq_codel 8001: dev eth1 root refcnt 2\n Sent 0 bytes 0 pkt (dropped 0, overlimits 0 requeues 0)\n"}
    - {hosts: [c1], command: underlay.queues, rounds: [2], append: "qdisc fq_codel 8001: dev eth1 root refcnt 2\n Sent 9 bytes 200 pkt (dropped 50, overlimits 0 requeues 0)\n"}
  expect: {status: warn, host: c1, says: 50 of 250}
- check: underlay.packets.discarded
  about: as many drops in a filter that may match tunnel packets
  edits:
    - {hosts: [c1], command: underlay.queues, rounds: [1], append: "qdisc clsact 8001: dev eth1 parent ffff:fff1\n Sent 0 bytes 0 pkt (dropped 0, overlimits 0 requeues 0)\n"}
    - {hosts: [c1], command: underlay.queues, rounds: [2], append: "qdisc clsact 8001: dev eth1 parent ffff:fff1\n Sent 9 bytes 250 pkt (dropped 50, overlimits 0 requeues 0)\n"}
    - {hosts: [c1], command: underlay.filters, append: "### eth1 ingress\nfilter protocol ip pref 1 flower chain 0 handle 0x1\n  ip_ttl 63\n\taction order 1: gact action drop\n"}
  expect: {status: fail, host: c1}
- check: underlay.packets.discarded
  about: as many drops in a filter for scans
  edits:
    - {hosts: [c1], command: underlay.queues, rounds: [1], append: "qdisc clsact 8001: dev eth1 parent ffff:fff1\n Sent 0 bytes 0 pkt (dropped 0, overlimits 0 requeues 0)\n"}
    - {hosts: [c1], command: underlay.queues, rounds: [2], append: "qdisc clsact 8001: dev eth1 parent ffff:fff1\n Sent 9 bytes 250 pkt (dropped 50, overlimits 0 requeues 0)\n"}
    - {hosts: [c1], command: underlay.filters, append: "### eth1 ingress\nfilter protocol ip pref 1 flower chain 0 handle 0x1\n  ip_proto tcp\n  dst_port 23\n\taction order 1: gact action drop\n"}
  expect: {status: pass, host: c1}
- check: underlay.packets.discarded
  about: a tap's transmit errors
  edits:
    - {hosts: [c1], command: underlay.ip_link, rounds: [2], link_counters: {tap11f2c21f-6b: {tx_errors: 900}}}
  expect: {status: fail, host: c1, says: transmit errors}
- check: overlay.tunnel.delivery
  about: a suspect is named first, and the advice stays
  edits:
    - *partial_loss
    - {hosts: [c1], command: underlay.ip_link, regex: [['(eth1: <.*> mtu 1500)', '\1 xdp']]}
  expect: {status: warn, host: c1, name: 172.16.0.12, fix_says: "First rule out the XDP program on eth1 of c1, which may drop these packets. Run again"}
- check: overlay.tunnel.suspect
  about: no tunnel loses packets
  edits:
    - {hosts: [c1], command: underlay.ip_link, regex: [['(eth1: <.*> mtu 1500)', '\1 xdp']]}
  expect: {status: pass, host: c1}
- check: overlay.tunnel.suspect
  edits:
    - {hosts: [c1], command: underlay.ip_link, regex: [['(eth1: <.*> mtu 1500)', '\1 xdp']]}
    - {hosts: [c1], command: overlay.datapath, rounds: [2], replace: [[172.16.0.12 to 1 600 840000, 172.16.0.12 to 1 302 422800]]}
    - {hosts: [c2], command: overlay.datapath, rounds: [2], replace: [[172.16.0.11 from 1 600 840000 600 1400 0 864019600, 172.16.0.11 from 1 300 420000 300 1400 0 864009600]]}
  expect: {status: warn, host: c1}
- check: overlay.tunnel.suspect
  edits:
    - {hosts: [c1], command: underlay.ip_link, failure: timeout}
  expect: {status: unknown, host: c1}
- check: underlay.link.queue
  about: a default kind without room
  edits:
    - {hosts: [c1], command: underlay.queues, append: "qdisc fq 8001: dev eth1 root refcnt 2 limit 0p flow_limit 100p\n Sent 0 bytes 0 pkt (dropped 0, overlimits 0 requeues 0)\n"}
  expect: {status: fail, host: c1, name: eth1}
- check: underlay.link.queue
  about: at a high rate, tc prints less than the real burst
  edits:
    - {hosts: [c1], command: underlay.queues, append: "qdisc tbf 8001: dev eth1 root refcnt 2 rate 25Gbit burst 0b lat 50ms\n Sent 0 bytes 0 pkt (dropped 0, overlimits 0 requeues 0)\n"}
  expect: {status: pass, host: c1, name: eth1}
- check: underlay.link.filter
  about: the only port of a bridge
  edits:
    - {hosts: [c1], command: underlay.ip_link, append: "40: eno1: <UP,LOWER_UP> mtu 1500 qdisc mq master eth1 state UP\n"}
    - {hosts: [c1], command: underlay.filters, append: "### eno1 ingress\nfilter protocol all pref 1 matchall chain 0 handle 0x1\n\taction order 1: gact action drop\n"}
  expect: {status: fail, host: c1, name: eno1}
- check: underlay.link.filter
  about: one of two members
  edits:
    - {hosts: [c1], command: underlay.ip_link, append: "40: eno1: <UP,LOWER_UP> mtu 1500 qdisc mq master eth1 state UP\n"}
    - {hosts: [c1], command: underlay.ip_link, append: "41: eno2: <UP,LOWER_UP> mtu 1500 qdisc mq master eth1 state UP\n"}
    - {hosts: [c1], command: underlay.filters, append: "### eno1 ingress\nfilter protocol all pref 1 matchall chain 0 handle 0x1\n\taction order 1: gact action drop\n"}
  expect: {status: pass, host: c1, name: eth1}
- check: underlay.link.filter
  about: a VLAN's parent drops untagged IP
  edits:
    - {hosts: [c1], command: underlay.ip_link, regex: [['^3: eth1(: .*\n.*\n)', '3: eth1@eno1\1    vlan protocol 802.1Q id 100\n']], append: "40: eno1: <UP,LOWER_UP> mtu 1500 qdisc mq state UP\n"}
    - {hosts: [c1], command: underlay.filters, append: "### eno1 ingress\nfilter protocol ip pref 1 matchall chain 0 handle 0x1\n\taction order 1: gact action drop\n"}
  expect: {status: pass, host: c1, name: eno1}
- check: underlay.link.filter
  about: a VLAN's parent drops tagged frames
  edits:
    - {hosts: [c1], command: underlay.ip_link, regex: [['^3: eth1(: .*\n.*\n)', '3: eth1@eno1\1    vlan protocol 802.1Q id 100\n']], append: "40: eno1: <UP,LOWER_UP> mtu 1500 qdisc mq state UP\n"}
    - {hosts: [c1], command: underlay.filters, append: "### eno1 ingress\nfilter protocol 802.1Q pref 1 matchall chain 0 handle 0x1\n\taction order 1: gact action drop\n"}
  expect: {status: fail, host: c1, name: eno1}
- check: underlay.link.filter
  about: an egress rule that names its interface
  edits:
    - {hosts: [c1], command: underlay.firewall, regex: [['(?s)### nft\n.*', "### nft\ntable netdev t {\nchain c {\ntype filter hook egress device eth1 priority 0;\noifname eth1 udp dport 6677 drop\n}\n}\n"]]}
  expect: {status: fail, host: c1, name: eth1}
- check: underlay.link.filter
  about: nftables drops ARP
  edits:
    - {hosts: [c1], command: underlay.firewall, regex: [['(?s)### nft\n.*', "### nft\ntable netdev t {\nchain c {\ntype filter hook ingress device eth1 priority 0;\nether type arp drop\n}\n}\n"]]}
  expect: {status: fail, host: c1, name: eth1, says: incoming arp}
- check: underlay.link.filter
  about: against spoofing, beside a ZooKeeper server on the same host
  edits:
    - {hosts: [c1], command: agent.config, replace: [['10.0.0.16:2181', '10.0.0.11:2181']]}
    - {hosts: [c1], command: underlay.filters, append: "### eth0 ingress\nfilter protocol ip pref 1 flower chain 0 handle 0x1\n  src_ip 10.0.0.11\n\taction order 1: gact action drop\n"}
  expect: {status: pass, host: c1, name: eth0}
- check: underlay.firewall.ports
  about: local addresses are allowed by their type
  edits:
    - {hosts: [c1], command: underlay.firewall, regex: [['^(:OUTPUT .*\n)', '\1[0:0] -A OUTPUT -m addrtype --dst-type LOCAL -j ACCEPT\n[0:0] -A OUTPUT -o lo -j DROP\n']]}
  expect: {status: pass, host: c1, name: minion}
- check: underlay.link.queue
  about: losses in bursts
  edits:
    - {hosts: [c1], command: underlay.queues, append: "qdisc netem 8001: dev eth1 root refcnt 2 limit 1000 loss gemodel p 30% r 10% 1-h 90% 1-k 1%\n Sent 0 bytes 0 pkt (dropped 0, overlimits 0 requeues 0)\n"}
  expect: {status: fail, host: c1, name: eth1, says: "67.8% of the packets"}
- check: underlay.link.queue
  about: losses by a model with four states
  edits:
    - {hosts: [c1], command: underlay.queues, append: "qdisc netem 8001: dev eth1 root refcnt 2 limit 1000 loss state p13 30% p31 10% p32 5% p23 20% p14 1%\n Sent 0 bytes 0 pkt (dropped 0, overlimits 0 requeues 0)\n"}
  expect: {status: fail, host: c1, name: eth1, says: "75% of the packets"}
- check: underlay.link.queue
  about: a rate that no connection survives
  edits:
    - {hosts: [c1], command: underlay.queues, append: "qdisc cake 8009: dev tap11f2c21f-6b root refcnt 2 bandwidth 8Kbit diffserv3 rtt 100ms raw overhead 0\n Sent 0 bytes 0 pkt (dropped 0, overlimits 0 requeues 0)\n"}
  expect: {status: fail, host: c1, name: tap11f2c21f-6b, says: "passes only 8 kbit/s"}
- check: underlay.link.queue
  about: the default class is too slow
  edits:
    - {hosts: [c1], command: underlay.queues, append: "qdisc htb 1: dev eth1 root refcnt 2 r2q 10 default 0x2\n Sent 0 bytes 0 pkt (dropped 0, overlimits 0 requeues 0)\n"}
    - {hosts: [c1], command: underlay.queues, append: "### eth1\nclass htb 1:2 parent 1:1 prio 0 rate 800bit ceil 8Kbit burst 1600b cburst 1600b\n Sent 0 bytes 0 pkt (dropped 0, overlimits 0 requeues 0)\n"}
  expect: {status: fail, host: c1, name: eth1, says: "the htb class 1:2", fix_says: tc qdisc del dev eth1 root}
- check: underlay.link.queue
  about: the default class may borrow
  edits:
    - {hosts: [c1], command: underlay.queues, append: "qdisc htb 1: dev eth1 root refcnt 2 r2q 10 default 0x2\n Sent 0 bytes 0 pkt (dropped 0, overlimits 0 requeues 0)\n"}
    - {hosts: [c1], command: underlay.queues, append: "### eth1\nclass htb 1:2 parent 1:1 prio 0 rate 800bit ceil 1Gbit burst 1600b cburst 0b\n Sent 0 bytes 0 pkt (dropped 0, overlimits 0 requeues 0)\n"}
  expect: {status: pass, host: c1, name: eth1}
- check: underlay.link.queue
  about: a slow class for other packets
  edits:
    - {hosts: [c1], command: underlay.queues, append: "qdisc htb 1: dev eth1 root refcnt 2 r2q 10 default 0x2\n Sent 0 bytes 0 pkt (dropped 0, overlimits 0 requeues 0)\n"}
    - {hosts: [c1], command: underlay.queues, append: "### eth1\nclass htb 1:3 root prio 0 rate 800bit ceil 800bit burst 1600b cburst 1600b\n Sent 500 bytes 5 pkt (dropped 0, overlimits 0 requeues 0)\n"}
  expect: {status: pass, host: c1, name: eth1}
- check: underlay.link.queue
  about: on a tap, a class that has carried any packet has carried the VM's
  edits:
    - {hosts: [c1], command: underlay.queues, append: "qdisc prio 8001: dev tap11f2c21f-6b root refcnt 2 bands 3\n Sent 5000 bytes 50 pkt (dropped 5, overlimits 0 requeues 0)\n"}
    - {hosts: [c1], command: underlay.queues, append: "qdisc netem 8002: dev tap11f2c21f-6b parent 8001:2 limit 1000 loss 50%\n Sent 500 bytes 5 pkt (dropped 5, overlimits 0 requeues 0)\n"}
  expect: {status: fail, host: c1, name: tap11f2c21f-6b, says: "50% of the packets"}
- check: underlay.link.queue
  about: most packets were dropped, for whatever reason
  edits:
    - {hosts: [c1], command: underlay.queues, append: "qdisc etf 800a: dev eth1 root refcnt 2 clockid TAI\n Sent 200 bytes 2 pkt (dropped 40, overlimits 0 requeues 0)\n"}
  expect: {status: fail, host: c1, name: eth1, says: "has dropped 40 of 42 packets"}
- check: underlay.link.queue
  about: a full queue's ordinary drops
  edits:
    - {hosts: [c1], command: underlay.queues, append: "qdisc sfq 800a: dev eth1 root refcnt 2 limit 127p\n Sent 900000 bytes 9000 pkt (dropped 40, overlimits 0 requeues 0)\n"}
  expect: {status: pass, host: c1, name: eth1}
- check: underlay.link.queue
  about: only ip shows the qdisc
  edits:
    - {hosts: [c1], command: underlay.ip_link, regex: [['(eth1: .* qdisc )\S+', '\1drr']]}
  expect: {status: unknown, host: c1, name: eth1, says: tc has not listed}
- check: underlay.link.queue
  about: a tap without a queue
  edits:
    - {hosts: [c1], command: underlay.ip_link, regex: [['(tap11f2c21f-6b: .*) qlen \d+', '\1']]}
  expect: {status: fail, host: c1, name: tap11f2c21f-6b, says: "txqueuelen of 0"}
- check: underlay.link.filter
  about: it has just dropped a VM's packets
  edits:
    - {hosts: [c1], command: underlay.filters, stdout: "### tap11f2c21f-6b egress\nfilter protocol ip pref 1 flower chain 0 handle 0x1\n  ip_proto tcp\n  dst_port 80\n\taction order 1: gact action drop\n\t index 1 ref 1 bind 1 installed 90000 sec used 3 sec\n\tSent 900 bytes 12 pkt (dropped 12, overlimits 0 requeues 0)\n"}
  expect: {status: fail, host: c1, name: tap11f2c21f-6b, says: "has dropped 12 packets of the cloud, the last one 3 s ago"}
- check: underlay.link.filter
  about: it last dropped a VM's packet a day ago
  edits:
    - {hosts: [c1], command: underlay.filters, stdout: "### tap11f2c21f-6b egress\nfilter protocol ip pref 1 flower chain 0 handle 0x1\n  ip_proto tcp\n  dst_port 80\n\taction order 1: gact action drop\n\t index 1 ref 1 bind 1 installed 90000 sec used 86400 sec\n\tSent 900 bytes 12 pkt (dropped 12, overlimits 0 requeues 0)\n"}
  expect: {status: pass, host: c1, name: tap11f2c21f-6b}
- check: underlay.link.filter
  about: it has never matched
  edits:
    - {hosts: [c1], command: underlay.filters, stdout: "### tap11f2c21f-6b egress\nfilter protocol ip pref 1 flower chain 0 handle 0x1\n  ip_proto tcp\n  dst_port 80\n\taction order 1: gact action drop\n\t index 1 ref 1 bind 1 installed 90000 sec used 3 sec\n\tSent 900 bytes 0 pkt (dropped 0, overlimits 0 requeues 0)\n"}
  expect: {status: pass, host: c1, name: tap11f2c21f-6b}
- check: underlay.link.filter
  about: an uplink drops scans
  edits:
    - {hosts: [g1], command: underlay.filters, stdout: "### eth2 ingress\nfilter protocol ip pref 1 flower chain 0 handle 0x1\n  ip_proto tcp\n  dst_port 23\n\taction order 1: gact action drop\n\t index 1 ref 1 bind 1 installed 90000 sec used 3 sec\n\tSent 900 bytes 12 pkt (dropped 12, overlimits 0 requeues 0)\n"}
  expect: {status: pass, host: g1, name: eth2}
- check: underlay.link.filter
  about: the host's own packets are not the cloud's
  edits:
    - {hosts: [c1], command: underlay.filters, stdout: "### eth1 egress\nfilter protocol ip pref 1 flower chain 0 handle 0x1\n  ip_proto tcp\n  dst_port 80\n\taction order 1: gact action drop\n\t index 1 ref 1 bind 1 installed 90000 sec used 3 sec\n\tSent 900 bytes 12 pkt (dropped 12, overlimits 0 requeues 0)\n"}
  expect: {status: pass, host: c1, name: eth1}
- check: underlay.link.filter
  about: it rewrites addresses
  edits:
    - {hosts: [c1], command: underlay.filters, stdout: "### tap11f2c21f-6b egress\nfilter protocol ip pref 1 flower chain 0 handle 0x1\n  ip_proto tcp\n  dst_port 80\n\taction order 1: skbmod pipe set dmac 02:00:00:00:00:09\n\t index 1 ref 1 bind 1 installed 90000 sec used 3 sec\n\tSent 900 bytes 12 pkt (dropped 12, overlimits 0 requeues 0)\n"}
  expect: {status: fail, host: c1, name: tap11f2c21f-6b, says: overwrites the destination MAC address}
- check: underlay.link.filter
  about: a VM's bandwidth limit
  edits:
    - {hosts: [c1], command: underlay.filters, stdout: "### tap11f2c21f-6b ingress\nfilter protocol ip pref 1 flower chain 0 handle 0x1\n\taction order 1: police 0x1 rate 1Mbit burst 100Kb mtu 64Kb action drop overhead 0b\n\t index 1 ref 1 bind 1 installed 90000 sec used 3 sec\n\tSent 900 bytes 12 pkt (dropped 12, overlimits 0 requeues 0)\n"}
  expect: {status: pass, host: c1, name: tap11f2c21f-6b}
- check: underlay.link.filter
  about: a host without tc
  edits:
    - {hosts: [c1], command: underlay.filters, stdout: "", stderr: "command not found: tc\n", exit_code: 127, state: failed}
    - {hosts: [c1], command: underlay.kernel_modules, regex: [['\A', "cls_u32 24576 1 - Live 0x0000000000000000\n"]]}
  expect: {status: unknown, host: c1, name: eth1}
- check: underlay.firewall.ports
  about: NAT gives tunnel packets another port
  edits:
    - {hosts: [c1], command: underlay.firewall, stdout: "*nat\n:PREROUTING ACCEPT [9:900]\n:OUTPUT ACCEPT [9:900]\n[9:900] -A PREROUTING -p udp -j REDIRECT --to-ports 53\nCOMMIT\n"}
  expect: {status: fail, host: c1, name: tunnel, says: "sends udp/6677 (tunnels) elsewhere"}
- check: underlay.firewall.ports
  about: NAT gives outgoing tunnel packets another address
  edits:
    - {hosts: [c1], command: underlay.firewall, stdout: "*nat\n:PREROUTING ACCEPT [9:900]\n:OUTPUT ACCEPT [9:900]\n[9:900] -A OUTPUT -o eth1 -j DNAT --to-destination 192.0.2.9\nCOMMIT\n"}
  expect: {status: fail, host: c1, name: tunnel, says: "udp/6677 out"}
- check: underlay.firewall.ports
  about: a redirect that changes nothing
  edits:
    - {hosts: [c1], command: underlay.firewall, stdout: "*nat\n:PREROUTING ACCEPT [9:900]\n:OUTPUT ACCEPT [9:900]\n[9:900] -A PREROUTING -p udp -j REDIRECT\nCOMMIT\n"}
  expect: {status: pass, host: c1, name: tunnel}
- check: underlay.firewall.ports
  about: ZooKeeper is behind NAT
  edits:
    - {hosts: [c1], command: underlay.firewall, stdout: "*nat\n:PREROUTING ACCEPT [9:900]\n:OUTPUT ACCEPT [9:900]\n[9:900] -A OUTPUT -p tcp -j DNAT --to-destination 192.0.2.9\nCOMMIT\n"}
  expect: {status: info, host: c1, name: zookeeper}
- check: underlay.firewall.ports
  about: a netfilter queue without a program, although tunnel packets arrive
  edits:
    - {hosts: [c1], command: underlay.firewall, stdout: "*filter\n:INPUT ACCEPT [9:900]\n[9:900] -A INPUT -p udp -j NFQUEUE --queue-num 0\nCOMMIT\n# netfilter queues in use: 0\n"}
  expect: {status: info, host: c1, name: tunnel, says: "the firewall drops udp/6677"}
- check: underlay.firewall.ports
  about: a netfilter queue with a bypass
  edits:
    - {hosts: [c1], command: underlay.firewall, stdout: "*filter\n:INPUT ACCEPT [9:900]\n[9:900] -A INPUT -p udp -j NFQUEUE --queue-num 0 --queue-bypass\nCOMMIT\n# netfilter queues in use: 0\n"}
  expect: {status: pass, host: c1, name: tunnel}
- check: underlay.firewall.ports
  about: a program decides
  edits:
    - {hosts: [c1], command: underlay.firewall, stdout: "*filter\n:INPUT ACCEPT [9:900]\n[9:900] -A INPUT -p udp -j NFQUEUE --queue-num 0\nCOMMIT\n# netfilter queues in use: 1\n"}
  expect: {status: info, host: c1, name: tunnel, says: NFQUEUE}
- check: underlay.route.peers
  about: a rule for the tunnels' port
  edits:
    - {hosts: [c1], command: underlay.ip_route, regex: [['^(?=32766:)', "100:\tfrom all ipproto udp dport 6677 blackhole\n"]]}
  expect: {status: fail, host: c1, name: 172.16.0.13, says: "blackhole"}
- check: underlay.route.peers
  about: a rule for another port
  edits:
    - {hosts: [c1], command: underlay.ip_route, regex: [['^(?=32766:)', "100:\tfrom all ipproto udp dport 53 blackhole\n"]]}
  expect: {status: pass, host: c1, name: 172.16.0.13}
- check: underlay.route.peers
  about: a rule for a type of service
  edits:
    - {hosts: [c1], command: underlay.ip_route, regex: [['^(?=32766:)', "100:\tfrom all tos 0x10 blackhole\n"]]}
  expect: {status: pass, host: c1, name: 172.16.0.13}
- check: underlay.route.peers
  about: a jump over a rule
  edits:
    - {hosts: [c1], command: underlay.ip_route, regex: [['^(?=32766:)', "90:\tfrom all goto 32766\n100:\tfrom all prohibit\n"]]}
  expect: {status: pass, host: c1, name: 172.16.0.13}
- check: underlay.route.peers
  about: a route for a type of service
  edits:
    - {hosts: [c1], command: underlay.ip_route, regex: [['^(?=### rules)', "blackhole 172.16.0.13 tos 0x10\n"]]}
  expect: {status: pass, host: c1, name: 172.16.0.13}
- check: underlay.route.peers
  about: a peer's address is routed to the host itself
  edits:
    - {hosts: [c1], command: underlay.ip_route, append: "### table local\nlocal 172.16.0.13 dev eth1 scope host\n"}
  expect: {status: fail, host: c1, name: 172.16.0.13, says: "of type local"}
- check: underlay.link.arp
  edits:
    - {hosts: [c1], command: underlay.ip_link, replace: [['eth1: <BROADCAST,MULTICAST,', 'eth1: <BROADCAST,MULTICAST,NOARP,']]}
  expect: {status: info, host: c1, says: ARP is switched off on eth1, fix_says: arp on}
- check: underlay.link.filter
  about: nftables drops ARP
  edits:
    - {hosts: [c1], command: underlay.firewall, regex: [['(?s)### nft\n.*', "### nft\ntable arp t {\nchain c {\ntype filter hook input priority 0;\niifname \"eth1\" drop\n}\n}\n"]]}
  expect: {status: fail, host: c1, name: eth1, says: drops incoming arp}
- check: underlay.link.filter
  about: arptables gives the host's ARP another MAC address
  edits:
    - {hosts: [c1], command: underlay.firewall, regex: [['(?s)### nft\n.*', "### nft\ntable arp filter {\nchain OUTPUT {\ntype filter hook output priority filter; policy accept;\narp htype 1 arp hlen 6 arp plen 4 arp saddr ip 172.16.0.11 counter packets 135 bytes 5670 # --mangle-mac-s 02:90:43:f0:0b:5f\n}\n}\n"]]}
  expect: {status: fail, host: c1, name: eth1, says: mangle-mac-s}
- check: underlay.link.filter
  about: nft 1.0.6 does not show what arptables overwrites
  edits:
    - {hosts: [c1], command: underlay.firewall, regex: [['(?s)### nft\n.*', "### nft\ntable arp filter {\nchain OUTPUT {\ntype filter hook output priority filter; policy accept;\narp htype 1 arp hlen 6 arp plen 4 arp saddr ip 172.16.0.11 counter packets 135 bytes 5670 xt target mangle\n}\n}\n"]]}
  expect: {status: warn, host: c1, name: eth1, says: xt target mangle}
- check: underlay.link.filter
  about: arptables hides a balancer's address
  edits:
    - {hosts: [c1], command: underlay.firewall, regex: [['(?s)### nft\n.*', "### nft\ntable arp filter {\nchain OUTPUT {\ntype filter hook output priority filter; policy accept;\narp htype 1 arp hlen 6 arp plen 4 arp saddr ip 172.16.0.99 counter packets 135 bytes 5670 # --mangle-ip-s 172.16.0.11\n}\n}\n"]]}
  expect: {status: pass, host: c1, name: eth1}
- check: underlay.link.filter
  about: a VM's ARP never reaches the host's own
  edits:
    - {hosts: [c1], command: underlay.firewall, regex: [['(?s)### nft\n.*', "### nft\ntable arp t {\nchain c {\ntype filter hook input priority 0;\ndrop\n}\n}\n"]]}
  expect: {status: pass, host: c1, name: tap11f2c21f-6b}
- check: underlay.firewall.ports
  about: a rule for ARP sees no IP packet
  edits:
    - {hosts: [c1], command: underlay.firewall, regex: [['(?s)### nft\n.*', "### nft\ntable arp t {\nchain c {\ntype filter hook input priority 0;\ndrop\n}\n}\n"]]}
  expect: {status: pass, host: c1, name: tunnel}
- check: underlay.link.arp
  about: a server, which has no next hop to resolve
  edits:
    - {hosts: [z1], command: underlay.ip_link, replace: [['eth0: <BROADCAST,MULTICAST,', 'eth0: <BROADCAST,MULTICAST,NOARP,']]}
  expect: {status: info, host: z1, name: eth0, says: ZooKeeper}
- check: underlay.link.arp
  about: the agent answers for an uplink
  edits:
    - {hosts: [g1], command: underlay.ip_link, replace: [['eth2: <BROADCAST,MULTICAST,', 'eth2: <BROADCAST,MULTICAST,NOARP,']]}
  expect: {status: pass, host: g1, name: eth2}
- check: underlay.link.arp
  about: a server that the host knows by name
  edits:
    - {hosts: [c1], command: agent.config, regex: [['^zookeeper_hosts = .*', 'zookeeper_hosts = zk.example.org:2181']]}
    - {hosts: [c1], command: underlay.names, append: "### zk.example.org\n10.0.0.16 zk.example.org\n"}
    - {hosts: [c1], command: underlay.ip_link, replace: [['eth0: <BROADCAST,MULTICAST,', 'eth0: <BROADCAST,MULTICAST,NOARP,']]}
  expect: {status: info, host: c1, name: eth0, says: ZooKeeper}
- check: underlay.link.arp
  edits:
    - {hosts: [c1], command: underlay.ip_link, failure: timeout}
  expect: {status: unknown, host: c1}
- check: underlay.link.standalone
  about: the way to ZooKeeper is in the datapath, and its binding is gone
  edits:
    - {hosts: [c1], command: underlay.ip_link, regex: [['(eth0: <.*> mtu 1500 qdisc \S+)', '\1 master midonet']]}
  expect: {status: fail, host: c1, name: eth0, says: is a port of the datapath, fix_says: mm-dpctl interface --delete eth0 midonet}
- check: underlay.link.standalone
  about: an uplink has an address that nothing uses
  edits:
    - &address_on_uplink {hosts: [g1], command: underlay.ip_addr, regex: [['^(4: eth2: .*\n.*\n)', '\1    inet 198.51.100.9/24 scope global eth2\n']]}
  expect: {status: pass, host: g1, name: eth2}
- check: underlay.link.standalone
  about: it has the default route too
  edits:
    - *address_on_uplink
    - {hosts: [g1], command: underlay.ip_route, replace: [[default via 10.0.0.1 dev eth0, default via 198.51.100.1 dev eth2]]}
  expect: {status: warn, host: g1, name: eth2, says: is bound to virtual port, fix_says: move the addresses and routes}
- check: underlay.link.standalone
  about: only a route leads tunnels into it, which underlay.route.peers reports
  edits:
    - *address_on_uplink
    - {hosts: [g1], command: underlay.ip_route, replace: [['### rules', "172.16.0.11 dev eth2 scope link\n### rules"]]}
  expect: {status: pass, host: g1, name: eth2}
- check: zookeeper.quorum
  about: the leader outweighs the two others, which are down
  edits:
    - {hosts: [z1, z2, z3], command: zookeeper.config, replace: [["syncLimit=", "group.1=1:2:3\nweight.2=3\nsyncLimit="]]}
    - &followers_are_down {hosts: [z1, z3], command: [zookeeper.srvr, zookeeper.mntr, zookeeper.isro], stdout: "This ZooKeeper instance is not currently serving requests\n"}
  expect: {status: warn, host: fleet, says: has a quorum}
- check: zookeeper.quorum
  about: one of the two that are down outweighs the others
  edits:
    - {hosts: [z1, z2, z3], command: zookeeper.config, replace: [["syncLimit=", "group.1=1:2:3\nweight.1=3\nsyncLimit="]]}
    - *followers_are_down
  expect: {status: fail, host: fleet, says: 1 short of a quorum}
