---
# yamllint disable rule:line-length
# One change to the evidence of a healthy fleet (testbed/simulator/healthy.py), and what a check must say of it.
#   check, expect   the check, and the status of one of its findings on host (or on "at": another host, "" the fleet, "*" any)
#   host, item      where the text changes; round: in which round only
#   replace         [old, new] in the text; regex: the same with a pattern; append: more text; text: a whole new text;
#                   nodes: changes to the objects of topology.nsdb (testbed/simulator/nsdb_edits.py);
#                   with none of these, the command timed out
#   and             further changes made before
#   nova            the status of every VM in Nova; by default Nova was not queried
#   says            words of the message or the reason
#   never           words that the message must not have
#   fix             words of the remedy
#   vague           the message may show a value that is unknown
# The topology is read from NSDB. Only in a case that changes one of the API's listings does it come from the API.

- {check: meta.host.answered, host: c1, host_state: not_reached, expect: fail, says: timed out}
- {check: meta.host.answered, host: c1, host_state: partial, expect: warn, vague: true}
- {check: meta.host.answered, host: c1, host_state: null, expect: unknown}

- {check: meta.evidence.age, host: c1, item: underlay.clock, expect: warn, says: c1 was queried 900 s after, text: "1795318147 +0900 JST\n", output: {started: "2026-11-22T03:29:07Z"}}
- {check: meta.evidence.age, host: c1, item: underlay.clock, expect: warn, says: c1 was queried 1000 s before, text: "1795316247 +0900 JST\n", output: {started: "2026-11-22T02:57:27Z"}}
- {check: meta.evidence.age, host: c1, item: underlay.clock, clock: {skew_s: 7200.0, skew_error_s: 0.002}, expect: pass, note: its clock is wrong, text: "1795324447 +0900 JST\n", output: {started: "2026-11-22T05:14:07Z"}}
- {check: meta.evidence.age, host: c1, item: underlay.clock, expect: pass, note: its clock was set during collection, replace: ["1795317247 +0900", "1795313647 +0900"]}
- {check: meta.evidence.age, host: c1, clock: {}, expect: unknown}

- {check: meta.inventory.agent, host: g1, item: agent.files, expect: unknown, says: g1 has no MidoNet agent, text: "1795317247 2026-11-22 03:14:07 +0000\n",
   and: [{host: g1, item: agent.packages, text: ""}, {host: g1, item: agent.processes, text: ""}]}
- {check: meta.inventory.agent, host: c1, item: agent.files, expect: fail, says: its VMs have MidoNet ports, text: "1795317247 2026-11-22 03:14:07 +0000\n",
   and: [{host: c1, item: agent.packages, text: ""}, {host: c1, item: agent.processes, text: ""}]}
- {check: meta.inventory.agent, host: c1, item: agent.packages, expect: pass, text: "", note: its files are there}
- {check: meta.inventory.agent, host: c1, item: agent.processes, expect: pass, note: it did not tell}
- {check: meta.inventory.agent, host: [g1, g2], item: agent.files, at: g1, expect: info, text: "1795317247 2026-11-22 03:14:07 +0000\n",
   and: [{host: [g1, g2], item: agent.packages, text: ""}, {host: [g1, g2], item: agent.processes, text: ""}]}

- {check: meta.inventory.matches, host: a1, item: topology.nsdb, at: "*", expect: unknown, says: c9, nodes: [{kind: Host, add: {at: [2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1aff], name: c9}}, {kind: HostAlive, add: {at: [2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1aff, 2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1aff]}}]}

- {check: underlay.link.carrier, host: c1, item: underlay.ip_link, name: eth1, expect: fail, says: tunnel,
   regex: ['eth1: <\S+>(.*)state UP', 'eth1: <NO-CARRIER,BROADCAST,MULTICAST,UP>\1state DOWN']}
- {check: underlay.link.carrier, host: c1, item: underlay.ip_link, name: eth1, expect: skipped, note: admin down,
   regex: ['eth1: <\S+>(.*)state UP', 'eth1: <BROADCAST,MULTICAST>\1state DOWN']}
- {check: underlay.link.carrier, host: c1, item: underlay.ip_link, name: eth1, expect: fail, says: a bridge without any port, fix: merely overlaps,
   regex: ['eth1: <\S+>(.*)state UP(.*\n.*\n)', 'eth1: <NO-CARRIER,BROADCAST,MULTICAST,UP>\1state DOWN\2    bridge forward_delay 1500\n']}
- {check: underlay.link.carrier, host: c1, item: underlay.ip_link, expect: unknown, says: timed out}

- {check: underlay.link.admin_up, host: c1, item: underlay.ip_link, name: eth0, expect: fail,
   regex: ['eth0: <\S+>(.*)state UP', 'eth0: <BROADCAST,MULTICAST>\1state DOWN']}
- {check: underlay.link.admin_up, host: c1, item: underlay.ip_link, expect: unknown}

- {check: underlay.link.oper_up, host: g1, item: underlay.ip_link, name: eth2, expect: fail, says: uplink,
   regex: ['eth2: <\S+>(.*)state UP', 'eth2: <NO-CARRIER,BROADCAST,MULTICAST,UP>\1state DOWN']}
- {check: underlay.link.oper_up, host: g1, item: underlay.ip_link, expect: unknown}

- {check: underlay.link.errors, host: c1, item: underlay.ip_link, round: 2, expect: fail,
   regex: [" 18000 +0 ", " 18000 900 "]}
- {check: underlay.link.errors, host: c1, item: underlay.ip_link, round: 2, expect: warn,
   regex: [" 18000 +0 ", " 18000 3 "]}
- {check: underlay.link.errors, host: c1, item: underlay.ip_link, round: 2, expect: warn, note: a thin sample, regex: [" 18000 +0 ", " 18000 9 "],
   and: [{host: c1, item: underlay.ip_link, round: 1, regex: [" 9000 ", " 17990 "]}]}
- {check: underlay.link.errors, host: c1, item: underlay.ip_link, round: 1, expect: pass, note: history only, regex: [" 9000 +0 ", " 9000 900 "],
   and: [{host: c1, item: underlay.ip_link, round: 2, regex: [" 18000 +0 ", " 18000 900 "]}]}
- {check: underlay.link.errors, host: c1, item: underlay.ip_link, round: 2, text: "", expect: skipped, says: second sample}
- {check: underlay.link.errors, host: c1, item: underlay.ip_link, expect: unknown}

- {check: underlay.mtu.headroom, host: c1, item: underlay.ip_link, expect: fail, says: "1400", replace: ["LOWER_UP> mtu 1500", "LOWER_UP> mtu 1400"]}
- {check: underlay.mtu.headroom, host: a1, item: topology.rest, at: c1, expect: unknown, says: API}

- {check: underlay.mtu.consistent, host: c1, item: underlay.ip_link, expect: fail, says: "1500", replace: ["LOWER_UP> mtu 1500", "LOWER_UP> mtu 1400"]}
- {check: underlay.mtu.consistent, host: c1, item: underlay.ip_link, expect: warn, says: "9000", fix: needs the larger MTU, replace: ["LOWER_UP> mtu 1500", "LOWER_UP> mtu 9000"]}
- {check: underlay.mtu.consistent, host: c1, item: underlay.ip_link, expect: unknown}

- {check: underlay.mtu.uplink, host: g1, item: underlay.ip_link, name: eth2, expect: fail, says: "1300", replace: ["eth2: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500", "eth2: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1300"]}
- {check: underlay.mtu.uplink, host: g1, item: underlay.ip_link, name: eth2, expect: fail, says: "most of the 2", replace: ["eth2: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500", "eth2: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1492"]}
- {check: underlay.mtu.uplink, host: g1, item: underlay.ip_link, name: eth2, expect: pass, note: another takes more, replace: ["eth2: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500", "eth2: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 9000"]}
- {check: underlay.mtu.uplink, host: g1, item: underlay.ip_link, name: eth2, expect: fail, note: the API does not tell the bindings, replace: ["eth2: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500", "eth2: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1300"],
   and: [{host: a1, item: topology.rest}]}
- {check: underlay.mtu.uplink, host: g1, item: underlay.ip_link, expect: unknown}
- {check: underlay.mtu.uplink, host: g1, item: overlay.datapath, expect: unknown, note: nobody tells the uplink, says: only part of the topology, and: [{host: a1, item: topology.rest}]}

- {check: underlay.link.lro_off, host: g1, item: underlay.link_settings, name: eth2, expect: warn, says: eth2, regex: ["(?s)(Features for eth2:.*?large-receive-offload): off", '\1: on']}
- {check: underlay.link.lro_off, host: g1, item: underlay.link_settings, name: eth2, expect: pass, note: of another link, regex: ["(?s)(Features for eth1:.*?large-receive-offload): off", '\1: on']}
- {check: underlay.link.lro_off, host: g1, item: underlay.link_settings, expect: unknown}

- {check: underlay.mtu.path, host: c1, item: underlay.ping_full_size, expect: fail,
   replace: ["2 packets transmitted, 2 received, 0% packet loss", "2 packets transmitted, 0 received, 100% packet loss"]}
- {check: underlay.mtu.path, host: c1, item: underlay.ping_full_size, expect: warn, note: large packets get lost and one gets through,
   text: "### 172.16.0.12\nPING 172.16.0.12 (172.16.0.12) from 172.16.0.11 : 1472(1500) bytes of data.\n\n--- 172.16.0.12 ping statistics ---\n2 packets transmitted, 0 received, 100% packet loss, time 201ms\nrc=1\n### 172.16.0.12 tracepath\n 1?: [LOCALHOST]                      pmtu 1500\n 1:  172.16.0.12                                           0.026ms reached\n     Resume: pmtu 1500 hops 1 back 1 \nrc=0\n"}
- {check: underlay.mtu.path, host: c1, item: underlay.ping_full_size, expect: fail, note: what gets through is smaller,
   text: "### 172.16.0.12\nPING 172.16.0.12 (172.16.0.12) from 172.16.0.11 : 1472(1500) bytes of data.\n\n--- 172.16.0.12 ping statistics ---\n2 packets transmitted, 0 received, 100% packet loss, time 201ms\nrc=1\n### 172.16.0.12 tracepath\n 1?: [LOCALHOST]                      pmtu 1400\n 1:  172.16.0.12                                           0.026ms reached\n     Resume: pmtu 1400 hops 1 back 1 \nrc=0\n"}
- {check: underlay.mtu.path, host: c1, item: underlay.ping_full_size, expect: unknown}
- {check: underlay.mtu.path, host: c1, item: underlay.ping, expect: skipped, note: nothing passes,
   replace: ["20 packets transmitted, 20 received, 0% packet loss", "20 packets transmitted, 0 received, 100% packet loss"]}

- {check: underlay.addr.tunnel_ip, host: c1, item: underlay.ip_addr, expect: fail, replace: ["inet 172.16.0.11/24", "inet 172.16.0.99/24"]}
- {check: underlay.addr.tunnel_ip, host: c1, item: underlay.ip_addr, expect: unknown}

- {check: underlay.addr.unique, host: c1, item: underlay.ip_addr, expect: fail, says: c2, replace: ["inet 172.16.0.11/24", "inet 172.16.0.12/24"]}
- {check: underlay.addr.unique, host: c1, item: underlay.ip_link, name: "52:54:00:00:03:0c", expect: fail, note: hardware address, says: c2, replace: ["52:54:00:00:03:0b", "52:54:00:00:03:0c"]}
- {check: underlay.addr.unique, host: c1, item: underlay.ip_neigh, at: c2, name: 172.16.0.12, expect: fail, note: a device outside the fleet,
   says: "4d:5e also answers for it; that card was made by Intel", replace: ["52:54:00:00:03:0c STALE", "00:1b:21:3c:4d:5e REACHABLE"]}
- {check: underlay.addr.unique, host: c1, item: underlay.ip_neigh, at: c2, name: 172.16.0.12, expect: fail, note: no registered maker,
   says: "02:00:00:00:00:01 also answers", replace: ["52:54:00:00:03:0c STALE", "02:00:00:00:00:01 REACHABLE"]}
- {check: underlay.addr.unique, host: c1, item: underlay.ip_neigh, at: c2, name: 172.16.0.12, expect: pass, note: a card that was replaced,
   replace: ["52:54:00:00:03:0c STALE", "00:1b:21:3c:4d:5e STALE"]}
- {check: underlay.addr.unique, host: c1, item: underlay.ip_neigh, at: c2, name: 172.16.0.12, expect: pass, note: proxy ARP,
   replace: ["52:54:00:00:03:0c STALE", "00:1b:21:3c:4d:5e REACHABLE\n172.16.0.1 dev eth1 lladdr 00:1b:21:3c:4d:5e STALE"]}
- {check: underlay.addr.unique, host: c1, item: underlay.ip_addr, expect: unknown}

- {check: underlay.route.default, host: c1, item: underlay.ip_route, expect: warn, fix: "`ip route add default via 10.0.0.1`",
   replace: ["default via 10.0.0.1 dev eth0 \n", ""]}
- {check: underlay.route.default, host: c1, item: underlay.ip_route, expect: fail,
   replace: ["default via 10.0.0.1 dev eth0 \n", "default via 10.0.0.1 dev eth0 \ndefault via 172.16.0.1 dev eth1\n"]}
- {check: underlay.route.default, host: c1, item: underlay.ip_route, expect: unknown}

- {check: underlay.route.peers, host: c1, item: underlay.ip_route, expect: warn, says: eth0, replace: ["172.16.0.0/24 dev eth1", "172.17.0.0/24 dev eth1"]}
- {check: underlay.route.peers, host: c1, item: underlay.ip_route, expect: info, says: answers pings,
   replace: ["172.16.0.0/24 dev eth1 proto kernel scope link src 172.16.0.11", "blackhole 172.16.0.0/24"]}
- {check: underlay.route.peers, host: c1, item: underlay.ip_route, expect: fail, says: blackhole, and: [{host: c1, item: underlay.ping}],
   replace: ["172.16.0.0/24 dev eth1 proto kernel scope link src 172.16.0.11", "blackhole 172.16.0.0/24"]}
- {check: underlay.route.peers, host: c1, item: underlay.ip_route, expect: fail, note: other addresses may need the route, fix: Correct the route,
   and: [{host: c1, item: underlay.ping}], replace: ["172.16.0.0/24 dev eth1 proto kernel scope link src 172.16.0.11", "blackhole 172.16.0.0/24"]}
- {check: underlay.route.peers, host: c1, item: underlay.ip_route, name: 172.16.0.12, expect: fail, note: a route to one address, and: [{host: c1, item: underlay.ping}],
   replace: ["172.16.0.0/24 dev eth1", "blackhole 172.16.0.12\n172.16.0.0/24 dev eth1"], fix: "`ip route del blackhole 172.16.0.12/32`"}
- {check: underlay.route.peers, host: c1, item: underlay.ip_route, expect: unknown}

- {check: underlay.neigh.peers, host: c1, item: underlay.ip_neigh, name: 172.16.0.12, expect: fail,
   replace: ["172.16.0.12 dev eth1 lladdr 52:54:00:00:03:0c STALE", "172.16.0.12 dev eth1  FAILED"]}
- {check: underlay.neigh.peers, host: c1, item: underlay.ip_neigh, expect: unknown}

- {check: underlay.ping.peer, host: c1, item: underlay.ping, expect: fail, and: [{host: c1, item: overlay.datapath, round: 2}],
   replace: ["20 packets transmitted, 20 received, 0% packet loss", "20 packets transmitted, 0 received, 100% packet loss"]}
- {check: underlay.ping.peer, host: c1, item: underlay.ping, expect: info, says: tunnel packets do arrive,
   replace: ["20 packets transmitted, 20 received, 0% packet loss", "20 packets transmitted, 0 received, 100% packet loss"]}
- {check: underlay.ping.peer, host: c1, item: underlay.ping, name: 172.16.0.12, expect: skipped, note: the peer drops pings, replace: ["20 packets transmitted, 20 received, 0% packet loss", "20 packets transmitted, 0 received, 100% packet loss"],
   and: [{host: c2, item: underlay.firewall, replace: ["-A INPUT -p icmp -j ACCEPT", "-A INPUT -p icmp -j DROP"]}]}
- {check: underlay.ping.peer, host: c1, item: underlay.ping, expect: warn, replace: ["20 packets transmitted, 20 received, 0% packet loss", "20 packets transmitted, 7 received, 65% packet loss"]}
- {check: underlay.ping.peer, host: c1, item: underlay.ping, expect: pass, note: one is lost, replace: ["20 packets transmitted, 20 received, 0% packet loss", "20 packets transmitted, 19 received, 5% packet loss"]}
- {check: underlay.ping.peer, host: c1, item: underlay.ping, expect: unknown}

- {check: underlay.ping.quality, host: c1, item: underlay.ping, expect: fail, says: 4 of 40, replace: ["20 packets transmitted, 20 received, 0% packet loss", "20 packets transmitted, 16 received, 20% packet loss"]}
- {check: underlay.ping.quality, host: c1, item: underlay.ping, expect: warn, note: a thin sample, says: 3 of 40, replace: ["20 packets transmitted, 20 received, 0% packet loss", "20 packets transmitted, 17 received, 15% packet loss"]}
- {check: underlay.ping.quality, host: c1, item: underlay.ping, expect: pass, note: a single packet, replace: ["20 packets transmitted, 20 received, 0% packet loss", "20 packets transmitted, 19 received, 5% packet loss"]}
- {check: underlay.ping.quality, host: c1, item: underlay.ping, expect: warn, note: one lost each way, says: 2 of 40, replace: ["20 packets transmitted, 20 received, 0% packet loss", "20 packets transmitted, 19 received, 5% packet loss"],
   and: [{host: c2, item: underlay.ping, replace: ["20 packets transmitted, 20 received, 0% packet loss", "20 packets transmitted, 19 received, 5% packet loss"]}]}
- {check: underlay.ping.quality, host: c1, item: underlay.ping, expect: warn, says: usual, regex: ['= [\d.]+/[\d.]+/[\d.]+', "= 3.201/4.305/6.412"]}
- {check: underlay.ping.quality, host: c1, item: underlay.ping, expect: skipped, note: nothing passes, replace: ["20 packets transmitted, 20 received, 0% packet loss", "20 packets transmitted, 0 received, 100% packet loss"]}
- {check: underlay.ping.quality, host: c1, item: underlay.ping, expect: unknown}

- {check: underlay.ping.server, host: c1, item: underlay.ping_servers, name: 10.0.0.16, expect: fail, says: 6 of 20, replace: ["20 received, 0%", "14 received, 30%"]}
- {check: underlay.ping.server, host: c1, item: underlay.ping_servers, expect: warn, note: a thin sample, says: 2 of 20, replace: ["20 received, 0%", "18 received, 10%"]}
- {check: underlay.ping.server, host: c1, item: underlay.ping_servers, expect: pass, note: a single packet, replace: ["20 received, 0%", "19 received, 5%"]}
- {check: underlay.ping.server, host: c1, item: underlay.ping_servers, expect: warn, says: take 60.305 ms, regex: ['= [\d.]+/[\d.]+/[\d.]+', "= 59.201/60.305/61.412"]}
- {check: underlay.ping.server, host: c1, item: underlay.ping_servers, expect: skipped, note: nothing passes, replace: ["20 received, 0%", "0 received, 100%"]}
- {check: underlay.ping.server, host: c1, item: underlay.ping_servers, name: 10.0.0.16, expect: skipped, note: the server limits pings, replace: ["20 received, 0%", "7 received, 65%"],
   and: [{host: z1, item: underlay.firewall, replace: ["DROP [0:0]", "DROP [10:600]"]}, {host: z1, item: underlay.firewall, replace: ["-A INPUT -p icmp -j", "-A INPUT -p icmp -m icmp --icmp-type 8 -m limit --limit 1/sec -j"]}]}
- {check: underlay.ping.server, host: c1, item: underlay.ping_servers, name: 10.0.0.16, expect: fail, note: the server bans a list of addresses, replace: ["20 received, 0%", "14 received, 30%"],
   and: [{host: z1, item: underlay.firewall, replace: ["[10:900] -A INPUT -p icmp", "[7:420] -A INPUT -m set --match-set banned src -j DROP\n[10:900] -A INPUT -p icmp"]}]}
- {check: underlay.ping.server, host: c1, item: underlay.ping_servers, expect: unknown}

- {check: underlay.mtu.server, host: c1, item: underlay.ping_servers, expect: fail, says: none of 1500 bytes,
   text: "### 10.0.0.16\nPING 10.0.0.16 (10.0.0.16) 1472(1500) bytes of data.\n\n--- 10.0.0.16 ping statistics ---\n20 packets transmitted, 0 received, 100% packet loss, time 3999ms\n\nrc=1\n### 10.0.0.16 small\nPING 10.0.0.16 (10.0.0.16) 56(84) bytes of data.\n\n--- 10.0.0.16 ping statistics ---\n20 packets transmitted, 20 received, 0% packet loss, time 3805ms\nrtt min/avg/max/mdev = 0.201/0.305/0.412/0.080 ms\nrc=0\n"}
- {check: underlay.mtu.server, host: c1, item: underlay.ping_servers, expect: unknown}

- {check: underlay.firewall.ports, host: z1, item: underlay.firewall, name: zookeeper, expect: info, says: got through, replace: ["--dports 2181,2888", "--dports 2888"]}
- {check: underlay.firewall.ports, host: z1, item: underlay.firewall, name: zookeeper, expect: fail, says: c1 timed out, fix: "10.0.0.16,10.0.0.21 -p tcp --dport 2181 -j ACCEPT`", replace: ["--dports 2181,2888", "--dports 2888"],
   and: [{host: c1, item: nsdb.zookeeper_connect, replace: [10.0.0.16 2181 open, 10.0.0.16 2181 timeout]}]}
- {check: underlay.firewall.ports, host: z1, item: underlay.firewall, name: zookeeper, expect: fail, says: got a refusal, note: a server with sessions listens,
   replace: ["--dports 2181,2888,3888,9042,8181 -j ACCEPT", "--dports 2181 -j REJECT"],
   and: [{host: [c1, c2, c3, g1, g2, a1], item: nsdb.zookeeper_connect, replace: [10.0.0.16 2181 open, 10.0.0.16 2181 refused]}]}
- {check: underlay.firewall.ports, host: z1, item: underlay.firewall, name: zookeeper_peers, expect: warn, says: could not connect again, replace: ["--dports 2181,2888", "--dports 2181"]}
- {check: underlay.firewall.ports, host: c1, item: underlay.firewall, expect: info, says: got through, replace: ["--dport 6677 -j ACCEPT", "--dport 6677 -j DROP"]}
- {check: underlay.firewall.ports, host: c1, item: underlay.firewall, expect: fail, says: "udp/6677", fix: "172.16.0.14,172.16.0.15 -p udp", replace: ["--dport 6677 -j ACCEPT", "--dport 6677 -j DROP"],
   and: [{host: c1, item: overlay.datapath, round: 2}]}
- {check: underlay.firewall.ports, host: c1, item: underlay.firewall, expect: info, note: a limit may drop it,
   and: [{host: c1, item: overlay.datapath, round: 2}],
   replace: ["[10:900] -A INPUT -s 172.16", "[10:900] -A INPUT -p udp -m limit --limit 5/sec -j DROP\n[10:900] -A INPUT -s 172.16"]}
- {check: underlay.firewall.ports, host: c1, item: underlay.firewall, expect: fail, note: outgoing, says: "udp/6677 out", fix: "`iptables -I OUTPUT -p udp --dport 6677 -j ACCEPT`",
   replace: ["[10:900] -A INPUT -s 172.16", "[9:900] -A OUTPUT -p udp --dport 6677 -j DROP\n[10:900] -A INPUT -s 172.16"]}
- {check: underlay.firewall.ports, host: c1, item: underlay.firewall, expect: pass, note: by another interface, name: tunnel,
   replace: ["[10:900] -A INPUT -s 172.16", "[0:0] -A OUTPUT -o eth7 -p udp --dport 6677 -j DROP\n[10:900] -A INPUT -s 172.16"]}
- {check: underlay.firewall.ports, host: c1, item: underlay.firewall, expect: fail, note: the agent's own questions, name: zookeeper, says: "tcp/2181 out",
   and: [{host: c1, item: nsdb.zookeeper_connect, replace: [open, timeout]}],
   replace: ["COMMIT", "-A OUTPUT -p tcp -m tcp --dport 2181 -j DROP\nCOMMIT"]}
- {check: underlay.firewall.ports, host: c1, item: underlay.firewall, expect: pass, note: to a server that it does not use, name: zookeeper,
   replace: ["COMMIT", "-A OUTPUT -d 192.0.2.1/32 -p tcp -m tcp --dport 2181 -j DROP\nCOMMIT"]}
- {check: underlay.firewall.ports, host: c1, item: underlay.firewall, expect: unknown}

- {check: underlay.kernel.ovs_loaded, host: c1, item: underlay.kernel_modules, expect: fail,
   regex: ['^openvswitch .*\n', ""]}
- {check: underlay.kernel.ovs_loaded, host: c1, item: underlay.kernel_modules, expect: unknown}

- {check: underlay.kernel.ovs_matches, host: c1, item: underlay.kernel_modules, expect: fail, replace: ["4.15.0-142-generic", "4.4.0-186-generic"]}
- {check: underlay.kernel.ovs_matches, host: c1, item: underlay.kernel_modules, expect: unknown}

- {check: underlay.time.synced, host: c1, item: underlay.time_daemon, expect: warn, replace: ["Leap status     : Normal", "Leap status     : Not synchronised"]}
- {check: underlay.time.synced, host: c1, item: underlay.time_daemon, expect: warn, note: just booted, replace: ["Leap status     : Normal", "Leap status     : Not synchronised"],
   and: [{host: c1, item: underlay.system, replace: ["864000.00 6048000.35", "300.12 900.00"]}]}
- {check: underlay.time.synced, host: c1, item: underlay.time_daemon, expect: warn, note: one of two sources lies,
   says: "its sources (172.16.1.5, 172.16.2.5) are 90 s apart", text: "### chronyc\nReference ID    : 00000000 ()\nStratum         : 0\nRef time (UTC)  : Thu Jan 01 00:00:00 1970\nSystem time     : 0.000000000 seconds fast of NTP time\nLast offset     : +0.000000000 seconds\nRMS offset      : 0.000000000 seconds\nFrequency       : 0.000 ppm slow\nResidual freq   : +0.000 ppm\nSkew            : 0.000 ppm\nRoot delay      : 1.000000000 seconds\nRoot dispersion : 1.000000000 seconds\nUpdate interval : 0.0 seconds\nLeap status     : Not synchronised\n### chronyc_sources\nMS Name/IP address         Stratum Poll Reach LastRx Last sample               \n===============================================================================\n^x 172.16.1.5                    3   0   377     0  -3019ns[-3019ns] +/-   49us\n^x 172.16.2.5                    3   0   377     0   +90.0s[ +90.0s] +/-   51us\n### ntpq\n### timedatectl\n"}
- {check: underlay.time.synced, host: c1, item: underlay.time_daemon, expect: unknown}

- {check: underlay.time.offset, host: c1, item: underlay.time_daemon, expect: fail, replace: ["System time     : 0.000123456", "System time     : 0.612345678"]}
- {check: underlay.time.offset, host: c1, item: underlay.time_daemon, expect: warn, replace: ["System time     : 0.000123456", "System time     : 0.112345678"]}
- {check: underlay.time.offset, host: c1, item: underlay.time_daemon, expect: unknown}

- {check: underlay.time.fleet, host: c1, clock: {skew_s: 3.5, skew_error_s: 0.002}, expect: fail, says: ahead}
- {check: underlay.time.fleet, host: c1, clock: {skew_s: 0.5, skew_error_s: 0.002}, expect: warn}
- {check: underlay.time.fleet, host: c1, clock: {skew_s: 0.5, skew_error_s: 0.4}, expect: pass, note: within the round trip}
- {check: underlay.time.fleet, host: c1, clock: {}, expect: unknown}
- {check: underlay.time.fleet, host: c1, item: underlay.clock, expect: fail, note: set during collection, says: "300.00 s behind",
   replace: ["1795317247 +0900", "1795316947 +0900"]}

- {check: underlay.time.timezone, host: c1, item: underlay.clock, expect: warn, replace: ["+0900 JST", "+0000 UTC"]}
- {check: underlay.time.timezone, host: c1, item: underlay.clock, expect: unknown}

- {check: underlay.resource.disk, host: c1, item: underlay.filesystems, name: /var/log, expect: fail, regex: ['\d\d% /var/log', "97% /var/log"],
   and: [{host: c1, item: underlay.filesystems, regex: ['20511312 +\d+ +\d+', "10190100  9884397    305703"]}]}
- {check: underlay.resource.disk, host: c1, item: underlay.filesystems, name: /, expect: fail, note: inodes,
   regex: ["2571988 .*", "2621440 2600000   21440  100% /"]}
- {check: underlay.resource.disk, host: c1, item: underlay.filesystems, name: /, expect: fail, note: the percentage contradicts its numbers,
   says: "100% full", regex: ['\d\d% /$', "100% /"]}
- {check: underlay.resource.disk, host: z1, item: underlay.filesystems, name: /, expect: fail, note: shared with a database, fix: never delete,
   regex: ['\d+% /$', "99% /"], and: [{host: z1, item: underlay.filesystems, regex: ['% /var\S*$', "% /srv"]}]}
- {check: underlay.resource.disk, host: c1, item: underlay.filesystems, expect: unknown}

- {check: overlay.zone.exists, host: a1, item: topology.nsdb, at: "", expect: fail, nodes: [{kind: TunnelZone, set: {type: VTEP}}]}
- {check: overlay.zone.exists, host: a1, item: topology.rest, at: "", expect: unknown, says: API}

- {check: overlay.zone.member, host: a1, item: topology.nsdb, at: c1, expect: fail, fix: "0e5e0c0b1a11 address 172.16.0.11`", replace: ['{"host_id":"2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a11","ip":"172.16.0.11"},', '']}
- {check: overlay.zone.member, host: a1, item: topology.nsdb, at: c1, expect: fail, note: two addresses fit, fix: address ADDRESS,
   replace: ['0e5e0c0b1a11","ip":"172.16.0.11"', '0e5e0c0b1a99","ip":"10.0.0.99"']}
- {check: overlay.zone.member, host: a1, item: topology.rest, at: c1, expect: unknown, says: API}

- {check: overlay.zone.address, host: a1, item: topology.nsdb, at: c1, expect: fail, says: c2, replace: ['"ip":"172.16.0.11"', '"ip":"172.16.0.12"']}
- {check: overlay.zone.address, host: a1, item: topology.nsdb, at: c1, expect: warn, says: of its own, replace: ['"ip":"172.16.0.11"', '"ip":"10.0.0.11"']}
- {check: overlay.zone.address, host: a1, item: topology.rest, at: c1, expect: unknown}

- {check: overlay.host.alive, host: a1, item: topology.nsdb, at: c1, expect: fail, nodes: [{kind: HostAlive, id: 2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a11, remove: true}]}
- {check: overlay.host.alive, host: c1, item: agent.host_id, expect: fail, note: not registered, says: "is not registered", replace: ["0e5e0c0b1a11", "0e5e0c0b1aff"]}
- {check: overlay.host.alive, host: a1, item: topology.rest, at: c1, expect: unknown, says: timed out}

- {check: overlay.datapath.exists, host: c1, item: overlay.datapath, expect: fail, says: although its agent is running,
   text: "Could not find datapath: midonet\n", output: {state: failed, exit_code: 1}}
- {check: overlay.datapath.exists, host: c1, item: overlay.datapath, expect: unknown}

- {check: overlay.datapath.base_ports, host: c1, item: overlay.datapath, expect: fail, replace: ["'tnvxlan-overlay'", "'tnvxlan-other'"]}
- {check: overlay.datapath.base_ports, host: c1, item: overlay.datapath, expect: unknown}

- {check: overlay.datapath.upcalls, host: c1, item: overlay.upcalls, expect: fail, says: per-CPU upcalls, replace: [features 1, features 9]}
- {check: overlay.datapath.upcalls, host: c1, item: overlay.upcalls, expect: pass, note: Open vSwitch's own datapath, append: "datapath ovs-system features 9 masks_cache yes\n"}
- {check: overlay.datapath.upcalls, host: c1, item: overlay.upcalls, expect: pass, note: an old kernel ignores the bit, text: "datapath midonet features 9 masks_cache no\n"}
- {check: overlay.datapath.upcalls, host: c1, item: overlay.upcalls, expect: skipped, says: module is not loaded, text: "no module\n"}
- {check: overlay.datapath.upcalls, host: c1, item: overlay.upcalls, expect: skipped, says: no datapath named midonet, text: "no datapath\n"}
- {check: overlay.datapath.upcalls, host: c1, item: overlay.upcalls, expect: unknown, note: a garbled line, text: "datapath other features 1 masks_cache yes\ndatapath mido\n"}
- {check: overlay.datapath.upcalls, host: c1, item: overlay.upcalls, expect: unknown}
- {check: overlay.datapath.lost, host: c1, item: overlay.datapath, round: 2, expect: fail, replace: ["Lost   0", "Lost   100"]}
- {check: overlay.datapath.lost, host: c1, item: overlay.datapath, round: 2, expect: warn, replace: ["Lost   0", "Lost   3"]}
- {check: overlay.datapath.lost, host: c1, item: overlay.datapath, expect: pass, note: history only, replace: ["Lost   0", "Lost   100000"]}
- {check: overlay.datapath.lost, host: c1, item: overlay.datapath, expect: unknown}

- {check: agent.packets.processed, host: c1, item: overlay.datapath, round: 2, expect: pass, replace: ["Flows  50\n  Hits   100000", "Flows  60\n  Hits   52500"]}
- {check: agent.packets.processed, host: c1, item: overlay.datapath, round: 2, expect: fail, says: handles no packets, replace: ["Hits   100000", "Hits   54000"],
   and: [{host: c1, item: overlay.datapath, replace: ["172.16.0.12 to 1 ", "172.16.0.12 to 40 "]}]}
- {check: agent.packets.processed, host: c1, item: overlay.datapath, round: 2, expect: info, note: too few flows were due to expire, replace: ["Hits   100000", "Hits   54000"]}
- {check: agent.packets.processed, host: c1, item: overlay.datapath, expect: unknown}

- {check: agent.flows.topology, host: c1, item: overlay.flow_sample, round: 1, expect: pass,
   text: "1 of 50 flows\nin 6 new tcp tos 0 ttl 64 fa:16:3e:11:f2:c2 10.9.0.12 40000 > fa:16:3e:12:f2:c2 10.9.0.13 22 tunnel 172.16.0.12 fa:16:3e:11:f2:c2 10.9.0.12 40000 > fa:16:3e:12:f2:c2 10.9.0.13 22\n"}
- {check: agent.flows.topology, host: c1, item: overlay.flow_sample, round: 1, expect: fail, says: it drops tcp,
   text: "1 of 50 flows\nin 6 new tcp tos 0 ttl 64 fa:16:3e:11:f2:c2 10.9.0.12 40000 > fa:16:3e:12:f2:c2 10.9.0.13 22 drop\n"}
- {check: agent.flows.topology, host: c1, item: overlay.flow_sample, round: 1, expect: unknown, text: ""}
- &unanswered {check: agent.connections.replies, host: c1, item: overlay.flow_sample, round: 1, expect: info, says: none of 2,
               text: "1 of 50 flows\nin 6 new tcp tos 0 ttl 64 fa:16:3e:11:f2:c2 10.9.0.12 40000 > fa:16:3e:12:f2:c2 10.9.0.13 22 tunnel 172.16.0.12 fa:16:3e:11:f2:c2 10.9.0.12 40000 > fa:16:3e:12:f2:c2 10.9.0.13 22 completed 0 failed 2\n"}
- {check: agent.connections.replies, host: [c1, c2, c3, g1, g2], item: overlay.flow_sample, round: 1, expect: unknown, text: ""}
- {<<: *unanswered, check: overlay.flow_state.delivery, expect: pass, says: "", note: the server is down}
- {check: overlay.flow_state.delivery, host: c2, at: c1, item: overlay.flow_sample, round: 1, expect: fail, says: from c1 to c2,
   and: [*unanswered, {host: a1, item: topology.nsdb, nodes: [{kind: Rule, id: 12f2c21f-0002-1, set: {type: LITERAL_RULE, action: DROP, condition: {dl_type: 2048}}}]}],
   text: "1 of 50 flows\nin 6 any tcp tos 0 ttl 64 fa:16:3e:12:f2:c2 10.9.0.13 22 > fa:16:3e:11:f2:c2 10.9.0.12 40000 drop completed 0 failed 2\n"}
- {check: overlay.flow_state.delivery, host: [c1, c2, c3, g1, g2], item: overlay.flow_sample, round: 1, expect: unknown, text: ""}
- {check: bgp.uplink.delivery, host: [c1, c2, c3, g1, g2], item: overlay.flow_sample, round: 1, expect: unknown, text: ""}
- {check: bgp.uplink.delivery, host: g1, item: overlay.flow_sample, round: 1, expect: info, text: "0 of 50 flows\n"}
- {check: agent.flows.replayed, host: [c1, c2, c3, g1, g2], item: overlay.flow_sample, round: 1, expect: unknown, text: ""}
- {check: agent.flows.replayed, host: c1, at: "", item: overlay.flow_sample, round: 1, expect: info, text: "0 of 50 flows\n", says: 0 of 50}

- {check: overlay.datapath.bound_ports, host: g1, item: overlay.datapath, expect: fail, replace: ["'eth2'", "'eth3'"]}
- {check: overlay.datapath.bound_ports, host: g1, item: overlay.datapath, expect: unknown}

- {check: overlay.tunnel.errors, host: c1, item: overlay.datapath, round: 2, expect: fail,
   replace: ["'tnvxlan-overlay' VXLan Stats{rxPackets=2000, txPackets=4000, rxBytes=200000, txBytes=400000, rxErrors=0", "'tnvxlan-overlay' VXLan Stats{rxPackets=2000, txPackets=4000, rxBytes=200000, txBytes=400000, rxErrors=80"]}
- {check: overlay.tunnel.errors, host: c1, item: overlay.datapath, expect: pass, note: history only, replace: ["rxErrors=0", "rxErrors=8"]}
- {check: overlay.tunnel.errors, host: c1, item: overlay.datapath, expect: unknown}

- {check: overlay.tunnel.dropped, host: c1, item: overlay.datapath, round: 2, expect: fail, replace: ["rxDropped=0", "rxDropped=300"]}
- {check: overlay.tunnel.dropped, host: c1, item: overlay.datapath, round: 2, expect: warn, replace: ["rxDropped=0", "rxDropped=1"]}
- {check: overlay.tunnel.dropped, host: c1, item: overlay.datapath, round: 2, expect: pass, note: the host's own IPv6, replace: ["txDropped=0", "txDropped=2"]}
- {check: overlay.tunnel.dropped, host: c1, item: overlay.datapath, round: 2, expect: fail, note: outgoing, replace: ["txDropped=0", "txDropped=300"]}
- {check: overlay.tunnel.dropped, host: c1, item: overlay.datapath, expect: unknown}

- {check: agent.process.midolman, host: c1, item: agent.processes, expect: fail, says: 2 agents are running, regex: ['^ *\d+( (?!.*wdog).*Midolman.*\n)', '\g<0>9999\1']}
- {check: agent.process.midolman, host: c1, item: agent.processes, expect: fail, replace: ["org.midonet.midolman.Midolman", "org.example.Other"]}
- {check: agent.process.midolman, host: c1, item: agent.processes, expect: skipped, says: keeps restarting,
   replace: ["org.midonet.midolman.Midolman", "org.example.Other"],
   and: [{host: c1, item: agent.watchdog_log, append: "[wdog] Sun Nov 22 12:04:25 2026 Child died with status 114\n[wdog] Sun Nov 22 12:05:25 2026 Child died with status 114\n[wdog] Sun Nov 22 12:06:25 2026 Child died with status 114\n[wdog] Sun Nov 22 12:07:25 2026 Child died with status 114\n[wdog] Sun Nov 22 12:08:25 2026 Child died with status 114\n"}]}
- {check: agent.process.midolman, host: c1, item: agent.processes, expect: fail, says: killed by signal 9, note: killed by signal 9,
   replace: ["org.midonet.midolman.Midolman", "org.example.Other"],
   and: [{host: c1, item: agent.watchdog_log, append: "[wdog] 2026-11-22 12:13:30 Child received signal: 9\n"}]}
- {check: agent.process.midolman, host: c1, item: agent.processes, expect: fail, says: it was stopped, note: it was stopped,
   replace: ["org.midonet.midolman.Midolman", "org.example.Other"],
   and: [{host: c1, item: agent.watchdog_log, append: "[wdog] 2026-11-22 12:13:30 Child received SIGTERM and exited gracefully\n"}]}
- {check: agent.process.midolman, host: c1, item: agent.processes, expect: fail, says: after a hang, note: after a hang,
   replace: ["org.midonet.midolman.Midolman", "org.example.Other"],
   and: [{host: c1, item: agent.watchdog_log, append: "[wdog] 2026-11-22 12:13:30 Child is unresponsive\n[wdog] 2026-11-22 12:13:31 Child received signal: 9\n"}]}
- {check: agent.process.midolman, host: c1, item: agent.processes, expect: fail, says: killed by signal 6, note: a crash is no hang,
   replace: ["org.midonet.midolman.Midolman", "org.example.Other"],
   and: [{host: c1, item: agent.watchdog_log, append: "[wdog] 2026-11-22 12:13:30 Child is unresponsive\n[wdog] 2026-11-22 12:13:30 Child received signal: 6\n"}]}
- {check: agent.process.midolman, host: c1, item: agent.processes, expect: unknown}

- {check: agent.process.uptime, host: c1, item: agent.watchdog_log, expect: warn,
   append: "[wdog] 2026-11-22 12:04:32 Child died with status 2\n[wdog] 2026-11-22 12:08:32 Child died with status 2\n"}
- {check: agent.process.uptime, host: c1, item: agent.watchdog_log, expect: warn, says: second process, fix: minions.log, note: its minions die,
   append: "[wdog] 2026-11-22 12:04:32 Child died with status 115\n[wdog] 2026-11-22 12:08:32 Child died with status 115\n",
   and: [{host: c1, item: agent.log, append: "2026.11.22 12:08:31.000 WARN  [Thread-2] Midolman -  Process ``/usr/share/midolman/minions-start`` exited with error code 255\n"}]}
- {check: agent.process.uptime, host: c1, item: agent.watchdog_log, expect: unknown}

- {check: agent.process.started, host: c1, item: agent.log, expect: fail, says: "still starting after 20 s: it waits for ZooKeeper at",
   replace: ["### /var/log/midolman/midolman.event.log", &never_connected "2026.11.22 12:14:05.000 WARN  [main-SendThread(10.0.0.16:2181)] ClientCnxn -  Session 0x0 for server null, unexpected error, closing socket connection and attempting reconnect\n"],
   and: [&young_agent {host: c1, item: agent.processes, replace: ["02:00:00", "00:20"]}, {host: c1, item: nsdb.sessions, text: ""}]}
- {check: agent.process.started, host: c1, item: agent.log, expect: info, says: setting up its datapath, replace: ["### /var/log/midolman/midolman.event.log", *never_connected], and: [*young_agent]}
- {check: agent.process.started, host: c1, item: agent.processes, expect: pass, note: young but started, replace: ["02:00:00", "00:20"]}
- {check: agent.process.started, host: c1, item: agent.log, expect: unknown, and: [*young_agent]}

- {check: underlay.resource.usable, host: z1, item: zookeeper.config, expect: fail, text: "", output: {stderr: "cat: /etc/zookeeper/zoo.cfg: Input/output error"}}
- {check: underlay.resource.usable, host: z1, item: zookeeper.log, expect: warn, text: "", output: {stderr: "tail: error reading '/var/log/zookeeper/zookeeper.log': Bad message"}}
- {check: underlay.resource.usable, host: z1, host_state: not_reached, expect: unknown}

- &hangs {check: agent.process.stopping, host: c1, item: agent.log, expect: warn, says: hangs in its shutdown,
          replace: ["### /var/log/midolman/midolman.event.log", "2026.11.22 12:10:05.000 WARN  [main-EventThread] ZookeeperConnectionWatcher -  KeeperState is Expired, shutdown now\n"]}
- {<<: *hangs, expect: pass, says: "", note: its predecessor logged that, and: [*young_agent]}
- {check: agent.process.stopping, host: c1, item: agent.processes, expect: unknown}

- {check: agent.process.wdog, host: c1, item: agent.processes, expect: unknown, note: whether it is wanted is not known, says: midolman-env.sh, replace: ["/usr/bin/wdog", "/bin/true"], and: [{host: c1, item: agent.config, regex: ['(?s)### \S*midolman-env.sh.*', '']}]}
- {check: agent.process.wdog, host: c1, item: agent.processes, expect: warn, says: wdog, replace: ["/usr/bin/wdog", "/bin/true"],
   and: [{host: c1, item: agent.config, regex: ['(?s)### \S*midolman-env.sh.*', '']}, {host: c1, item: agent.config, replace: ["### /etc/midolman/midolman.conf", "### /etc/midolman/midolman-env.sh\nMAX_HEAP_SIZE=2048M\n### /etc/midolman/midolman.conf"]}]}
- {check: agent.process.wdog, host: c1, item: agent.processes, expect: pass, note: nobody wants one, replace: ["/usr/bin/wdog", "/bin/true"],
   and: [{host: c1, item: agent.config, regex: ['(?s)### \S*midolman-env.sh.*', '']}, {host: c1, item: agent.config, replace: ["### /etc/midolman/midolman.conf", "### /etc/midolman/midolman-env.sh\nexport WATCHDOG_DISABLE=1\n### /etc/midolman/midolman.conf"]}]}
- {check: agent.process.wdog, host: c1, item: agent.processes, expect: skipped, says: no agent is running, replace: ["org.midonet.midolman.Midolman", "org.example.Other"]}
- {check: agent.process.wdog, host: c1, item: agent.processes, expect: unknown}

- {check: agent.config.files, host: c1, item: agent.files, name: midolman.conf, expect: fail, says: /etc/midolman/midolman.conf, replace: ["/etc/midolman/midolman.conf", "/etc/midolman/midolman.conf.dpkg-old"]}
- {check: agent.config.files, host: c1, item: agent.files, name: logback.xml, expect: warn, replace: ["/etc/midolman/logback.xml", "/etc/midolman/logback.xml.bak"]}
- {check: agent.config.files, host: c1, item: agent.files, name: midolman.conf, expect: unknown, note: behind a closed door, says: Permission denied,
   text: "1795317247 2026-11-22 12:14:07 +0900\n1795353022 1200 644 root /var/log/midolman/midolman.log\n", output: {stderr: "/etc/midolman: Permission denied\n"}}
- {check: agent.config.files, host: c1, item: agent.files, expect: unknown}

- {check: agent.version.fleet, host: c1, item: agent.packages, expect: fail, says: "has MidoNet 5.0.3, but most agents have 5.2.2", replace: ["5.2.2", "2:5.0.3-1"]}
- {check: agent.version.fleet, host: c1, item: agent.packages, expect: fail, note: the old generation, says: 2015.06.1, replace: ["5.2.2", "2015.06.1"]}
- {check: agent.version.fleet, host: c1, item: agent.packages, expect: warn, says: most agents have 5.2.2, replace: ["5.2.2", "5.2.1"]}
- {check: agent.version.fleet, host: c1, item: agent.packages, expect: pass, note: what a distribution adds, replace: ["5.2.2", "5.2.2-1.0.el7"]}
- {check: agent.version.fleet, host: a1, item: agent.packages, at: c1, expect: warn, says: "the API server on a1 has the older 5.2.1", replace: ["5.2.2", "5.2.1"]}
- {check: agent.version.fleet, host: a1, item: agent.packages, at: c1, expect: warn, note: a release that is numbered by its year is older, says: "the older 2015.06.1", replace: ["5.2.2", "2015.06.1"]}
- {check: agent.version.fleet, host: c1, item: agent.packages, text: "", expect: skipped, note: without a package}
- {check: agent.version.fleet, host: c1, item: agent.packages, expect: unknown}

- {check: agent.bindings.unique, host: a1, item: topology.host_bindings, at: c2, expect: fail, says: "and also on c1", text: "### /hosts/2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a11/ports\nHTTP/1.1 200 OK\n\n[{\"interfaceName\":\"tap11f2c21f-6b\",\"portId\":\"11f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000\"}]\n### /hosts/2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a12/ports\nHTTP/1.1 200 OK\n\n[{\"interfaceName\":\"tap11f2c21f-6b\",\"portId\":\"11f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000\"}]\n", and: [&no_ports {host: a1, item: topology.rest, replace: ["### /ports", "### /not_read"]}]}
- {check: agent.bindings.unique, host: a1, item: topology.host_bindings, at: c1, expect: warn, note: still to a host that is dead, says: old9, text: "### /hosts/2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a11/ports\nHTTP/1.1 200 OK\n\n[{\"interfaceName\":\"tap11f2c21f-6b\",\"portId\":\"11f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000\"}]\n### /hosts/2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a99/ports\nHTTP/1.1 200 OK\n\n[{\"interfaceName\":\"tap11f2c21f-6b\",\"portId\":\"11f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000\"}]\n",
   and: [*no_ports, {host: a1, item: topology.rest, regex: ['(\.Host-v3\+json\s+\[)', '\1{"id":"2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a99","name":"old9","alive":false},']}]}
- {check: agent.bindings.unique, host: a1, item: topology.nsdb, at: g1, expect: fail, note: two ports on one interface, says: "and also to", nodes: [{kind: Port, add: {at: [77f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000], network_id: 6b1d2c3e-44d3-4e1f-91b3-28e2f0000001, host_id: 2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a14, interface_name: eth2}}]}
- {check: agent.bindings.unique, host: a1, item: topology.nsdb, at: g1, expect: pass, note: an id that lost a digit, nodes: [{kind: Port, add: {at: [77f2c21f-6b3a-4f5-8a1b-1c2d3e4f5000], network_id: 6b1d2c3e-44d3-4e1f-91b3-28e2f0000001, host_id: 2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a14, interface_name: eth2}}]}
- {check: agent.bindings.unique, host: a1, item: topology.nsdb, at: c1, expect: info, note: a device of the agent's own services, name: f58b0880_MN_dp, nodes: [{kind: Port, id: 11f2c21f, set: {interface_name: f58b0880_MN_dp}}, {kind: Port, add: {at: [77f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000], network_id: 6b1d2c3e-44d3-4e1f-91b3-28e2f0000001, host_id: 2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a11, interface_name: f58b0880_MN_dp}}]}
- {check: agent.bindings.unique, host: a1, item: topology.rest, at: "", expect: unknown}

- {check: agent.bindings.agree, host: a1, item: topology.rest, at: c1, expect: warn, says: c2, note: moved and not unbound at the old host,
   replace: ["### /bridges\n", "### /hosts/2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a12/ports\nHTTP/1.1 200 OK\n\n[{\"portId\": \"11f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000\", \"interfaceName\": \"tapold\"}]\n### /hosts/2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a11/ports\nHTTP/1.1 200 OK\n\n[{\"portId\": \"11f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000\", \"interfaceName\": \"tap11f2c21f-6b\"}]\n### /bridges\n"]}
- {check: agent.bindings.agree, host: a1, item: topology.rest, at: c1, expect: fail, says: does not plug it,
   replace: ["### /bridges\n", "### /hosts/2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a11/ports\nHTTP/1.1 200 OK\n\n[]\n### /bridges\n"]}
- {check: agent.bindings.agree, host: a1, item: topology.host_bindings, at: c1, expect: unknown, note: its list was not reached, says: every host, output: {state: timeout},
   text: "### login\nHTTP/1.1 200 OK\n### /hosts/2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a12/ports\nHTTP/1.1 200 OK\n\n[]\n"}
- {check: agent.bindings.agree, host: a1, item: topology.rest, at: "", expect: unknown}

- {check: agent.bindings.port_active, host: a1, item: topology.rest, at: c1, expect: fail, says: tap11f2c21f-6b on c1 is up,
   regex: ['(tap11f2c21f-6b[^}]*"active"):true', '\1:false']}
- {check: agent.bindings.port_active, host: a1, item: topology.rest, at: c1, expect: skipped, note: no VM holds the tap,
   regex: ['(tap11f2c21f-6b[^}]*"active"):true', '\1:false'],
   and: [{host: c1, item: underlay.ip_link, replace: ["tap11f2c21f-6b: <BROADCAST,MULTICAST,UP,LOWER_UP>", "tap11f2c21f-6b: <NO-CARRIER,BROADCAST,MULTICAST,UP>"]}]}
- {check: agent.bindings.port_active, host: a1, item: topology.rest, at: c1, expect: skipped, note: a release that does not tell, regex: [',"active":\w+', ""]}
- {check: agent.bindings.port_active, host: a1, item: topology.rest, at: "", expect: unknown, says: topology.rest}

- {check: agent.log.level, host: c1, item: agent.settings, expect: warn, says: level DEBUG (mn-conf), replace: ["root=INFO", 'root="DEBUG"']}
- {check: agent.log.level, host: c1, item: agent.config, expect: pass, note: mn-conf overrules the file, replace: ["### /etc/midolman/midolman.conf", "### /etc/midolman/logback.xml\n<configuration>\n<root level=\"DEBUG\">\n</root>\n</configuration>\n### /etc/midolman/midolman.conf"]}
- {check: agent.log.level, host: c1, item: agent.config, expect: warn, note: a release without mn-conf, says: logback.xml, replace: ["### /etc/midolman/midolman.conf", "### /etc/midolman/logback.xml\n<configuration>\n<root level=\"TRACE\">\n</root>\n</configuration>\n### /etc/midolman/midolman.conf"],
   and: [{host: c1, item: agent.config, regex: ['(?s)### \S*logback.xml.*', '']}, {host: c1, item: agent.settings, text: "", output: {state: failed, exit_code: 127}}]}
- {check: agent.log.level, host: c1, item: agent.settings, expect: skipped, note: nothing names a level, text: "", output: {state: failed, exit_code: 127}, and: [{host: c1, item: agent.config, regex: ['(?s)### \S*logback.xml.*', '']}]}
- {check: agent.log.level, host: c1, item: agent.settings, expect: unknown, says: agent.settings}

- {check: agent.host_id.unique, host: c1, item: agent.host_id, expect: fail, says: c2, replace: ["0e5e0c0b1a11", "0e5e0c0b1a12"]}
- {check: agent.host_id.unique, host: c1, item: agent.host_id, expect: unknown}
- &new_host_id {check: agent.host_id.kept, host: c1, item: agent.host_id, expect: fail, fix: former ID back, replace: ["0e5e0c0b1a11", "0e5e0c0b1aff"],
                and: [&former_id_dead {host: a1, item: topology.nsdb, nodes: [{kind: HostAlive, id: 2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a11, remove: true}]}]}
- {check: agent.host_id.kept, host: c1, item: underlay.ip_link, expect: unknown, and: [*former_id_dead, *new_host_id]}
- {check: meta.inventory.matches, host: a1, item: topology.nsdb, at: "*", expect: warn, says: c9, and: [*former_id_dead, *new_host_id],
   nodes: [{kind: Host, id: 2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a11, set: {name: c9}}, {kind: HostState, id: 2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a11, remove: true}]}
- {check: agent.host_id.kept, host: a1, item: topology.nsdb, at: c1, expect: pass, note: nothing is bound to the former ID, nodes: [{kind: Host, add: {at: [2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1aff], name: c1}}]}

- {check: agent.config.zk_hosts, host: c1, item: agent.config, expect: fail, says: "10.0.0.99", replace: ["10.0.0.16:2181", "10.0.0.99:2181"]}
- {check: agent.config.zk_hosts, host: c1, item: agent.config, expect: fail, note: other root, replace: ["root_key = /midonet", "root_key = /midonet/v1"]}
- {check: agent.config.zk_hosts, host: c1, item: agent.config, expect: unknown}
- {check: agent.config.zk_hosts, host: c1, item: agent.config, expect: unknown, note: its own reason comes first, says: "agent.config timed out; nothing was read from the API",
   and: [{host: a1, host_state: not_reached}]}

- {check: agent.log.files, host: c1, item: agent.files, expect: warn, says: 14000 s ago, regex: ['^\d+(?= .*/midolman.log)', "1795303247"]}
- {check: agent.log.files, host: c1, item: agent.files, expect: pass, note: an hour of silence, regex: ['^\d+(?= .*/midolman.log)', "1795313247"]}
- {check: agent.log.files, host: c1, item: agent.files, expect: skipped, note: told to log warnings only, regex: ['^\d+(?= .*/midolman.log)', "1795303247"],
   and: [{host: c1, item: agent.settings, replace: ["root=INFO", 'root="WARN"']}]}
- {check: agent.log.files, host: c1, item: agent.files, expect: unknown}

- {check: agent.trace.left_on, host: a1, item: topology.rest, at: "*", expect: pass, note: a recent trace,
   regex: ['(TraceRequest-v1\+json\s+)\[\]', '\1[{"id": "7b01c3c4-0d5e-4f60-8171-8293a4b5c6d7", "name": "ping", "deviceType": "PORT", "deviceId": "11f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000", "creationTimestampMs": 1795316347000, "enabled": true}]']}
- {check: agent.trace.left_on, host: a1, item: topology.rest, at: "", name: ping, expect: warn, says: "has been enabled for 86400 s", regex: ['(TraceRequest-v1\+json\s+)\[\]', '\1[{"id": "7b01c3c4-0d5e-4f60-8171-8293a4b5c6d7", "name": "ping", "deviceType": "PORT", "deviceId": "11f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000", "creationTimestampMs": 1795230847000, "enabled": true}]']}
- {check: agent.trace.left_on, host: a1, item: topology.rest, at: "", name: ping, expect: pass, note: switched off, regex: ['(TraceRequest-v1\+json\s+)\[\]', '\1[{"id": "7b01c3c4-0d5e-4f60-8171-8293a4b5c6d7", "name": "ping", "deviceType": "PORT", "deviceId": "11f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000", "creationTimestampMs": 1795230847000, "enabled": false}]']}
- {check: agent.trace.left_on, host: a1, item: topology.rest, at: "", expect: unknown, says: topology.rest}

- {check: agent.tools.left, host: c1, item: agent.files, expect: warn, says: switched on debug logging, append: "1795313247 512 600 root /var/run/midonet-undo.debug/undo\n"}
- {check: agent.tools.left, host: c1, item: agent.files, expect: warn, says: added a tracer, append: "1795313247 60 700 root /var/run/midonet-undo.r1.mm_trace\n"}
- {check: agent.tools.left, host: c1, item: agent.files, expect: pass, append: "1795317240 5 600 root /var/run/midonet-undo.debug/timer\n"}
- {check: agent.tools.left, host: c1, item: agent.files, expect: unknown}

- {check: agent.log.errors, host: c1, item: agent.log, expect: info,
   replace: ["+0900\n", "+0900\n2026.11.22 12:12:25.123 ERROR [main] o.m.Something - something went wrong\n"]}
- {check: agent.log.errors, host: c1, item: agent.log, expect: pass, note: survived,
   replace: ["+0900\n", "+0900\n2026.11.22 11:52:25.123 ERROR [main] o.m.Something - something went wrong\n"]}
- {check: agent.log.errors, host: c1, item: agent.log, expect: warn, says: "keeps logging (5 times in 60 s, last 17 s ago)",
   regex: ['^### .*midolman.log\n', "\\g<0>2026.11.22 12:12:50.123 WARN  [packet-worker-0] packet-processor - [cookie:7] Jump chain 7 does not exist\n2026.11.22 12:13:05.123 WARN  [packet-worker-0] packet-processor - [cookie:7] Jump chain 7 does not exist\n2026.11.22 12:13:20.123 WARN  [packet-worker-0] packet-processor - [cookie:7] Jump chain 7 does not exist\n2026.11.22 12:13:35.123 WARN  [packet-worker-0] packet-processor - [cookie:7] Jump chain 7 does not exist\n2026.11.22 12:13:50.123 WARN  [packet-worker-0] packet-processor - [cookie:7] Jump chain 7 does not exist\n"]}
- {check: agent.log.errors, host: c1, item: agent.log, expect: warn, note: a few times, says: keeps logging,
   regex: ['^### .*midolman.log\n', "\\g<0>2026.11.22 12:13:20.123 WARN  [packet-worker-0] packet-processor - [cookie:7] Jump chain 7 does not exist\n2026.11.22 12:13:35.123 WARN  [packet-worker-0] packet-processor - [cookie:7] Jump chain 7 does not exist\n2026.11.22 12:13:50.123 WARN  [packet-worker-0] packet-processor - [cookie:7] Jump chain 7 does not exist\n"]}
- {check: agent.log.errors, host: c1, item: agent.log, expect: pass, note: it has stopped,
   regex: ['^### .*midolman.log\n', "\\g<0>2026.11.22 12:09:50.123 WARN  [packet-worker-0] packet-processor - [cookie:7] Jump chain 7 does not exist\n2026.11.22 12:10:05.123 WARN  [packet-worker-0] packet-processor - [cookie:7] Jump chain 7 does not exist\n2026.11.22 12:10:20.123 WARN  [packet-worker-0] packet-processor - [cookie:7] Jump chain 7 does not exist\n2026.11.22 12:10:35.123 WARN  [packet-worker-0] packet-processor - [cookie:7] Jump chain 7 does not exist\n2026.11.22 12:10:50.123 WARN  [packet-worker-0] packet-processor - [cookie:7] Jump chain 7 does not exist\n"]}
- {check: agent.log.errors, host: c1, item: agent.log, expect: pass, note: one event,
   regex: ['^### .*midolman.log\n', "\\g<0>2026.11.22 12:13:50.123 WARN  [packet-worker-0] packet-processor - [cookie:7] Jump chain 7 does not exist\n2026.11.22 12:13:50.123 WARN  [packet-worker-0] packet-processor - [cookie:7] Jump chain 7 does not exist\n2026.11.22 12:13:50.123 WARN  [packet-worker-0] packet-processor - [cookie:7] Jump chain 7 does not exist\n2026.11.22 12:13:50.123 WARN  [packet-worker-0] packet-processor - [cookie:7] Jump chain 7 does not exist\n2026.11.22 12:13:50.123 WARN  [packet-worker-0] packet-processor - [cookie:7] Jump chain 7 does not exist\n"]}
- {check: agent.log.errors, host: c1, item: agent.log, expect: unknown}

- {check: bgp.log.errors, host: g1, item: bgp.log, expect: warn, says: "bgpd keeps logging",
   append: "2026/11/22 12:12:50 BGP: 203.0.113.1: Malformed AS path, length is 6\n2026/11/22 12:13:05 BGP: 203.0.113.1: Malformed AS path, length is 6\n2026/11/22 12:13:20 BGP: 203.0.113.1: Malformed AS path, length is 6\n2026/11/22 12:13:35 BGP: 203.0.113.1: Malformed AS path, length is 6\n2026/11/22 12:13:50 BGP: 203.0.113.1: Malformed AS path, length is 6\n"}
- {check: bgp.log.errors, host: g1, item: bgp.log, expect: info, note: the session has its own check,
   append: "2026/11/22 12:12:50 BGP: 203.0.113.9 [Error] bgp_read_packet error: Connection reset by peer\n2026/11/22 12:13:05 BGP: 203.0.113.9 [Error] bgp_read_packet error: Connection reset by peer\n2026/11/22 12:13:20 BGP: 203.0.113.9 [Error] bgp_read_packet error: Connection reset by peer\n2026/11/22 12:13:35 BGP: 203.0.113.9 [Error] bgp_read_packet error: Connection reset by peer\n2026/11/22 12:13:50 BGP: 203.0.113.9 [Error] bgp_read_packet error: Connection reset by peer\n"}
- {check: bgp.log.errors, host: g1, item: bgp.log, expect: unknown}

- {check: overlay.datapath.messages, host: c1, item: underlay.kernel_log, expect: fail, says: deferred action limit reached,
   append: "[863950.000000] openvswitch: midonet: deferred action limit reached, drop recirc action\n[863960.000000] openvswitch: midonet: deferred action limit reached, drop recirc action\n[863970.000000] openvswitch: midonet: deferred action limit reached, drop recirc action\n[863980.000000] openvswitch: midonet: deferred action limit reached, drop recirc action\n[863990.000000] openvswitch: midonet: deferred action limit reached, drop recirc action\n"}
- {check: overlay.datapath.messages, host: c1, item: underlay.kernel_log, expect: info, note: a program probes for features,
   append: "[863990.000001] openvswitch: netlink: Key type 62 is out of range max 29\n[863990.000002] openvswitch: netlink: Key type 62 is out of range max 29\n[863990.000003] openvswitch: netlink: Key type 62 is out of range max 29\n[863990.000004] openvswitch: netlink: Key type 62 is out of range max 29\n[863990.000005] openvswitch: netlink: Key type 62 is out of range max 29\n"}
- {check: overlay.datapath.messages, host: c1, item: underlay.kernel_log, expect: info, note: another datapath,
   append: "[863970.000000] openvswitch: ovs-system: deferred action limit reached, drop recirc action\n[863980.000000] openvswitch: ovs-system: deferred action limit reached, drop recirc action\n[863990.000000] openvswitch: ovs-system: deferred action limit reached, drop recirc action\n"}
- {check: overlay.datapath.messages, host: c1, item: underlay.kernel_log, expect: info, note: a third datapath,
   append: "[863970.000000] openvswitch: ovs: recursion limit reached on datapath weave, probable configuration error\n[863980.000000] openvswitch: ovs: recursion limit reached on datapath weave, probable configuration error\n[863990.000000] openvswitch: ovs: recursion limit reached on datapath weave, probable configuration error\n"}
- {check: overlay.datapath.messages, host: c1, item: underlay.kernel_log, expect: fail, note: ours beside another, says: datapath midonet,
   append: "[863970.000000] openvswitch: ovs: recursion limit reached on datapath midonet, probable configuration error\n[863970.000000] openvswitch: ovs-system: deferred action limit reached, drop recirc action\n[863980.000000] openvswitch: ovs: recursion limit reached on datapath midonet, probable configuration error\n[863980.000000] openvswitch: ovs-system: deferred action limit reached, drop recirc action\n[863990.000000] openvswitch: ovs: recursion limit reached on datapath midonet, probable configuration error\n[863990.000000] openvswitch: ovs-system: deferred action limit reached, drop recirc action\n"}
- {check: overlay.datapath.messages, host: c1, item: underlay.kernel_log, expect: info, note: a port of another datapath,
   and: [{host: c1, item: underlay.ip_link, regex: ['(eth0: .*) state', '\1 master ovs-system state']}],
   append: "[863970.000000] openvswitch: eth0: dropped over-mtu packet: 1600 > 1500\n[863980.000000] openvswitch: eth0: dropped over-mtu packet: 1600 > 1500\n[863990.000000] openvswitch: eth0: dropped over-mtu packet: 1600 > 1500\n"}
- {check: overlay.datapath.messages, host: c1, item: underlay.kernel_log, expect: unknown}

- {check: nsdb.zookeeper.connect, host: c1, item: nsdb.zookeeper_connect, expect: warn, says: refused, replace: ["10.0.0.16 2181 open", "10.0.0.16 2181 refused"]}
- {check: nsdb.zookeeper.connect, host: c1, item: nsdb.zookeeper_connect, expect: fail, says: timeout, replace: ["2181 open", "2181 timeout"]}
- {check: nsdb.zookeeper.connect, host: c1, item: nsdb.zookeeper_connect, expect: warn, note: one probe is lost, text: "connect 10.0.0.16 2181 timeout\n"}
- {check: nsdb.zookeeper.connect, host: c1, item: nsdb.zookeeper_connect, expect: unknown}

- {check: nsdb.zookeeper.session, host: c1, item: nsdb.sessions, text: "", output: {exit_code: 0}, expect: fail}
- {check: nsdb.zookeeper.session, host: c1, item: nsdb.sessions, text: "", output: {exit_code: 0}, expect: skipped, says: another reason,
   and: [{host: c1, item: agent.watchdog_log, append: "[wdog] Sun Nov 22 12:04:25 2026 Child died with status 114\n[wdog] Sun Nov 22 12:05:25 2026 Child died with status 114\n[wdog] Sun Nov 22 12:06:25 2026 Child died with status 114\n[wdog] Sun Nov 22 12:07:25 2026 Child died with status 114\n[wdog] Sun Nov 22 12:08:25 2026 Child died with status 114\n"}]}
- {check: nsdb.zookeeper.session, host: c1, item: nsdb.sessions, text: "", output: {exit_code: 0}, expect: fail, note: ended for want of ZooKeeper,
   and: [{host: c1, item: agent.watchdog_log, append: "[wdog] Sun Nov 22 12:04:25 2026 Child died with status 29\n[wdog] Sun Nov 22 12:05:25 2026 Child died with status 29\n[wdog] Sun Nov 22 12:06:25 2026 Child died with status 29\n[wdog] Sun Nov 22 12:07:25 2026 Child died with status 29\n[wdog] Sun Nov 22 12:08:25 2026 Child died with status 29\n"}]}
- {check: nsdb.zookeeper.session, host: c1, item: nsdb.sessions, expect: unknown}

- {check: nsdb.events.expired, host: c1, item: agent.log, expect: warn, says: 3 times within an hour,
   append: "2026.11.22 10:14:17.123 c1 INFO  org.midonet.event.agent.Nsdb - DISCONNECT Disconnected. \n2026.11.22 11:53:25.123 c1 WARN  org.midonet.event.agent.Nsdb - DISCONNECT Disconnected. \n2026.11.22 12:03:25.123 c1 WARN  org.midonet.event.agent.Nsdb - DISCONNECT Disconnected. \n2026.11.22 12:11:25.123 c1 WARN  org.midonet.event.agent.Nsdb - DISCONNECT Disconnected. \n2026.11.22 12:11:27.123 c1 INFO  org.midonet.event.agent.Nsdb - CONNECT Connected to the NSDB cluster. \n"}
- {check: nsdb.events.expired, host: c1, item: agent.log, expect: warn, note: it is still lost, says: "last event: expired",
   append: "2026.11.22 10:14:17.123 c1 INFO  org.midonet.event.agent.Nsdb - CONNECT Connected. \n2026.11.22 12:11:25.123 c1 WARN  org.midonet.event.agent.Nsdb - CONN_EXPIRE Connection expired. \n"}
- {check: nsdb.events.expired, host: c1, item: agent.log, expect: pass, note: lost once and back,
   append: "2026.11.22 10:14:17.123 c1 INFO  org.midonet.event.agent.Nsdb - CONNECT Connected. \n2026.11.22 12:11:25.123 c1 WARN  org.midonet.event.agent.Nsdb - DISCONNECT Disconnected. \n2026.11.22 12:11:27.123 c1 INFO  org.midonet.event.agent.Nsdb - CONNECT Connected to the NSDB cluster. \n"}
- {check: nsdb.events.expired, host: c1, item: agent.log, expect: skipped, note: without an event log, text: "1795317247 2026.11.22 12:14:07 +0900\n### /var/log/midolman/midolman.log from 2026-11-21 15:14:07\n"}
- {check: nsdb.events.expired, host: c1, item: agent.log, expect: unknown}

- {check: nsdb.cassandra.connect, host: c1, item: nsdb.cassandra_connect, expect: warn, replace: ["10.0.0.19 9042 open", "10.0.0.19 9042 refused"]}
- {check: nsdb.cassandra.connect, host: c1, item: nsdb.cassandra_connect, expect: unknown}

- {check: zookeeper.process, host: z1, item: agent.processes, expect: fail, replace: ["org.apache.zookeeper.server.quorum.QuorumPeerMain", "org.example.Other"],
   and: [{host: z1, item: [zookeeper.ruok, zookeeper.srvr, zookeeper.mntr, zookeeper.isro]}]}
- {check: zookeeper.process, host: z1, item: zookeeper.log, expect: fail, note: a peer stopped before it, fix: Read the end, never: its log says,
   append: "2026-11-22 12:13:40,279 - WARN  [RecvWorker:1:QuorumCnxManager$RecvWorker@1402] - Connection broken for id 1, my id = 2\njava.io.EOFException\n",
   and: [{host: z1, item: [zookeeper.ruok, zookeeper.srvr, zookeeper.mntr, zookeeper.isro]},
         {host: z1, item: agent.processes, replace: ["org.apache.zookeeper.server.quorum.QuorumPeerMain", "org.example.Other"]}]}
- {check: zookeeper.process, host: z1, item: agent.processes, expect: pass, note: something responds, replace: ["org.apache.zookeeper.server.quorum.QuorumPeerMain", "org.example.Other"]}
- &sasl {check: zookeeper.access, host: z1, item: zookeeper.config, expect: fail, replace: ["clientPort=", "enforce.auth.enabled=true\nclientPort="],
         and: [{host: z1, item: zookeeper.cons, regex: ['^.*sid=.*\n', '']}]}
- {<<: *sasl, host: [z1, z2, z3], at: z1, expect: pass, note: the clients have credentials}
- {check: zookeeper.access, host: z1, item: zookeeper.config, expect: unknown}
- {check: zookeeper.process, host: z1, item: agent.processes, expect: unknown, and: [{host: z1, item: [zookeeper.ruok, zookeeper.srvr, zookeeper.mntr, zookeeper.isro]}]}

- {check: zookeeper.config.files, host: z1, item: agent.files, expect: fail, says: no zoo.cfg, replace: ["/etc/zookeeper/conf/zoo.cfg", "/etc/zookeeper/conf/zoo.cfg.old"],
   and: [{host: z1, item: agent.processes, replace: ["org.apache.zookeeper.server.quorum.QuorumPeerMain", "org.example.Other"]}, {host: z1, item: [zookeeper.ruok, zookeeper.srvr, zookeeper.mntr, zookeeper.isro]}]}
- {check: zookeeper.config.files, host: z1, item: agent.files, expect: skipped, note: kept elsewhere, replace: ["/etc/zookeeper/conf/zoo.cfg", "/etc/zookeeper/conf/zoo.cfg.old"]}
- {check: zookeeper.config.files, host: z1, item: agent.files, expect: unknown}

- {check: zookeeper.ruok, host: z1, item: zookeeper.ruok, text: "", output: {exit_code: 1, stderr: "connect: Connection refused\n"}, expect: fail,
   and: [{host: z1, item: underlay.sockets, text: "Netid State Recv-Q Send-Q Local Address:Port Peer Address:Port\ntcp LISTEN 0 50 *:22 *:* users:((\"sshd\",pid=9,fd=3))\n"}]}
- {check: zookeeper.ruok, host: z1, item: zookeeper.ruok, text: "", output: {exit_code: 1, stderr: "connect: Connection refused\n"}, expect: unknown, note: it listens elsewhere}
- {check: zookeeper.ruok, host: z1, item: zookeeper.ruok, text: "ruok is not executed because it is not in the whitelist.\n", expect: info}
- {check: zookeeper.ruok, host: z1, item: zookeeper.ruok, expect: info, note: one probe is lost, says: is serving, text: "", output: {exit_code: 1}}
- {check: zookeeper.ruok, host: z1, item: zookeeper.ruok, expect: unknown}

- {check: zookeeper.mode, host: z1, item: [zookeeper.srvr, zookeeper.mntr], text: "This ZooKeeper instance is not currently serving requests\n", expect: fail}
- {check: zookeeper.mode, host: z1, item: [zookeeper.srvr, zookeeper.mntr], replace: ["follower", "standalone"], expect: fail, note: alone}
- {check: zookeeper.mode, host: z1, item: zookeeper.srvr, text: "This ZooKeeper instance is not currently serving requests\n", expect: fail,
   note: one word says so}
- {check: zookeeper.quorum, host: z1, at: "", item: [zookeeper.srvr, zookeeper.mntr], replace: ["follower", "standalone"], expect: warn,
   note: a standalone server is not a voter, says: "z1"}
- {check: zookeeper.mode, host: z1, item: [zookeeper.ruok, zookeeper.srvr, zookeeper.mntr, zookeeper.isro], text: "", output: {exit_code: 69, stderr: no tool for TCP here}, expect: unknown}

- {check: zookeeper.separate, host: [z1, z3], item: [zookeeper.srvr, zookeeper.mntr], replace: ["follower", "standalone"], at: "", expect: fail, says: "z1, z3 each run standalone"}
- {check: zookeeper.separate, host: [z1, z2, z3], item: [zookeeper.srvr, zookeeper.mntr], at: "", expect: unknown}
- {check: zookeeper.sessions, host: [c1, c2, c3, g1, g2], item: nsdb.sessions, text: "", output: {exit_code: 0}, at: "", expect: fail, says: none of the 5 agents}
- {check: zookeeper.sessions, host: [c1, c2, c3, g1, g2], item: nsdb.sessions, at: "", expect: unknown, says: timed out}

- {check: zookeeper.quorum, host: [z1, z2], item: [zookeeper.srvr, zookeeper.mntr, zookeeper.isro], text: "This ZooKeeper instance is not currently serving requests\n", at: "", expect: fail}
- {check: zookeeper.quorum, host: z1, item: [zookeeper.srvr, zookeeper.mntr, zookeeper.isro], text: "This ZooKeeper instance is not currently serving requests\n", at: "", expect: warn, says: z1}
- {check: zookeeper.quorum, host: z1, item: [zookeeper.srvr, zookeeper.mntr, zookeeper.isro], text: "This ZooKeeper instance is not currently serving requests\n", at: "", expect: warn,
   note: the others are unresponsive, says: cannot tell whether the others have a quorum, and: [{host: [z2, z3], host_state: not_reached}]}
- {check: zookeeper.quorum, host: [z2, z3], item: [zookeeper.ruok, zookeeper.srvr, zookeeper.mntr, zookeeper.isro], at: "", text: "", output: {exit_code: 69, stderr: no tool for TCP here}, expect: unknown, says: no tool}

- {check: zookeeper.config.ensemble, host: z1, item: zookeeper.config, expect: fail, note: other list, replace: ["server.3=10.0.0.18", "server.3=10.0.0.99"]}
- {check: zookeeper.config.ensemble, host: z1, item: zookeeper.config, expect: fail, note: same number, replace: ["### myid\n1\n", "### myid\n2\n"]}
- {check: zookeeper.config.ensemble, host: z1, item: zookeeper.config, expect: unknown}

- {check: zookeeper.peer_ports, host: z2, item: zookeeper.peers, at: z1, expect: fail, says: "z2, z3 cannot connect to the election port of z1 (timeout)", replace: ["10.0.0.16 3888 open", "10.0.0.16 3888 timeout"],
   and: [{host: z3, item: zookeeper.peers, replace: ["10.0.0.16 3888 open", "10.0.0.16 3888 timeout"]}]}
- {check: zookeeper.peer_ports, host: z2, item: zookeeper.peers, at: z1, expect: warn, note: one of two, says: refused, replace: ["10.0.0.16 3888 open", "10.0.0.16 3888 refused Connection refused"]}
- {check: zookeeper.peer_ports, host: z2, item: zookeeper.peers, at: z1, expect: pass, note: who reaches nobody is no witness, replace: [" open", " timeout"]}
- {check: zookeeper.peer_ports, host: [z1, z2, z3], item: zookeeper.peers, at: z1, expect: unknown, note: nobody reaches anybody, says: no connected voter, replace: [" open", " timeout"]}
- {check: zookeeper.peer_ports, host: [z2, z3], item: zookeeper.peers, at: z1, expect: unknown}

- {check: zookeeper.followers, host: z2, item: zookeeper.mntr, at: "", expect: warn, says: "z2 has only 1 of 2 followers", replace: ["zk_synced_followers\t2", "zk_synced_followers\t1"]}
- {check: zookeeper.followers, host: z2, item: zookeeper.mntr, at: "", expect: unknown, says: mntr}

- {check: zookeeper.replica.data, host: z1, item: [zookeeper.srvr], expect: fail, says: "1237 nodes, against 1234", replace: ["count: 1234", "count: 1237"]}
- {check: zookeeper.replica.data, host: z1, item: [zookeeper.srvr], round: 1, expect: pass, note: in one sample, replace: ["count: 1234", "count: 1237"]}
- {check: zookeeper.replica.data, host: z1, item: [zookeeper.srvr], expect: fail, says: its leader, regex: ["Zxid: .*", "Zxid: 0x1a00009999"]}
- {check: zookeeper.replica.data, host: z1, item: [zookeeper.ruok, zookeeper.srvr, zookeeper.mntr, zookeeper.isro], expect: unknown, text: "?\n"}
- {check: zookeeper.replica.progress, host: z1, item: [zookeeper.srvr], expect: fail, says: serves old data, regex: ["Zxid: .*", "Zxid: 0x1a00000001"]}
- {check: zookeeper.replica.progress, host: z1, item: [zookeeper.srvr], expect: warn, says: lags, replace: ["0x1a0000004", "0x1a0000001"]}
- {check: zookeeper.replica.progress, host: z1, item: [zookeeper.srvr], round: 1, expect: pass, note: it caught up, regex: ["Zxid: .*", "Zxid: 0x1a00000001"]}
- {check: zookeeper.replica.progress, host: z1, item: [zookeeper.ruok, zookeeper.srvr, zookeeper.mntr, zookeeper.isro], expect: unknown, text: "?\n"}
- {check: zookeeper.outstanding, host: z1, item: [zookeeper.srvr], expect: fail, says: 64 requests, replace: ["Outstanding: 0", "Outstanding: 64"]}
- {check: zookeeper.outstanding, host: z1, item: [zookeeper.srvr], expect: warn, replace: ["Outstanding: 0", "Outstanding: 24"]}
- {check: zookeeper.outstanding, host: z1, item: [zookeeper.srvr], round: 1, expect: pass, note: for a moment, replace: ["Outstanding: 0", "Outstanding: 64"]}
- {check: zookeeper.outstanding, host: z1, item: zookeeper.mntr, expect: unknown, note: the first sample was lost,
   and: [{host: z1, item: zookeeper.srvr, round: 2, replace: ["Outstanding: 0", "Outstanding: 64"]}, {host: z1, item: zookeeper.srvr, round: 1}]}

- {check: zookeeper.clients_present, host: [z1, z2, z3], item: zookeeper.cons, at: c1, expect: warn, says: running on c1, regex: ['/172\.16\.0\.1[123]:', '/192.0.2.11:']}
- {check: zookeeper.clients_present, host: [z2, z3], item: zookeeper.cons, at: c1, expect: pass, note: one server has it, regex: ['/172\.16\.0\.1[123]:', '/192.0.2.11:']}
- {check: zookeeper.clients_present, host: [z1, z2, z3], item: zookeeper.cons, at: c1, expect: skipped, note: only just started, regex: ['/172\.16\.0\.1[123]:', '/192.0.2.11:'],
   and: [{host: c1, item: agent.processes, replace: ["02:00:00 /usr/bin/java", "00:40 /usr/bin/java"]}]}
- {check: zookeeper.clients_present, host: [z1, z2], item: zookeeper.cons, at: c1, expect: unknown, note: of the third nobody knows, says: z3 did not list, regex: ['/172\.16\.0\.1[123]:', '/192.0.2.11:'],
   and: [{host: z3, item: zookeeper.cons}]}

- {check: zookeeper.latency, host: z1, item: zookeeper.request, expect: fail, says: 700 ms, text: "700 ms\n"}
- {check: zookeeper.latency, host: z1, item: zookeeper.request, expect: warn, text: "120 ms\n"}
- {check: zookeeper.latency, host: z1, item: zookeeper.srvr, expect: pass, note: it was slow after its start, replace: ["0/1/120", "0/700/900"]}
- {check: zookeeper.latency, host: z1, item: [zookeeper.request, zookeeper.cons], expect: unknown}
- {check: zookeeper.latency, host: z1, item: [zookeeper.srvr, zookeeper.mntr, zookeeper.isro, zookeeper.ruok], text: "", output: {exit_code: 69, stderr: no tool for TCP here}, expect: unknown}

- {check: zookeeper.connections, host: z1, item: zookeeper.conf, expect: fail, says: 1 of its 1 allowed, replace: ["maxClientCnxns=60", "maxClientCnxns=1"]}
- {check: zookeeper.connections, host: z1, item: zookeeper.conf, expect: pass, note: no limit, replace: ["maxClientCnxns=60", "maxClientCnxns=0"]}
- {check: zookeeper.connections, host: z1, item: zookeeper.log, expect: fail, says: all of, note: only the log tells,
   append: "2026-11-22 12:13:37,120 [myid:1] - WARN  [NIOServerCxnFactory.AcceptThread:0.0.0.0/0.0.0.0:2181:NIOServerCnxnFactory@300] - Too many connections from /10.0.0.11 - max is 60\n",
   and: [{host: z1, item: zookeeper.cons}]}
- {check: zookeeper.connections, host: z1, item: zookeeper.log, expect: pass, note: what was is over,
   append: "2026-11-22 12:04:07,120 [myid:1] - WARN  [NIOServerCxnFactory.AcceptThread:0.0.0.0/0.0.0.0:2181:NIOServerCnxnFactory@300] - Too many connections from /10.0.0.11 - max is 60\n"}
- {check: zookeeper.connections, host: z1, item: zookeeper.cons, expect: unknown}
- {check: zookeeper.connections, host: z1, item: zookeeper.conf, expect: unknown}

- {check: zookeeper.log.errors, host: z2, item: zookeeper.log, expect: pass, note: both serve by now,
   append: "2026-11-22 12:13:37,000 [myid:2] - WARN  [WorkerSender[myid=2]:QuorumCnxManager@382] - Cannot open channel to 1 at election address /10.0.0.16:3888\n"}
- {check: zookeeper.log.errors, host: z2, item: zookeeper.log, expect: pass, note: only once,
   append: "2026-11-22 12:13:37,000 [myid:2] - WARN  [WorkerSender[myid=2]:QuorumCnxManager@382] - Cannot open channel to 4 at election address /10.0.0.99:3888\n"}
- {check: zookeeper.log.errors, host: z2, item: zookeeper.log, name: disk_full, expect: warn, says: No space left,
   append: "2026-11-22 12:13:37,000 [myid:2] - ERROR [SyncThread:2:SyncRequestProcessor@183] - Severe: java.io.IOException: No space left on device\n"}
- {check: zookeeper.log.errors, host: z2, item: zookeeper.log, expect: pass, note: what was is over,
   append: "2026-11-22 12:03:37,000 [myid:2] - WARN  [WorkerSender[myid=2]:QuorumCnxManager@382] - Cannot open channel to 1 at election address /10.0.0.16:3888\n"}
- {check: zookeeper.log.errors, host: z2, item: zookeeper.log, expect: pass, note: somebody hung up,
   append: "2026-11-22 12:13:37,000 [myid:2] - WARN  [z2/10.0.0.17:3888:QuorumCnxManager@397] - Exception reading or writing challenge: java.io.EOFException\n"}
- {check: zookeeper.log.errors, host: z2, item: zookeeper.log, expect: unknown, note: it reaches back too short, says: last 102 s, regex: ['^(### .*)\n(?:20.*\n)*', '\1 from 2026-11-22 12:12:25\n']}
- {check: zookeeper.log.errors, host: z2, item: zookeeper.log, expect: unknown, says: zookeeper.log}

- {check: zookeeper.disk, host: z1, item: zookeeper.config, expect: unknown, note: relative dataDir, says: ./data,
   regex: ["^dataDir=.*", dataDir=./data]}
- {check: zookeeper.disk, host: z1, item: underlay.filesystems, name: /var/lib/zookeeper, expect: fail, regex: ['\d{8} .*%(?= /var/lib)', "20511312 20511312         0     100%"]}
- {check: zookeeper.disk, host: z1, item: underlay.filesystems, expect: unknown}

- {check: cassandra.process, host: k1, item: agent.processes, expect: fail, replace: ["CassandraDaemon", "Other"], and: [{host: k1, item: cassandra.native_handshake}]}
- {check: cassandra.process, host: k1, item: agent.processes, expect: pass, note: something responds, replace: ["CassandraDaemon", "Other"]}
- {check: cassandra.process, host: k1, item: agent.processes, expect: unknown, and: [{host: k1, item: cassandra.native_handshake}]}

- {check: cassandra.config.files, host: k1, item: agent.files, expect: fail, says: no cassandra.yaml, replace: ["/etc/cassandra/cassandra.yaml", "/etc/cassandra/cassandra.yaml.old"],
   and: [{host: k1, item: agent.processes, replace: ["CassandraDaemon", "Other"]}, {host: k1, item: cassandra.native_handshake}]}
- {check: cassandra.config.files, host: k1, item: agent.files, expect: skipped, note: kept elsewhere, replace: ["/etc/cassandra/cassandra.yaml", "/etc/cassandra/cassandra.yaml.old"]}
- {check: cassandra.config.files, host: k1, item: agent.files, expect: unknown}

- {check: cassandra.native_port, host: k1, item: cassandra.native_handshake, text: "", output: {exit_code: 1, stderr: "connect: Connection refused\n"}, expect: fail,
   and: [{host: k1, item: underlay.sockets, text: "Netid State Recv-Q Send-Q Local Address:Port Peer Address:Port\ntcp LISTEN 0 50 *:22 *:* users:((\"sshd\",pid=9,fd=3))\n"}]}
- {check: cassandra.native_port, host: k1, item: cassandra.native_handshake, text: "", output: {exit_code: 1, stderr: "connect: Connection refused\n"}, expect: unknown, note: it listens elsewhere}
- {check: cassandra.native_port, host: k1, item: cassandra.nodetool_details, expect: fail, says: nodetool, note: by its own word,
   replace: ["Transport active: true", "Transport active: false"]}
- {check: cassandra.native_port, host: k1, item: cassandra.native_handshake, expect: unknown}

- {check: cassandra.ring, host: [k1, k2], item: cassandra.nodetool_status, at: k2, expect: fail, replace: ["UN  10.0.0.20", "DN  10.0.0.20"]}
- {check: cassandra.ring, host: [k1, k2], item: cassandra.nodetool_status, at: k2, expect: warn, replace: ["UN  10.0.0.20", "UJ  10.0.0.20"]}
- {check: cassandra.ring, host: k2, item: cassandra.nodetool_details, expect: fail, says: gossip is off, fix: enablegossip, replace: ["Gossip active    : true", "Gossip active    : false"],
   and: [{host: [k1, k2], item: cassandra.nodetool_status, replace: ["UN  10.0.0.20", "DN  10.0.0.20"]}]}
- {check: cassandra.ring, host: [k1, k2], item: cassandra.nodetool_status, at: k1, expect: unknown}

- {check: cassandra.config.cluster, host: k1, item: cassandra.config, expect: fail, says: 127.0.0.1, note: clients elsewhere do not reach it, replace: ["rpc_address: 10.0.0.19", "rpc_address: 127.0.0.1"]}
- {check: cassandra.config.cluster, host: k1, item: cassandra.config, expect: fail, says: "cluster_name zz (most have midonet)", note: of two the one that is not called as usual, replace: ["cluster_name: 'midonet'", "cluster_name: 'zz'"]}
- {check: cassandra.config.cluster, host: k1, item: cassandra.config, expect: fail, says: which the host does not have, replace: ["listen_address: 10.0.0.19", "listen_address: 10.0.0.99"]}
- {check: cassandra.config.cluster, host: k1, item: cassandra.config, expect: pass, note: all addresses, replace: ["rpc_address: 10.0.0.19", "rpc_address: 0.0.0.0"]}
- {check: cassandra.config.cluster, host: k1, item: cassandra.config, expect: warn, says: none of the seeds, replace: ['seeds: "10.0.0.19,10.0.0.20"', 'seeds: "10.9.9.9,127.0.0.1"']}
- {check: cassandra.config.cluster, host: k1, item: cassandra.config, expect: pass, note: one that the inventory does not name, replace: ['seeds: "10.0.0.19,10.0.0.20"', 'seeds: "10.9.9.9,10.0.0.20"']}
- {check: cassandra.config.cluster, host: k1, item: cassandra.config, expect: unknown}

- {check: cassandra.log.errors, host: k1, item: cassandra.log, expect: info, says: Exception in thread,
   append: "ERROR [CompactionExecutor:4] 2026-11-22 12:13:37,000 CassandraDaemon.java:199 - Exception in thread\n"}
- {check: cassandra.log.errors, host: k1, item: cassandra.log, expect: warn, says: FSWriteError,
   append: "ERROR [CompactionExecutor:4] 2026-11-22 12:13:37,000 CassandraDaemon.java:199 - FSWriteError in /var/lib/cassandra\n"}
- {check: cassandra.log.errors, host: k1, item: cassandra.log, expect: pass, note: what was is over,
   append: "ERROR [CompactionExecutor:4] 2026-11-22 11:13:37,000 CassandraDaemon.java:199 - Exception in thread\n"}
- {check: cassandra.log.errors, host: k1, item: cassandra.log, expect: pass, note: another node is down,
   append: "INFO  [GossipTasks:1] 2026-11-22 12:13:37,000 Gossiper.java:962 - InetAddress /10.0.0.20 is now DOWN\n"}
- {check: cassandra.log.errors, host: k1, item: cassandra.log, expect: unknown}

- {check: cassandra.disk, host: k1, item: underlay.filesystems, expect: fail, regex: ['\d{8} .*%(?= /var/lib)', "20511312 19485746   1025566      95%"]}
- {check: cassandra.disk, host: k1, item: underlay.filesystems, expect: unknown}

- {check: api.process, host: a1, item: agent.processes, expect: fail, fix: "`service midonet-cluster start`", replace: ["org.midonet.cluster.ClusterNode", "org.example.Other"],
   and: [{host: a1, item: api.http, text: "", output: {exit_code: 0, stderr: "connect: Connection refused\n"}}]}
- {check: api.process, host: a1, item: agent.processes, expect: fail, note: it ended itself, replace: ["org.midonet.cluster.ClusterNode", "org.example.Other"],
   says: "its log says (33 s ago): Backend connection is lost after being disconnected for 30000 milliseconds: shutting down",
   and: [{host: a1, item: api.http, text: "", output: {exit_code: 0, stderr: "connect: Connection refused\n"}},
         {host: a1, item: api.log, append: "2026.11.22 12:13:34.000 ERROR [nsdb-1] nsdb Backend connection is lost after being disconnected for 30000 milliseconds: shutting down\n2026.11.22 12:13:43.000 ERROR [shutdownHook1] vxgw Failed to shutdown executor\njava.lang.IllegalStateException: instance must be started before calling this method\n"}]}
- {check: api.process, host: a1, item: agent.processes, expect: fail, note: it ended itself after many errors, says: "its log says (25 s ago): Connection timed out",
   replace: ["org.midonet.cluster.ClusterNode", "org.example.Other"],
   and: [{host: a1, item: api.http, text: "", output: {exit_code: 0, stderr: "connect: Connection refused\n"}},
         {host: a1, item: api.log, append: "2026.11.22 12:13:42.000 ERROR [Curator-Framework-0] ConnectionState Connection timed out for connection string (127.0.0.1:2181) and timeout (15000) / elapsed (39892)\n2026.11.22 12:13:43.000 WARN [shutdownHook1] minion Failed to stop minion containers\njava.lang.IllegalStateException: instance must be started before calling this method\n"}]}
- {check: api.process, host: a1, item: agent.processes, expect: pass, note: something responds, replace: ["org.midonet.cluster.ClusterNode", "org.example.Other"]}
- {check: api.process, host: a1, item: agent.processes, expect: unknown}

- {check: api.config.files, host: a1, item: agent.files, expect: fail, says: midonet.conf, replace: ["/etc/midonet/midonet.conf", "/etc/midonet/midonet.conf.old"],
   and: [{host: a1, item: agent.processes, replace: ["org.midonet.cluster.ClusterNode", "org.example.Other"]},
         {host: a1, item: api.http, text: "", output: {exit_code: 0, stderr: "connect: Connection refused\n"}}]}
- {check: api.config.files, host: a1, item: agent.files, expect: skipped, note: kept elsewhere, replace: ["/etc/midonet/midonet.conf", "/etc/midonet/midonet.conf.old"]}
- {check: api.config.files, host: a1, item: agent.files, expect: unknown}

- {check: api.http, host: a1, item: api.http, expect: fail, replace: ["401 Unauthorized", "500 Server Error"]}
- {check: api.http, host: a1, item: api.http, expect: pass, note: open to everybody, replace: ["401 Unauthorized", "200 OK"]}
- {check: api.http, host: a1, item: api.http, expect: fail, note: the web application is not there, says: has not started, text: "HTTP/1.1 404 Not Found\r\nServer: Apache-Coyote/1.1\r\nContent-Length: 0\r\n\r\n"}
- {check: api.http, host: a1, item: api.http, expect: fail, note: no database, says: cannot read the network state database,
   text: "HTTP/1.1 503 Service Unavailable\r\n\r\n{\"message\":\"Can not access topology information\",\"code\":503}"}
- {check: api.http, host: a1, item: api.http, expect: fail, note: it hangs, says: accepts requests but does not respond to them, text: "", output: {state: failed, exit_code: 1},
   and: [{host: a1, item: topology.rest}]}
- {check: api.auth, host: a1, item: api.http, expect: warn, note: open to anyone, says: open to anyone, replace: ["401 Unauthorized", "200 OK"]}
- {check: api.http, host: a1, item: api.http, text: "", output: {exit_code: 1, stderr: "connect: Connection refused\n"}, expect: fail, note: refused,
   and: [{host: a1, item: underlay.sockets, text: "Netid State Recv-Q Send-Q Local Address:Port Peer Address:Port\ntcp LISTEN 0 50 *:22 *:* users:((\"sshd\",pid=9,fd=3))\n"}]}
- {check: api.http, host: a1, item: api.http, text: "", output: {exit_code: 1, stderr: "connect: Connection refused\n"}, expect: unknown, note: it listens elsewhere}
- {check: api.http, host: a1, item: api.http, expect: unknown}

- {check: api.log.errors, host: a1, item: api.log, expect: info, says: Backend session has expired,
   append: "2026.11.22 12:13:37.000 ERROR [main] o.m.c.ClusterNode Backend session has expired: shutting down\n"}
- {check: api.log.errors, host: a1, item: api.log, expect: pass, note: what was is over,
   append: "2026.11.22 11:13:37.000 ERROR [main] o.m.c.ClusterNode Backend session has expired: shutting down\n"}
- {check: api.log.errors, host: a1, item: api.log, expect: info, note: of no known kind,
   append: "2026.11.22 12:13:37.000 ERROR [qtp-12] o.m.c.r.ResourceUris no such port\n"}
- {check: api.log.errors, host: a1, item: api.log, expect: warn, note: a loss that may have just begun,
   append: "2026.11.22 12:13:57.000 ERROR [qtp-12] o.m.c.r.PortResource Failed to generate tunnel key\n"}
- {check: api.log.errors, host: a1, item: api.log, expect: unknown}

- {check: topology.router.state, host: a1, item: topology.nsdb, at: "", expect: fail, nodes: [{kind: Router, id: 5a7d6f1e-33c2-4d0e-90a2-17d1e0000001, set: {admin_state_up: false}}]}
- {check: topology.router.state, host: a1, item: topology.rest, at: "", expect: unknown}

- {check: topology.port.admin, host: a1, item: topology.nsdb, at: g1, expect: fail, nodes: [{kind: Port, id: 14f2c21f, set: {admin_state_up: false}}]}
- {check: topology.port.admin, host: a1, item: topology.rest, at: "", expect: unknown}

- {check: bgp.namespace, host: g1, item: bgp.namespaces, text: "", output: {exit_code: 0}, expect: fail}
- {check: bgp.namespace, host: g1, item: bgp.namespaces, expect: unknown}

- {check: bgp.process, host: g1, item: bgp.namespaces, expect: fail, fix: must be failing as it starts, regex: ['.*/quagga/bgpd .*\n', ""]}
- {check: bgp.process, host: g1, item: bgp.namespaces, expect: unknown}

- {check: bgp.ns.link, host: g1, item: bgp.links, expect: fail, says: bgp-14f2c21_m, replace: ["_m@if45: <BROADCAST,MULTICAST,UP,LOWER_UP>", "_m@if45: <BROADCAST,MULTICAST>"]}
- {check: bgp.ns.link, host: g1, item: bgp.links, expect: pass, note: the kernel's own,
   append: "90: sit0@NONE: <NOARP> mtu 1480 qdisc noop state DOWN mode DEFAULT group default qlen 1000\n    link/sit 0.0.0.0 brd 0.0.0.0\n"}
- {check: bgp.ns.link, host: g1, item: bgp.addresses, expect: fail, says: has an address for BGP sessions, regex: [' +inet 203.*\n', ""]}
- {check: bgp.ns.link, host: g1, item: bgp.links, expect: unknown}

- {check: bgp.neigh, host: g1, item: bgp.neighbours, expect: fail, replace: ["lladdr 02:cc:cc:00:00:01 REACHABLE", " FAILED"]}
- {check: bgp.neigh, host: g1, item: bgp.neighbours, expect: pass, note: stale, replace: ["REACHABLE", "STALE"]}
- {check: bgp.neigh, host: g1, item: bgp.neighbours, expect: skipped, note: no entry, regex: [".*REACHABLE", ""],
   and: [{host: g1, item: bgp.summary, replace: ["01:55:33        2", "00:00:33   Active"]}]}
- {check: bgp.neigh, host: g1, item: bgp.neighbours, expect: unknown}

- {check: bgp.config, host: a1, item: topology.nsdb, at: g1, expect: fail, says: "64599", nodes: [{kind: Router, id: 5a7d6f1e-33c2-4d0e-90a2-17d1e0000001, set: {as_number: 64599}}]}
- {check: bgp.config, host: g1, item: bgp.sessions, expect: fail, says: "203.0.113.1", replace: ["Established, up for 01:55:33", "Idle"], and: [{host: g1, item: bgp.sessions, replace: [reset never, "reset 01:55:40,  Notification sent (OPEN Message Error/Bad Peer AS)"]}]}
- {check: bgp.config, host: g1, item: bgp.sessions, expect: pass, note: down for another reason, replace: ["Established, up for 01:55:33", "Idle"],
   and: [{host: g1, item: bgp.sessions, replace: ["Last reset never", "Last reset 01:55:40,  Notification sent (Hold Timer Expired)"]}]}
- {check: bgp.config, host: a1, item: topology.rest, at: g1, expect: fail, says: "203.0.113.1", note: the database has another number for the peer, fix: "eth2` on g1",
   replace: ['asNumber":64512', 'asNumber":64999']}
- {check: bgp.config, host: g1, item: bgp.sessions, expect: pass, note: it was shut down and enabled again, replace: ["Established, up for 01:55:33", "Idle"],
   and: [{host: g1, item: bgp.sessions, replace: ["Last reset never", "Last reset 00:00:05, due to Admin. shutdown"]}]}
- {check: bgp.config, host: g1, item: bgp.config, expect: unknown}

- {check: bgp.session, host: g1, item: bgp.summary, expect: fail, says: active, replace: ["01:55:33        2", "never    Active"]}
- {check: bgp.session, host: g1, item: bgp.summary, expect: info, replace: ["01:55:33        2", "never    Idle (Admin)"]}
- {check: bgp.session, host: g1, item: bgp.summary, expect: warn, note: just started, replace: ["01:55:33        2", "never    Active"],
   and: [{host: g1, item: agent.processes, replace: ["02:00:00 /usr/bin/java", "00:40 /usr/bin/java"]}]}
- {check: bgp.session, host: g1, item: bgp.sessions, expect: fail, says: OpenSent, note: lost between two commands,
   replace: ["Established, up for 01:55:33", "OpenSent"]}
- {check: bgp.session, host: g1, item: bgp.summary, expect: fail, note: every OPEN was refused, fix: Compare AS numbers, replace: ["01:55:33        2", "never    Active"],
   and: [{host: g1, item: bgp.sessions, replace: [Connections established 1, Connections established 0]}, {host: g1, item: bgp.sessions, regex: ['(Notifications: +)0', '\g<1>1']}]}
- {check: bgp.session, host: g1, item: bgp.summary, expect: unknown}

- {check: bgp.prefixes, host: g1, item: bgp.summary, expect: warn, replace: ["01:55:33        2", "01:55:33        0"]}
- {check: bgp.prefixes, host: g1, item: bgp.summary, expect: fail, replace: ["01:55:33        2", "01:55:33      200"]}
- {check: bgp.prefixes, host: g1, item: bgp.summary, expect: unknown}

- {check: bgp.routes.advertised, host: g1, item: bgp.routes, expect: fail, says: 198.51.100.0/24, replace: ["*> 198.51.100.0     0.0.0.0                  0         32768 i\n", ""]}
- {check: bgp.routes.advertised, host: g1, item: bgp.routes, expect: fail, note: not in use, replace: ["*> 198.51.100.0 ", "*  198.51.100.0 "]}
- {check: bgp.routes.advertised, host: g1, item: bgp.routes, expect: warn, note: only the other gateway tells, replace: ["*> 198.51.100.0     0.0.0.0                  0         32768 i\n", ""],
   and: [{host: a1, item: topology.rest}]}
- {check: bgp.routes.advertised, host: a1, item: topology.rest, at: g1, expect: fail, says: 198.51.101.0/24, replace: ["198.51.100.0", "198.51.101.0"]}
- {check: bgp.routes.advertised, host: g1, item: bgp.routes, expect: unknown}

- {check: bgp.redundancy, host: g1, item: bgp.summary, at: "", expect: warn, says: g1, replace: ["01:55:33        2", "never    Active"]}
- {check: bgp.redundancy, host: [g1, g2], item: bgp.summary, at: "", expect: fail, replace: ["01:55:33        2", "never    Active"]}
- {check: bgp.redundancy, host: [g1, g2], item: bgp.summary, at: "", expect: unknown}

- {check: vm.tap.name, host: c1, item: underlay.ip_link, expect: fail, fix: virsh list, replace: [" tap11f2c21f-6b:", " tap99f2c21f-6b:"]}
- {check: vm.tap.name, host: a1, item: topology.nsdb, at: c1, name: vnet7, expect: fail, note: the tap has the usual name,
   regex: [tap11f2c21f-6b, vnet7], fix: "tap11f2c21f-6b` on c1"}
- {check: vm.tap.name, host: c1, item: underlay.ip_link, expect: fail, note: one slip, replace: [" tap11f2c21f-6b:", " tap11f2c21f_6b:"], fix: "tap11f2c21f_6b` on c1"}
- {check: vm.tap.name, host: c1, item: underlay.ip_link, expect: unknown}

- {check: vm.guest.state, host: c1, item: vm.libvirt, expect: fail, says: created again, fix: virsh destroy, replace: ['"held":"yes"', '"held":"no"']}
- {check: vm.guest.state, host: c1, item: vm.libvirt, expect: unknown}
- &leftover {check: vm.port.leftover, host: c1, item: underlay.ip_link, nova: DELETED, expect: warn, says: was deleted, fix: openstack port delete,
             replace: [" tap11f2c21f-6b:", " tap99f2c21f-6b:"],
             and: [{host: c1, item: vm.libvirt, regex: ['^.*tap11f2c21f-6b.*\n', ""]},
                   {host: a1, item: topology.nsdb, nodes: [{kind: NeutronPort, add: {at: [11f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000], device_id: web1}}]}]}
- {<<: *leftover, nova: ACTIVE, expect: pass, says: "", fix: ""}
- {check: vm.port.leftover, host: a1, item: topology.rest, at: "", expect: unknown}
- {check: vm.guest.unique, host: c2, item: underlay.ip_link, expect: warn, says: runs on both c2 and c1, replace: &second_copy [tap12f2c21f-6b, tap11f2c21f-6b]}
- {check: vm.guest.unique, host: c2, item: underlay.ip_link, expect: pass, note: a migration, replace: *second_copy,
   and: [{host: c1, item: vm.libvirt, regex: ['"running","reason":"\w+"', '"paused","reason":"migration"']}]}
- {check: vm.guest.unique, host: a1, item: topology.rest, at: "", expect: unknown}
- {check: agent.bindings.flaps, host: a1, item: topology.nsdb, at: c1, expect: warn, says: inactive 5 times, nodes: [
  &flap {kind: history, add: &inactive {type: PortActive, at: [11f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000], deleted: {}, zxid: 1, time: 9000000, owner: null, state: ""}},
  {kind: history, add: {<<: *inactive, zxid: 2}}, {kind: history, add: {<<: *inactive, zxid: 3}}, {kind: history, add: {<<: *inactive, zxid: 4}},
  {kind: history, add: {<<: *inactive, zxid: 5}}],
   and: [&with_history {host: a1, item: topology.nsdb, replace: ['"listed":', '"history":{"after":0,"size":5,"since":0,"until":9060000,"reach":0,"searched":false},"listed":']}]}
- {check: agent.bindings.flaps, host: a1, item: topology.nsdb, at: c1, expect: pass, note: sessions that ended, and: [*with_history], nodes: [
  *flap, {kind: history, add: &expired {<<: *inactive, zxid: 2, state: expired}}, {kind: history, add: {<<: *expired, zxid: 3}},
  {kind: history, add: {<<: *expired, zxid: 4}}, {kind: history, add: {<<: *expired, zxid: 5}}]}
- {check: agent.bindings.flaps, host: a1, item: topology.rest, at: "", expect: unknown}
- {check: vm.transit, host: c1, item: vm.libvirt, expect: fail, says: has been migrating, fix: Leave its port, regex: &arriving ['"running","reason":"\w+"', '"paused","reason":"migration"']}
- {check: vm.transit, host: c1, item: vm.libvirt, expect: info, says: is migrating, regex: *arriving, and: [{host: a1, item: topology.nsdb, nodes: [{kind: changes, set: {mtime: 1795317240, owner: 513}}]}]}
- {check: vm.transit, host: c1, item: vm.libvirt, expect: unknown, says: since when, regex: *arriving, and: [{host: a1, item: topology.nsdb, nodes: [{kind: changes, remove: true}]}]}

- {check: vm.tap.up, host: c1, item: underlay.ip_link, expect: fail, replace: ["tap11f2c21f-6b: <BROADCAST,MULTICAST,UP,LOWER_UP>", "tap11f2c21f-6b: <BROADCAST,MULTICAST>"]}
- {check: vm.tap.up, host: c1, item: underlay.ip_link, expect: warn, replace: ["tap11f2c21f-6b: <BROADCAST,MULTICAST,UP,LOWER_UP>", "tap11f2c21f-6b: <NO-CARRIER,BROADCAST,MULTICAST,UP>"]}
- {check: vm.tap.up, host: c1, item: underlay.ip_link, expect: unknown}

- {check: vm.tap.datapath, host: c1, item: overlay.datapath, expect: fail, replace: ["'tap11f2c21f-6b'", "'tap99f2c21f-6b'"]}
- {check: vm.tap.datapath, host: c1, item: overlay.datapath, expect: unknown}

- {check: underlay.access.selinux, host: g1, item: underlay.security, expect: fail, says: bgpd name_bind,
   replace: ["### selinux\n0\n### apparmor\nY\nlibvirt-2f1e (enforce)\n### audit\n", "### selinux\n1\n### apparmor\nN\n### audit\ntype=AVC msg=audit(1795316247.123:456): avc:  denied  { name_bind } for  pid=1440 comm=\"bgpd\" src=179 scontext=system_u:system_r:zebra_t:s0 tcontext=system_u:object_r:bgp_port_t:s0 tclass=tcp_socket permissive=0\n"]}
- {check: underlay.access.selinux, host: g1, item: underlay.security, expect: warn, says: permissive,
   replace: ["### selinux\n0\n### apparmor\nY\nlibvirt-2f1e (enforce)\n### audit\n", "### selinux\n0\n### apparmor\nN\n### audit\ntype=AVC msg=audit(1795316247.123:456): avc:  denied  { name_bind } for  pid=1440 comm=\"bgpd\" src=179 scontext=system_u:system_r:zebra_t:s0 tcontext=system_u:object_r:bgp_port_t:s0 tclass=tcp_socket permissive=1\n"]}
- {check: underlay.access.selinux, host: g1, item: underlay.security, expect: pass, note: another program,
   replace: ["### selinux\n0\n### apparmor\nY\nlibvirt-2f1e (enforce)\n### audit\n", "### selinux\n1\n### apparmor\nN\n### audit\ntype=AVC msg=audit(1795316247.123:456): avc:  denied  { getattr } for  pid=1440 comm=\"logrotate\" scontext=system_u:system_r:logrotate_t:s0 tcontext=system_u:object_r:var_t:s0 tclass=file permissive=0\n"]}
- {check: underlay.access.selinux, host: g1, item: underlay.security, expect: pass, note: yesterday,
   replace: ["### selinux\n0\n### apparmor\nY\nlibvirt-2f1e (enforce)\n### audit\n", "### selinux\n1\n### apparmor\nN\n### audit\ntype=AVC msg=audit(1795216247.123:456): avc:  denied  { name_bind } for  pid=1440 comm=\"bgpd\" src=179 scontext=system_u:system_r:zebra_t:s0 tcontext=system_u:object_r:bgp_port_t:s0 tclass=tcp_socket permissive=0\n"]}
- {check: underlay.access.selinux, host: g1, item: underlay.security, expect: unknown}

- {check: underlay.access.apparmor, host: c1, item: underlay.kernel_log, expect: fail, says: qemu-system-x86 open,
   append: "[863000.000000] audit: type=1400 audit(1795316247.123:99): apparmor=\"DENIED\" operation=\"open\" profile=\"libvirt-2f1e\" name=\"/dev/net/tun\" pid=9 comm=\"qemu-system-x86\" requested_mask=\"rw\" denied_mask=\"rw\"\n"}
- {check: underlay.access.apparmor, host: c1, item: underlay.kernel_log, expect: warn, says: complain mode,
   append: "[863000.000000] audit: type=1400 audit(1795316247.123:99): apparmor=\"ALLOWED\" operation=\"open\" profile=\"libvirt-2f1e\" name=\"/dev/net/tun\" pid=9 comm=\"qemu-system-x86\" requested_mask=\"rw\" denied_mask=\"rw\"\n"}
- {check: underlay.access.apparmor, host: c1, item: underlay.kernel_log, expect: unknown, note: the log cannot be read}
- {check: underlay.access.apparmor, host: c1, item: underlay.security, expect: unknown}

- {check: underlay.process.state, host: c1, item: underlay.resources, expect: fail, says: "(PID 77) is stopped (state T)",
   append: "### halted\n/proc/77/status:State:\tT (stopped)\n", and: [&agent_77 {host: c1, item: agent.processes, text: "77 1 10:00 java org.midonet.midolman.Midolman\n"}]}
- {check: underlay.process.state, host: c1, item: underlay.resources, expect: info, says: state D,
   append: "### halted\n/proc/77/status:State:\tD (disk sleep)\n", and: [*agent_77]}
- {check: underlay.process.state, host: c1, item: underlay.resources, expect: pass, note: another process,
   append: "### halted\n/proc/78/status:State:\tT (stopped)\n", and: [*agent_77]}
- {check: underlay.process.state, host: c1, item: agent.processes, expect: unknown}

- {check: overlay.datapath.flows, host: c1, item: agent.settings, expect: fail, says: 50 flows, replace: ['max_flow_count"=20000', 'max_flow_count"=50']}
- {check: overlay.datapath.flows, host: c1, item: agent.settings, expect: warn, replace: ['max_flow_count"=20000', 'max_flow_count"=60']}
- {check: overlay.datapath.flows, host: c1, item: overlay.datapath, expect: unknown}

- {check: overlay.tunnel.udp_port, host: c1, item: agent.settings, expect: fail, says: "4790", replace: ['overlay_udp_port"=6677', 'overlay_udp_port"=4790']}
- {check: overlay.tunnel.udp_port, host: c1, item: agent.settings, expect: fail, says: hardware, replace: ['vtep_udp_port"=4789', 'vtep_udp_port"=6677']}
- {check: overlay.tunnel.udp_port, host: c1, item: agent.settings, expect: unknown}

- {check: api.auth, host: a1, item: topology.rest, expect: fail, says: "401", text: "### login\nHTTP/1.1 401 Unauthorized\n"}
- {check: api.auth, host: a1, item: topology.rest, expect: fail, note: Keystone is gone, says: cannot reach Keystone,
   text: "### login\nHTTP/1.1 401 Unauthorized\n\n{\"message\":\"Connection to Keystone failed\",\"code\":401}\n"}
- {check: api.auth, host: a1, item: topology.rest, expect: fail, note: a wrong password, says: rejects the user,
   text: "### login\nHTTP/1.1 401 Unauthorized\n\n{\"message\":\"KeystoneClient: keystone login creds not found auth: { tenantName: admin }\",\"code\":401}\n"}
- {check: api.auth, host: a1, item: topology.rest, expect: fail, note: the log knows better, says: "login to the API on a1; its log says",
   and: [{host: a1, item: api.log, append: "2026.11.22 12:13:37.000 ERROR [main] o.m.c.KeystoneClient Keystone is unavailable\n"}],
   text: "### login\nHTTP/1.1 401 Unauthorized\n\n{\"message\":\"Invalid Keystone credentials: {error={code=401}}\",\"code\":401}\n"}
- {check: api.auth, host: a1, item: topology.rest, expect: fail, note: Keystone refuses the API itself, says: own service account,
   text: "### login\nHTTP/1.1 200 OK\n### /hosts\nHTTP/1.1 401 Unauthorized\n\n{\"message\":\"Invalid Keystone credentials: {error={code=401}}\",\"code\":401}\n"}
- {check: api.auth, host: a1, item: topology.rest, expect: fail, note: Keystone hangs, says: when Keystone hangs, text: "### login\n",
   output: {exit_code: 1, stderr: "curl: (28) Operation timed out after 5003 milliseconds with 0 bytes received\n"}}
- {check: api.auth, host: a1, item: topology.rest, expect: unknown, text: "### login\n",
   output: {exit_code: 1, stderr: "curl: (7) Failed to connect to 10.0.0.1 port 8181: Connection refused\n"}}
- {check: api.auth, host: a1, item: topology.rest, expect: fail, note: no administrator, says: the admin role,
   text: "### login\nHTTP/1.1 200 OK\n### /hosts\nHTTP/1.1 401 Unauthorized\nContent-Type: application/vnd.org.midonet.Error-v1+json;charset=utf-8\n\n{\"code\":401}\n"}
- {check: api.auth, host: a1, item: api.http, expect: unknown}
- {check: api.auth, host: a1, item: api.keystone, round: 1, expect: fail, note: no login and no Keystone, says: cannot reach Keystone,
   text: "### token\nHTTP/1.1 401 Unauthorized\n\n{\"message\":\"Connection to Keystone failed\"}",
   and: [&no_login {host: a1, item: [topology.rest, topology.rules, topology.subnets, topology.host_bindings], text: ""}]}
- {check: api.auth, host: a1, item: api.keystone, round: 1, expect: fail, note: no login and no response, says: when Keystone hangs, text: "### token\n", and: [*no_login]}
- {check: api.auth, host: a1, item: api.keystone, round: 1, expect: pass, note: the made-up token is refused, text: "### token\nHTTP/1.1 401 Unauthorized\n", and: [*no_login]}

- {check: bgp.uplink.plugged, host: a1, item: topology.nsdb, at: g1, expect: fail, says: "port 203.0.113.14 of router MidoNet Provider Router is bound to eth2 but inactive (namespace bgp-14f2c21)", nodes: [{kind: PortActive, id: 14f2c21f, remove: true}]}
- {check: bgp.uplink.plugged, host: a1, item: topology.nsdb, at: g1, expect: fail, note: bound nowhere, says: "unbound uplink ports: 203.0.113.14 (namespace bgp-14f2c21)", nodes: [{kind: Port, id: 14f2c21f, set: {host_id: null, interface_name: null}}]}
- {check: bgp.uplink.plugged, host: a1, item: topology.nsdb, at: g1, expect: info, note: a gateway for which there is no port, nodes: [{kind: Port, id: 14f2c21f, remove: true}]}
- {check: bgp.uplink.plugged, host: a1, item: topology.nsdb, at: g1, expect: pass, note: another port of the router leads nowhere, nodes: [{kind: Port, add: {at: [99f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000], router_id: 5a7d6f1e-33c2-4d0e-90a2-17d1e0000001, port_mac: "02:bb:bb:00:00:09", port_address: 203.0.113.99, port_subnet: [203.0.113.99/24]}}]}
- {check: bgp.uplink.plugged, host: a1, item: topology.nsdb, at: g1, expect: skipped, says: not alive, nodes: [{kind: PortActive, id: 14f2c21f, remove: true}, {kind: HostAlive, id: 2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a14, remove: true}]}
- {check: bgp.uplink.plugged, host: a1, item: topology.rest, at: g1, expect: unknown, says: API}
- {check: bgp.uplink.plugged, host: a1, item: topology.rest, at: g1, expect: unknown, replace: ["### /hosts\n", "### /not_read\n"], and: [{host: a1, item: topology.rest, replace: ['"active":true', '"active":false']}]}

- {check: overlay.zone.shared, host: a1, item: topology.nsdb, at: c1, expect: fail, says: "c1 (in tz2) shares virtual networks but no tunnel zone with c2, c3", nodes: [&c1_in_tz2 {kind: TunnelZone, add: {at: [a1c9c3f5-1f0c-4d4b-8b22-0a5e4c0d0002], name: tz2, type: VXLAN, hosts: [{host_id: 2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a11, ip: 172.16.0.11}]}}],
   and: [&c1_not_in_tz1 {host: a1, item: topology.nsdb, replace: ['{"host_id":"2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a11","ip":"172.16.0.11"},', '']}]}
- {check: overlay.zone.shared, host: a1, item: topology.nsdb, at: c2, expect: pass, note: the others are more, nodes: [*c1_in_tz2], and: [*c1_not_in_tz1]}
- {check: overlay.zone.shared, host: a1, item: topology.nsdb, at: g1, expect: fail, note: a gateway, says: "c1, c2, c3", nodes: [{kind: TunnelZone, add: {at: [a1c9c3f5-1f0c-4d4b-8b22-0a5e4c0d0002], name: tz2, type: VXLAN, hosts: [{host_id: 2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a14, ip: 172.16.0.14}]}}],
   and: [{host: a1, item: topology.nsdb, replace: ['{"host_id":"2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a14","ip":"172.16.0.14"},', '']}]}
- {check: overlay.zone.shared, host: a1, item: topology.nsdb, at: c1, expect: pass, note: in both zones, nodes: [*c1_in_tz2]}
- {check: overlay.zone.shared, host: a1, item: topology.nsdb, at: c1, expect: pass, note: their VMs have nothing in common, nodes: [*c1_in_tz2, {kind: Network, add: {at: [7b1d2c3e-44d3-4e1f-91b3-28e2f0000001]}}, {kind: Port, id: 11f2c21f, set: {network_id: 7b1d2c3e-44d3-4e1f-91b3-28e2f0000001}}], and: [*c1_not_in_tz1]}
- {check: overlay.zone.shared, host: a1, item: topology.nsdb, at: c1, expect: unknown, note: nobody tells whose VMs are where, regex: ['^### Port\n[\s\S]*', ''],
   and: [*c1_not_in_tz1, {host: a1, item: topology.nsdb, nodes: [*c1_in_tz2]}]}
- {check: overlay.zone.shared, host: a1, item: topology.rest, at: c1, expect: pass, note: there is only one zone, replace: ["### /ports", "### /not_read"]}
- {check: overlay.zone.shared, host: a1, item: topology.rest, at: c1, expect: unknown, says: API}

- {check: topology.port.vm_admin, host: a1, item: topology.rest, at: c1, expect: fail, says: "c1 is cut off",
   replace: ['"11f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000","adminStateUp":true', '"11f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000","adminStateUp":false']}
- {check: topology.port.vm_admin, host: a1, item: topology.rest, at: c1, expect: pass, note: the VM is shut off,
   replace: ['"11f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000","adminStateUp":true', '"11f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000","adminStateUp":false'],
   and: [{host: c1, item: underlay.ip_link, replace: ["tap11f2c21f-6b: <BROADCAST,MULTICAST,UP,LOWER_UP>", "tap11f2c21f-6b: <NO-CARRIER,BROADCAST,MULTICAST,UP>"]}]}
- {check: topology.port.vm_admin, host: a1, item: topology.rest, at: "", expect: unknown}

- {check: topology.port.bound, host: a1, item: topology.nsdb, at: c1, expect: fail, says: "is bound to c2", nodes: [&bound_to_c2 {kind: Port, id: 11f2c21f, set: {host_id: 2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a12}}]}
- {check: topology.port.bound, host: a1, item: topology.nsdb, at: c1, expect: fail, says: "is not bound", nodes: [{kind: Port, id: 11f2c21f, set: {host_id: null, interface_name: null}}]}
- {check: topology.port.bound, host: a1, item: topology.nsdb, at: c1, expect: skipped, note: nobody is attached here, nodes: [*bound_to_c2],
   and: [{host: c1, item: underlay.ip_link, replace: ["tap11f2c21f-6b: <BROADCAST,MULTICAST,UP,LOWER_UP>", "tap11f2c21f-6b: <NO-CARRIER,BROADCAST,MULTICAST,UP>"]}]}
- {check: topology.port.bound, host: a1, item: topology.nsdb, at: c1, expect: skipped, note: the VM is in a transitional state, nodes: [*bound_to_c2],
   and: [{host: c2, item: underlay.ip_link, replace: ["tap12f2c21f-6b", "tap11f2c21f-6b"]}]}
- {check: topology.port.bound, host: a1, item: topology.nsdb, at: c1, expect: unknown, note: nobody knows the other host, says: was not collected, nodes: [{kind: Port, id: 11f2c21f, set: {host_id: 2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a99}}]}
- {check: topology.port.bound, host: c1, item: underlay.ip_link, expect: unknown}
- {check: topology.port.bound, host: a1, item: topology.rest, at: "", expect: unknown, says: API}

- {check: underlay.link.drops, host: c1, item: underlay.ip_link, round: 2, expect: fail, says: missed 999, regex: [" 18000 +0 +0 ", " 18000 0 999 "]}
- {check: underlay.link.drops, host: c1, item: underlay.ip_link, round: 2, expect: warn, regex: [" 18000 +0 +0 ", " 18000 0 140 "]}
- {check: underlay.link.drops, host: c1, item: underlay.ip_link, round: 2, expect: pass, note: what nobody wants, regex: [" 18000 +0 +0 ", " 18000 0 90 "]}
- {check: underlay.link.drops, host: c1, item: underlay.ip_link, round: 2, text: "", expect: skipped, says: second sample}
- {check: underlay.link.drops, host: c1, item: underlay.ip_link, expect: unknown}

- {check: underlay.kernel.messages, host: c1, item: underlay.kernel_log, expect: fail, says: "killed qemu-system-x86 15 min ago",
   append: "[863100.000000] Out of memory: Kill process 4321 (qemu-system-x86) score 901 or sacrifice child\n"}
- {check: underlay.kernel.messages, host: c1, item: underlay.kernel_log, expect: pass, note: another program,
   append: "[863100.000000] Out of memory: Kill process 4321 (mysqld) score 901 or sacrifice child\n"}
- {check: underlay.kernel.messages, host: c1, item: underlay.kernel_log, expect: info, says: the network card eth1 stopped sending,
   append: "[863100.000000] NETDEV WATCHDOG: eth1 (ixgbe): transmit queue 3 timed out\n"}
- {check: underlay.kernel.messages, host: c1, item: underlay.kernel_log, expect: pass, note: days ago,
   append: "[263100.000000] Out of memory: Kill process 4321 (qemu-system-x86) score 901 or sacrifice child\n"}
- {check: underlay.kernel.messages, host: g1, item: underlay.kernel_log, expect: warn, note: it runs again, says: killed bgpd,
   append: "[863100.000000] Out of memory: Kill process 4321 (bgpd) score 901 or sacrifice child\n"}
- {check: underlay.kernel.messages, host: c1, item: underlay.kernel_log, expect: unknown}

- {check: underlay.kernel.log, host: c1, item: underlay.kernel_log, expect: warn, says: firmware error,
   append: "[863970.000000] eth1: firmware error\n[863980.000000] eth1: firmware error\n[863990.000000] eth1: firmware error\n"}
- {check: underlay.kernel.log, host: c1, item: underlay.kernel_log, expect: info, note: not about the network,
   append: "[863970.000000] usb: firmware error\n[863980.000000] usb: firmware error\n[863990.000000] usb: firmware error\n"}
- {check: underlay.kernel.log, host: c1, item: underlay.kernel_log, expect: unknown}

- {check: underlay.name.resolves, host: c1, item: underlay.names, expect: fail, says: zk.example.org, append: "### zk.example.org\n"}
- {check: underlay.name.resolves, host: c1, item: underlay.names, expect: warn, says: own name, replace: ["172.16.0.11     c1\n", ""]}
- {check: underlay.name.resolves, host: c1, item: underlay.names, expect: unknown}

- {check: underlay.time.sources, host: c1, item: underlay.time_daemon, expect: warn, says: time sources is responding, regex: ['(?s)^\^\*.*41ms', "^? 10.0.0.1                      0   6     0     -     +0ns[   +0ns] +/-    0ns"]}
- {check: underlay.time.sources, host: c1, item: underlay.time_daemon, expect: warn, says: fewer than 4, replace: ["3   6   377", "3   6   301"]}
- {check: underlay.time.sources, host: c1, item: underlay.time_daemon, expect: pass, note: one is lost, replace: ["3   6   377", "3   6   367"]}
- {check: underlay.time.sources, host: c1, item: underlay.time_daemon, expect: skipped, note: timesyncd, text: "### chronyc\n### ntpq\n### timedatectl\n      Local time: Sun 2026-11-22 12:14:07 JST\n  Universal time: Sun 2026-11-22 03:14:07 UTC\n        RTC time: Sun 2026-11-22 03:14:07\n       Time zone: Asia/Tokyo (JST, +0900)\n Network time on: yes\nNTP synchronized: yes\n RTC in local TZ: no\n"}
- {check: underlay.time.sources, host: c1, item: underlay.time_daemon, expect: unknown}

- {check: bgp.listen, host: g1, item: underlay.sockets, expect: fail, says: "179", regex: ['.*:179 .*\n', ""]}
- {check: bgp.listen, host: g1, item: underlay.sockets, expect: unknown}
- {check: bgp.listen, host: g1, item: bgp.namespaces, expect: skipped, regex: ['.*/quagga/bgpd .*\n', ""]}

- {check: bgp.session.stable, host: g1, item: bgp.sessions, expect: fail, says: "lost 9 times", replace: ["established 1; dropped 0", "established 10; dropped 9"],
   and: [{host: g1, item: bgp.summary, replace: ["01:55:33        2", "00:15:00        2"]}]}
- {check: bgp.session.stable, host: g1, item: bgp.sessions, expect: pass, note: it flapped hours ago, replace: ["established 1; dropped 0", "established 10; dropped 9"]}
- {check: bgp.session.stable, host: g1, item: bgp.summary, expect: warn, says: 5 min old, replace: ["01:55:33        2", "00:05:00        2"]}
- {check: bgp.session.stable, host: g1, item: bgp.summary, expect: skipped, replace: ["01:55:33        2", "01:55:33        Active"]}
- {check: bgp.session.stable, host: g1, item: bgp.sessions, expect: unknown, and: [{host: g1, item: bgp.summary, replace: ["01:55:33        2", "00:15:00        2"]}]}

- {check: bgp.routes.default, host: g1, item: bgp.routes, expect: warn, says: no default route, replace: ["*> 0.0.0.0          203.0.113.1              0             0 64512 i\n", ""]}
- {check: bgp.routes.default, host: g1, item: bgp.routes, expect: warn, note: it is there and not in use, replace: ["*> 0.0.0.0 ", "*  0.0.0.0 "]}
- {check: bgp.routes.default, host: g1, item: bgp.summary, expect: skipped, replace: ["01:55:33        2", "01:55:33        Active"]}
- {check: bgp.routes.default, host: g1, item: bgp.routes, expect: unknown}

- {check: underlay.port.conflict, host: c1, item: underlay.sockets, expect: fail, says: "6677 (java)", regex: ['\*:6677 .*', '*:6677 *:* users:(("java",pid=99,fd=5))']}
- {check: underlay.port.conflict, host: c1, item: underlay.sockets, expect: unknown}

- {check: underlay.conflict.ovs_vswitchd, host: c1, item: overlay.datapath, expect: fail, says: "attached to brq3f", replace: ["'tap11f2c21f-6b'", "'tap99f2c21f-6b'"],
   and: [{host: c1, item: underlay.ip_link, replace: ["mtu 65000 qdisc fq_codel master midonet", "mtu 65000 qdisc fq_codel master brq3f"]}]}
- {check: underlay.conflict.ovs_vswitchd, host: c1, item: underlay.ip_link, expect: pass, note: the datapath is shown as its master,
   replace: ["mtu 65000 qdisc fq_codel master midonet", "mtu 65000 qdisc fq_codel master ovs-system"]}
- {check: underlay.conflict.ovs_vswitchd, host: c1, item: overlay.datapath, expect: unknown}

- {check: overlay.tunnel.traffic, host: c1, item: overlay.datapath, round: 2, expect: warn, says: sent 2000 packets and received none, replace: ["VXLan Stats{rxPackets=2000", "VXLan Stats{rxPackets=1000"]}
- {check: overlay.tunnel.traffic, host: g1, item: overlay.datapath, round: 2, expect: skipped, note: a gateway, replace: ["VXLan Stats{rxPackets=2000", "VXLan Stats{rxPackets=1000"]}
- {check: overlay.tunnel.traffic, host: c1, item: overlay.datapath, expect: skipped, note: an idle port, regex: ['xPackets=\d+', 'xPackets=7']}
- {check: overlay.tunnel.traffic, host: c1, item: overlay.datapath, expect: unknown}

- {check: overlay.tunnel.balance, host: [c1, c2, c3, g1, g2], at: c1, item: overlay.datapath, round: 2, expect: unknown, says: no host received any, replace: ["VXLan Stats{rxPackets=2000", "VXLan Stats{rxPackets=1000"]}
- {check: overlay.tunnel.balance, host: c1, at: "", item: overlay.datapath, expect: skipped}

# c1 has 172.16.0.11, c2 172.16.0.12.
- {check: overlay.tunnel.delivery, host: c2, item: overlay.datapath, round: 2, at: c1, name: 172.16.0.12, expect: fail, says: c2 received none of 300 tunnel packets, note: what was seen before is all there is,
   replace: ["172.16.0.11 from 1 600 840000 600 1400 0 864019600", "172.16.0.11 from 1 300 420000 300 1400 0 864009600"]}
- {check: overlay.tunnel.delivery, host: c2, item: overlay.datapath, round: 2, at: c1, name: 172.16.0.12, expect: fail, note: its flows ended and none were made, replace: ["172.16.0.11 from 1 600 840000 600 1400 0 864019600\n", ""],
   and: [{host: c2, item: overlay.datapath, round: 1, replace: ["172.16.0.11 from 1 300 420000 300 1400 0 864009600", "172.16.0.11 from 1 300 420000 300 1400 0 864000000"]}]}
- {check: overlay.tunnel.delivery, host: c2, item: overlay.datapath, round: 2, at: c1, name: 172.16.0.12, expect: unknown, note: and nothing is sent any more, says: expired, replace: ["172.16.0.11 from 1 600 840000 600 1400 0 864019600\n", ""],
   and: [{host: c1, item: overlay.datapath, round: 2, replace: ["172.16.0.12 to 1 600 840000 600 1400 0 864019600", "172.16.0.12 to 1 600 840000 600 1400 0 864012600"]}]}
- {check: overlay.tunnel.delivery, host: c2, item: overlay.datapath, round: 2, at: c1, name: 172.16.0.12, expect: unknown, note: in a record of two runs, says: at a different time,
   replace: ["172.16.0.11 from 1 600 840000 600 1400 0 864019600", "172.16.0.11 from 1 300 420000 300 1400 0 864009600"], clock: {skew_s: -15, skew_error_s: 0.002}}
- {check: overlay.tunnel.delivery, host: c2, item: overlay.datapath, round: 2, at: c1, name: 172.16.0.12, expect: info, note: too few were sent, says: too few to show,
   replace: ["172.16.0.11 from 1 600 840000 600 1400 0 864019600", "172.16.0.11 from 1 300 420000 300 1400 0 864009600"],
   and: [{host: c1, item: overlay.datapath, round: 2, replace: ["172.16.0.12 to 1 600 840000", "172.16.0.12 to 1 302 422800"]}]}
- {check: overlay.tunnel.delivery, host: c2, item: overlay.datapath, at: c1, name: 172.16.0.12, expect: unknown}

- {check: overlay.tunnel.large, host: c2, item: overlay.datapath, at: c1, name: 172.16.0.12, expect: fail, says: received only small ones, round: 2, replace: ["172.16.0.11 from 1 600 840000 600 1400", "172.16.0.11 from 1 400 40000 0 100"],
   and: [{host: c2, item: overlay.datapath, round: 1, replace: ["172.16.0.11 from 1 300 420000 300 1400", "172.16.0.11 from 1 200 20000 0 100"]}]}
- {check: overlay.tunnel.large, host: c2, item: overlay.datapath, at: c1, name: 172.16.0.12, expect: skipped, note: the flow that had them ended, round: 2, replace: ["172.16.0.11 from 1 600 840000 600 1400", "172.16.0.11 from 1 400 40000 0 100"]}
- {check: overlay.tunnel.large, host: c2, item: overlay.datapath, round: 2, at: c1, name: 172.16.0.12, expect: pass, note: large and small packets share the receiver's flow,
   replace: ["172.16.0.11 from 1 600 840000 600 1400", "172.16.0.11 from 1 3600 1140000 0 317"],
   and: [{host: c1, item: overlay.datapath, round: 2, replace: ["172.16.0.12 to 1 600 840000", "172.16.0.12 to 2 3600 1140000"]}]}
- {check: overlay.tunnel.large, host: c2, item: overlay.datapath, at: c1, name: 172.16.0.12, expect: unknown}

- {check: overlay.tunnel.destination, host: c2, item: overlay.datapath, round: 2, at: c1, name: 172.16.0.12, expect: fail, says: which drops them, replace: ["172.16.0.11 from 1 600 840000 600 1400 0", "172.16.0.11 from 1 600 840000 600 1400 300"]}
- {check: overlay.tunnel.destination, host: c2, item: overlay.datapath, round: 2, at: c1, name: 172.16.0.12, expect: unknown, says: stopped there,
   replace: ["172.16.0.11 from 1 600 840000 600 1400 0", "172.16.0.11 from 1 600 840000 600 1400 300"],
   and: [{host: c2, item: vm.libvirt, append: "{\"domain\":\"d\",\"process\":\"none\",\"interfaces\":[{\"tap\":\"tap9\"}]}\n"}]}
- {check: overlay.tunnel.destination, host: c1, item: overlay.datapath, name: 172.16.9.9, expect: fail, says: not in any tunnel zone, replace: ["172.16.0.12 to", "172.16.9.9 to"]}
- {check: overlay.tunnel.destination, host: c2, item: overlay.datapath, at: c1, name: 172.16.0.12, expect: unknown}

- {check: overlay.tunnel.tested, host: c1, item: overlay.datapath, at: "", expect: info, says: the others had no active flow, replace: ["172.16.0.12 to", "172.16.0.12 from"], and: [{host: c2, item: overlay.datapath, replace: ["172.16.0.11 to", "172.16.0.11 from"]}]}
- {check: overlay.tunnel.tested, host: a1, item: topology.rest, at: "", expect: unknown}

- {check: overlay.flow.output_port, host: c1, item: overlay.datapath, round: 2, expect: fail, says: to port 9, replace: ["at 86402000\n", "at 86402000\nport 9 gone 900\n"],
   and: [{host: c1, item: overlay.datapath, round: 1, replace: ["at 86401000\n", "at 86401000\nport 9 gone 100\n"]}]}
- {check: overlay.flow.output_port, host: c1, item: overlay.datapath, round: 2, expect: pass, note: in one sample only, replace: ["at 86402000\n", "at 86402000\nport 9 gone 900\n"]}
- {check: overlay.flow.output_port, host: c1, item: overlay.datapath, expect: unknown, says: 1300000 flows, replace: [50 of 50, 0 of 1300000]}
- {check: overlay.flow.drops, host: c1, item: overlay.datapath, round: 2, expect: info, says: from tap, replace: ["at 86402000\n", "at 86402000\nport 6 drops 900\n"],
   and: [{host: c1, item: overlay.datapath, round: 1, replace: ["at 86401000\n", "at 86401000\nport 6 drops 100\n"]}]}
- {check: overlay.flow.drops, host: c1, item: overlay.datapath, round: 2, expect: pass, note: in one sample only, replace: ["at 86402000\n", "at 86402000\nport 6 drops 900\n"]}
- {check: overlay.flow.drops, host: c1, item: overlay.datapath, expect: unknown, says: 1300000 flows, replace: [50 of 50, 0 of 1300000]}

# Neutron's lists have no spaces and MidoNet's copies do, so that a case can change either.
- &neutron
  check: topology.sync
  host: a1
  item: topology.neutron
  round: 1
  at: ""
  expect: pass
  text: |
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
- {check: topology.sync, host: a1, item: topology.neutron, at: c1, expect: fail, says: "has MAC address fa:16:3e:00:00:99 in Neutron", replace: ['":"fa:16:3e:00:00:c1', '":"fa:16:3e:00:00:99'], and: [*neutron]}
- {check: topology.sync, host: a1, item: topology.neutron, at: c1, expect: fail, says: is bound to c2 in Neutron but to c1, replace: ['":"c1"', '":"c2.example.org"'], and: [*neutron]}
- {check: topology.sync, host: a1, item: topology.neutron, at: c1, expect: fail, says: "but none in MidoNet", replace: ['"port_id": ', '"unused": '], and: [*neutron]}
- {check: topology.sync, host: a1, item: topology.neutron, at: c1, expect: fail, says: has no port in Neutron, replace: ['"port_id":"', '"unused":"'], and: [*neutron]}
- {check: topology.sync, host: a1, item: topology.neutron, at: "", expect: warn, says: exists in Neutron but not in MidoNet, replace: ['"security_group_rules": ', '"unused": '], and: [*neutron]}
- {check: topology.sync, host: a1, item: topology.neutron, at: "", expect: warn, says: network b exists in MidoNet but not in Neutron, replace: [' "midonet"}', ' "midonet"}, {"id": "b"}'], and: [*neutron]}
- {check: topology.sync, host: a1, item: topology.neutron, at: "", name: networks, expect: pass, note: of another driver, replace: [':"midonet"}', ':"midonet"},{"id":"b","provider:network_type":"vlan"}'], and: [*neutron]}
- {check: topology.sync, host: a1, item: topology.neutron, at: "", expect: unknown, says: see only one project, replace: ['"id": "11f2', '"tenant_id": "other", "id": "99f2'], and: [*neutron]}
- {check: topology.sync, host: a1, item: topology.neutron, at: "", name: networks, expect: pass, note: deleted meanwhile, replace: [' "midonet"}', ' "midonet"}, {"id": "b"}'], and: [*neutron, {host: a1, item: topology.neutron, replace: ["changing\n", "changing\nb\n"]}]}
- {check: topology.sync, host: a1, item: topology.neutron, at: "", expect: warn, note: in error and of another driver, says: network b is in state ERROR, fix: log of neutron-server, replace: [':"midonet"}', ':"midonet"},{"id":"b","provider:network_type":"vlan","status":"ERROR"}'], and: [*neutron]}
- {check: topology.sync, host: a1, item: topology.neutron, at: "", name: networks, expect: pass, note: in error but changing, replace: [':"midonet"}', ':"midonet"},{"id":"b","provider:network_type":"vlan","status":"ERROR"}'], and: [*neutron, {host: a1, item: topology.neutron, replace: ["changing\n", "changing\nb\n"]}]}
- {check: topology.sync, host: a1, item: topology.neutron, at: "", expect: unknown, says: no network in common, replace: ["### networks\n[{\"id\":\"", "### networks\n[{\"id\":\"x"], and: [*neutron]}
- {check: topology.sync, host: a1, item: topology.neutron, at: "", expect: unknown, note: a list that was cut, replace: ["]}]\n### security_groups", "\n### security_groups"], and: [*neutron]}

- {check: topology.sg.chains, host: a1, item: topology.rest, at: "", expect: fail, says: "(chain 11f2c21f", regex: ['\{"id":"11f2c21f-6b3a-1f5e[^}]*\},', ""], and: [{host: a1, item: topology.rules, replace: ["### /chains/11f2c21f-6b3a-1f5e", "### /gone/"]}]}
- {check: topology.sg.chains, host: a1, item: topology.rest, at: "", expect: unknown}

- {check: topology.translation, host: a1, item: topology.neutron_copy, at: "", expect: fail, says: "has a gateway in Neutron, but no port", text: "### /neutron/routers\nHTTP/1.1 200 OK\n\n[{\"id\":\"5a7d6f1e-33c2-4d0e-90a2-17d1e0000002\",\"gw_port_id\":\"5a7d6f1e-33c2-4d0e-90a2-17d1e0000009\"}]\n", and: &linked [{host: a1, item: topology.rest, regex: ['(### /ports\n[^\[]*\[)', '\1{"type":"Router","id":"5a7d6f1e-33c2-4d0e-90a2-17d1e0000009","adminStateUp":true,"deviceId":"5a7d6f1e-33c2-4d0e-90a2-17d1e0000002"},{"type":"Router","id":"7","peerId":"8","adminStateUp":true,"deviceId":"5a7d6f1e-33c2-4d0e-90a2-17d1e0000002"},{"type":"Bridge","id":"8","peerId":"7","adminStateUp":true,"deviceId":"6b1d2c3e-44d3-4e1f-91b3-28e2f0000001"},']}]}
- {check: topology.translation, host: a1, item: topology.neutron_copy, at: "", expect: pass, text: "### /neutron/ports\nHTTP/1.1 200 OK\n\n[{\"id\":\"8\",\"device_owner\":\"network:dhcp\"}]\n", and: *linked}
- {check: topology.translation, host: a1, item: topology.rest, at: "", expect: unknown}

- {check: topology.promises, host: a1, item: topology.neutron_copy, at: "", expect: info, says: "some paths were not simulated", text: "### /neutron/ports\nHTTP/1.1 200 OK\n\n[{\"id\":\"11f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000\",\"mac_address\":\"fa:16:3e:00:00:c1\",\"fixed_ips\":[{\"ip_address\":\"10.9.0.11\"}]}]\n", and: [{host: a1, item: topology.rest, regex: ['(### /ports\n[^\[]*\[)', '\1{"type":"Router","id":"7","peerId":"8","adminStateUp":true,"deviceId":"5a7d6f1e-33c2-4d0e-90a2-17d1e0000001","portAddress":"10.9.0.1","portMac":"02:00:00:00:00:07","networkAddress":"10.9.0.0","networkLength":24},{"type":"Bridge","id":"8","peerId":"7","adminStateUp":true,"deviceId":"6b1d2c3e-44d3-4e1f-91b3-28e2f0000001"},']}, {host: a1, item: topology.rules, replace: ["### /chains/11f2c21f-6b3a-1f5e", "### /gone/"]}]}
- {check: topology.promises, host: a1, item: topology.rest, at: "", expect: unknown}

- {check: topology.sg.leftovers, host: a1, item: topology.neutron_copy, at: "", expect: warn, says: "10.9.0.77 in", text: "### /neutron/ports\nHTTP/1.1 200 OK\n\n[{\"id\":\"8\",\"device_owner\":\"network:dhcp\"}]\n### /neutron/security_groups\nHTTP/1.1 200 OK\n\n[{\"id\":\"5a7d6f1e-33c2-4d0e-90a2-17d1e0000077\",\"security_group_rules\":[{\"id\":\"9\",\"remote_group_id\":\"5a7d6f1e-33c2-4d0e-90a2-17d1e0000077\"}]}]\n", and: [{host: a1, item: topology.rules, regex: ['\Z', '\n### /ip_addr_groups/5a7d6f1e-33c2-4d0e-90a2-17d1e0000077/ip_addrs\nHTTP/1.1 200 OK\n\n[{"addr":"10.9.0.77"}]\n']}]}
- {check: topology.sg.leftovers, host: a1, item: topology.neutron_copy, at: "", expect: pass, text: "### /neutron/ports\nHTTP/1.1 200 OK\n\n[{\"id\":\"8\",\"device_owner\":\"network:dhcp\"}]\n", and: *linked}
- {check: topology.sg.leftovers, host: a1, item: topology.rest, at: "", expect: unknown}

- {check: topology.disabled, host: a1, item: topology.rest, at: "", expect: warn, says: "network tenant-net is administratively down", replace: ['"name":"tenant-net","adminStateUp":true', '"name":"tenant-net","adminStateUp":false']}
- {check: topology.disabled, host: a1, item: topology.rest, at: "", expect: unknown}

- {check: topology.dead_ends, host: a1, item: topology.rules, at: "", expect: info, says: "has a blackhole route for 10.9.0.1/32", regex: ['("dstNetworkAddr":"10.9.0.1"[^}]*)"Local"', '\1"BlackHole"'], and: *linked}
- {check: topology.dead_ends, host: a1, item: topology.rules, at: "", expect: warn, says: "via 10.9.0.99, through a port that is not connected", regex: ['0003"(,"attributes"[^}]*"10.9.0.1"[^}]*"nextHopGateway":)null([^}]*)"Local"', '0009"\1"10.9.0.99"\2"Normal"'], and: *linked}
- {check: topology.dead_ends, host: a1, item: topology.rest, at: "", expect: unknown}

- {check: topology.pools, host: a1, item: topology.neutron_copy, at: "", name: tenant, expect: warn, says: a new VM, text: "### /neutron/ports\nHTTP/1.1 200 OK\n\n[{\"id\":\"8\",\"network_id\":\"7\",\"device_owner\":\"compute:nova\",\"fixed_ips\":[{\"ip_address\":\"10.9.0.2\"}]}]\n### /neutron/subnets\nHTTP/1.1 200 OK\n\n[{\"id\":\"9\",\"network_id\":\"7\",\"cidr\":\"10.9.0.0/24\",\"allocation_pools\":[{\"start\":\"10.9.0.2\",\"end\":\"10.9.0.2\"}]}]\n"}
- {check: topology.pools, host: a1, item: topology.neutron_copy, at: "", name: tenant, expect: pass, text: "### /neutron/ports\nHTTP/1.1 200 OK\n\n[{\"id\":\"8\",\"network_id\":\"7\",\"device_owner\":\"compute:nova\",\"fixed_ips\":[{\"ip_address\":\"10.9.0.2\"}]}]\n### /neutron/subnets\nHTTP/1.1 200 OK\n\n[{\"id\":\"9\",\"network_id\":\"7\",\"cidr\":\"10.9.0.0/24\",\"allocation_pools\":[{\"start\":\"10.9.0.2\",\"end\":\"10.9.0.3\"}]}]\n"}
- {check: topology.pools, host: a1, item: topology.neutron_copy, at: "", expect: skipped, text: "### /neutron/ports\nHTTP/1.1 200 OK\n\n[{\"id\":\"8\",\"network_id\":\"7\",\"device_owner\":\"compute:nova\",\"fixed_ips\":[{\"ip_address\":\"10.9.0.2\"}]}]\n### /neutron/subnets\nHTTP/1.1 200 OK\n\n[{\"id\":\"9\",\"network_id\":\"7\",\"cidr\":\"10.9.0.0/24\",\"allocation_pools\":[{\"start\":\"10.9.0.2\",\"end\":null}]}]\n"}
- {check: topology.pools, host: a1, item: topology.rest, at: "", expect: unknown}

# The tenant's router gets a load balancer with one member.
- {check: topology.load_balancers, host: a1, item: topology.nsdb, at: "", expect: pass, nodes: [
  &balanced {kind: Router, id: 5a7d6f1e-33c2-4d0e-90a2-17d1e0000002, set: {load_balancer_id: lb}},
  &balancer {kind: LoadBalancer, add: {at: [lb], admin_state_up: true, pool_ids: [pool]}},
  &pool {kind: Pool, add: {at: [pool], admin_state_up: true, load_balancer_id: lb, pool_member_ids: [member], vip_ids: [vip]}},
  &vip {kind: Vip, add: {at: [vip], admin_state_up: true, pool_id: pool, address: 10.9.0.100, protocol_port: 80}},
  &member {kind: PoolMember, add: {at: [member], admin_state_up: true, pool_id: pool, status: ACTIVE, address: 10.9.0.11, protocol_port: 80, weight: 1}}]}
- {check: topology.load_balancers, host: a1, item: topology.nsdb, at: "", expect: warn, says: loses the connections to port 80,
   nodes: [*balanced, *balancer, *pool, *vip, *member, {kind: PoolMember, set: {status: INACTIVE}}]}
- {check: topology.load_balancers, host: a1, item: topology.nsdb, at: "", expect: fail, says: does not notice dead members,
   nodes: [*balanced, *balancer, *pool, *vip, *member, {kind: Pool, set: {health_monitor_id: monitor, mapping_status: ERROR}}]}
- {check: topology.load_balancers, host: a1, item: topology.rest, at: "", expect: unknown}

# The tenant's router gets a VPN, whose container has no host at first.
- {check: topology.vpns, host: a1, item: topology.nsdb, at: "", expect: fail, says: no host runs its container, nodes: &unscheduled_vpn [
  {kind: Router, id: 5a7d6f1e-33c2-4d0e-90a2-17d1e0000002, set: {port_ids: [5a7d6f1e-33c2-4d0e-90a2-17d1e0000003, vpn]}},
  {kind: Port, add: {at: [vpn], router_id: 5a7d6f1e-33c2-4d0e-90a2-17d1e0000002, port_subnet: [169.254.0.1/30], port_address: 169.254.0.1, port_mac: "ac:ca:ba:1d:8a:29", route_ids: [to-peer], service_container_id: ipsec}},
  {kind: Route, add: {at: [to-peer], src_subnet: 10.9.0.0/16, dst_subnet: 10.8.0.0/24, next_hop: PORT, next_hop_port_id: vpn, next_hop_gateway: 169.254.0.2}},
  {kind: ServiceContainer, add: {at: [ipsec], port_id: vpn, service_type: IPSEC}}]}
- {check: topology.containers, host: a1, item: topology.nsdb, at: "", expect: fail, fix: container-weight, nodes: *unscheduled_vpn}
- {check: topology.vpns, host: a1, item: topology.nsdb, at: "", expect: pass, and: &scheduled_vpn [
  {host: a1, item: topology.nsdb, nodes: *unscheduled_vpn},
  {host: a1, item: topology.nsdb, nodes: [{kind: Port, id: vpn, set: {host_id: 2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a11, interface_name: vpn-1}}]}],
   nodes: [{kind: ContainerStatus, add: {at: [2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a11, ipsec], status_code: RUNNING, status_message: "000 a: 10.9.0.0/16===203.0.113.10...198.51.100.9===10.8.0.0/24; erouted; eroute owner: #2"}}]}
- {check: topology.containers, host: a1, item: topology.nsdb, at: "", expect: pass, and: *scheduled_vpn, nodes: []}
- {check: topology.vpns, host: a1, item: topology.rest, at: "", expect: unknown}
- {check: topology.containers, host: a1, item: topology.rest, at: "", expect: unknown}

- {check: topology.coverage, host: a1, item: topology.nsdb, round: 1, at: "", expect: info, says: "could read NSDB: a1: no Python", text: "",
   output: {state: failed, exit_code: 69, stderr: no Python}, and: [{host: a1, item: topology.rules, append: ""}]}
- {check: topology.coverage, host: a1, item: topology.rules, at: "", expect: unknown, says: "tables of 1 of 1 networks could not be read", replace: ["/mac_table", "/not_read"]}
- {check: topology.coverage, host: a1, item: topology.rest, at: "", expect: unknown}

- {check: topology.nodes, host: a1, item: topology.nsdb, round: 1, at: "", expect: pass, text: "### reading\n{\"type\": \"v5\", \"listed\": {\"Chain\": 1}}\n### Chain\n[{\"at\": [\"77e1\"]}]\n"}
- {check: topology.nodes, host: a1, item: topology.nsdb, round: 1, at: "", expect: fail, says: "Chain 77e1 in NSDB is cut or malformed", text: "### reading\n{\"type\": \"v5\", \"listed\": {\"Chain\": 1}}\n### Chain\n[{\"malformed\": true, \"at\": [\"77e1\"]}]\n"}
- {check: topology.nodes, host: a1, item: topology.nsdb, round: 1, at: "", expect: warn, text: "### reading\n{\"type\": \"v5\", \"listed\": {\"TraceRequest\": 1}}\n### TraceRequest\n[{\"malformed\": true, \"at\": [\"77e1\"]}]\n"}
- {check: topology.nodes, host: a1, host_state: not_reached, at: "", expect: unknown}

- {check: overlay.mtu.dhcp, host: a1, item: topology.subnets, at: c1, expect: fail, says: "an MTU of 1500", replace: ['"interfaceMTU":null', '"interfaceMTU": 1500'], and: [{host: c1, item: agent.packages, replace: ["midolman 5.2.2", "midolman 2:2015.06.1-1"]}]}
- {check: overlay.mtu.dhcp, host: a1, item: topology.subnets, at: c1, expect: pass, note: the agent tells no more than it has room for, replace: ['"interfaceMTU":null', '"interfaceMTU": 1500']}
- {check: overlay.mtu.dhcp, host: c1, item: underlay.ip_link, expect: fail, note: an agent that does not look at its interface, says: "1450; tunnels over eth1, with MTU 1400", replace: ["LOWER_UP> mtu 1500", "LOWER_UP> mtu 1400"], and: [{host: c1, item: agent.packages, replace: ["midolman 5.2.2", "midolman 2:2015.06.1-1"]}]}
- {check: overlay.mtu.dhcp, host: c1, item: agent.packages, expect: pass, note: in the older generation, replace: ["midolman 5.2.2", "midolman 2:2015.06.1-1"]}
- {check: overlay.mtu.dhcp, host: a1, item: topology.subnets, at: c1, expect: unknown, and: [{host: c1, item: agent.packages, replace: ["midolman 5.2.2", "midolman 2:2015.06.1-1"]}]}
- {check: overlay.mtu.dhcp, host: c1, item: underlay.ip_link, expect: unknown}
- {check: overlay.mtu.dhcp, host: c1, item: underlay.ip_link, expect: pass, note: the subnet has less than the agent, replace: ["LOWER_UP> mtu 1500", "LOWER_UP> mtu 1400"], and: [{host: c1, item: agent.packages, replace: ["midolman 5.2.2", "midolman 2:2015.06.1-1"]}, {host: a1, item: topology.subnets, replace: ['"interfaceMTU":null', '"interfaceMTU": 1350']}]}
- {check: overlay.mtu.dhcp, host: c1, item: agent.settings, expect: unknown, note: what the agent works out is not known, and: [{host: c1, item: agent.packages, replace: ["midolman 5.2.2", "midolman 2:2015.06.1-1"]}]}

- {check: topology.router.bgp, host: a1, item: topology.rest, at: "", expect: pass, note: it has a default route, regex: &no_peer ['(BgpPeer-v1\+json\s+)\[.*', '\1[]']}
- {check: topology.router.bgp, host: a1, item: topology.rest, at: "", expect: fail, says: has no BGP peer, regex: *no_peer,
   and: [{host: a1, item: topology.rest, replace: ['"dstNetworkAddr":"0.0.0.0","dstNetworkLength":0', '"dstNetworkAddr":"198.18.0.0","dstNetworkLength":15']}]}
- {check: topology.router.bgp, host: a1, host_state: not_reached, item: [topology.rest, topology.rules], at: "", expect: unknown}

- {check: topology.router.routes, host: a1, item: topology.rest, at: "", expect: fail, says: "g1, g2 learned a default route", replace: ['"dstNetworkAddr":"0.0.0.0","dstNetworkLength":0', '"dstNetworkAddr":"198.18.0.0","dstNetworkLength":15']}
- {check: topology.router.routes, host: a1, item: topology.rest, at: "", expect: skipped, note: nobody learnt one, replace: ['"dstNetworkAddr":"0.0.0.0","dstNetworkLength":0', '"dstNetworkAddr":"198.18.0.0","dstNetworkLength":15'],
   and: [{host: g1, item: bgp.routes, replace: ["*> 0.0.0.0          203.0.113.1              0             0 64512 i\n", ""]}, {host: g2, item: bgp.routes, replace: ["*> 0.0.0.0          203.0.113.1              0             0 64512 i\n", ""]}]}
- {check: topology.router.routes, host: a1, item: [topology.rest, topology.rules], at: "", expect: unknown}

- {check: underlay.link.speed, host: c1, item: underlay.link_settings, expect: warn, says: "100 Mb/s", replace: ["10000Mb", "100Mb"]}
- {check: underlay.link.speed, host: c1, item: underlay.link_settings, expect: info, says: "1000 Mb/s", replace: ["10000Mb", "1000Mb"]}
- {check: underlay.link.speed, host: c1, item: underlay.link_settings, expect: warn, says: "half duplex", replace: ["Full", "Half"]}
- {check: underlay.link.speed, host: c1, item: underlay.link_settings, expect: unknown}

- {check: underlay.link.flaps, host: c1, item: underlay.activity, round: 2, expect: fail, says: "6 carrier", replace: ["eth1/carrier_changes:2", "eth1/carrier_changes:8"]}
- {check: underlay.link.flaps, host: c1, item: underlay.activity, round: 2, expect: warn, says: "eth1", replace: ["eth1/carrier_changes:2", "eth1/carrier_changes:4"]}
- {check: underlay.link.flaps, host: c1, item: underlay.activity, expect: unknown}

- &bond
  check: underlay.link.bond
  host: c1
  item: underlay.resources
  expect: pass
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
- {check: underlay.link.bond, host: c1, item: underlay.resources, expect: warn, says: "no link on ens1f1", replace: ["ens1f1\nMII Status: up", "ens1f1\nMII Status: down"], and: [*bond]}
- {check: underlay.link.bond, host: c1, item: underlay.resources, expect: unknown}

- {<<: *bond, check: underlay.link.aggregation}
- {check: underlay.link.aggregation, host: c1, item: underlay.resources, expect: warn, says: "bundle ens1f1", replace: ["1\ndetails", "2\ndetails"], and: [*bond]}
- {check: underlay.link.aggregation, host: c1, item: underlay.resources, expect: info, says: "round-robin", replace: ["IEEE 802.3ad Dynamic link aggregation", "load balancing (round-robin)"], and: [*bond]}
- {check: underlay.link.aggregation, host: c1, item: underlay.resources, expect: unknown}

- {check: underlay.addr.mask, host: c1, item: underlay.ip_addr, expect: info, says: "/24", replace: ["172.16.0.11/24", "172.16.0.11/16"]}
- {check: underlay.addr.mask, host: c1, item: underlay.ip_addr, expect: info, says: "/24", replace: ["172.16.0.11/24", "172.16.0.11/28"]}
- {check: underlay.addr.mask, host: c1, item: underlay.ip_addr, expect: unknown}

- {check: underlay.route.unusual, host: c1, item: underlay.ip_route, expect: info, says: "via 10.0.0.9", replace: ["via 10.0.0.1", "via 10.0.0.9"]}
- {check: underlay.route.unusual, host: c1, item: underlay.ip_addr, expect: unknown}

- {check: underlay.route.uplinks, host: [c2, c3, g1, g2], item: underlay.ip_route, at: c1, expect: warn, says: only through eth1,
   regex: &two_uplinks ['^172.16.0.0/24 .*$', "172.16.0.0/24\n\tnexthop via 172.16.0.1 dev eth1 weight 1\n\tnexthop via 10.0.0.1 dev eth0 weight 1"]}
- {check: underlay.route.uplinks, host: [c1, c2, c3, g1, g2], item: underlay.ip_route, at: c1, expect: pass, regex: *two_uplinks}
- {check: underlay.route.uplinks, host: a1, item: topology.rest, at: c1, expect: unknown}

- {check: underlay.paths.delivery, host: c1, item: underlay.path_probes, round: 1, expect: pass,
   text: &clean_probes "from 172.16.0.11 port 6677 size 1500 listen yes\npeer 172.16.0.12 flows 32 lost 0 dead 0\n"}
- {check: underlay.paths.delivery, host: c1, item: underlay.path_probes, round: 1, expect: fail, says: 8 of 32 flows,
   text: &dead_flows "from 172.16.0.11 port 6677 size 1500 listen yes\npeer 172.16.0.12 flows 32 lost 8 dead 8\nflow 172.16.0.12 port 40001 dev eth1 sent 150 small 0 large 0 via 10.255.1.1 10.255.0.2 - - -\nflow 172.16.0.12 port 40002 dev eth1 sent 150 small 0 large 0 via 10.255.1.1 10.255.0.2 - - -\n"}
- {check: underlay.paths.delivery, host: c1, item: underlay.path_probes, round: 1, expect: unknown, says: c2 did not count,
   text: &silent_peer "from 172.16.0.11 port 6677 size 1500 listen yes\npeer 172.16.0.12 flows 32 lost 32 dead 32\nflow 172.16.0.12 port 40001 dev eth1 sent 150 small 0 large 0 via 10.255.1.1 10.255.0.2 - - -\n"}
- {check: underlay.paths.delivery, host: c1, item: underlay.path_probes, round: 1, expect: fail, note: the peer was counting, says: no datagram,
   text: *silent_peer, and: [{host: c2, item: underlay.path_probes, round: 1, text: "from 172.16.0.12 port 6677 size 1500 listen yes\n"}]}
- {check: underlay.paths.delivery, host: c1, item: underlay.path_probes, round: 1, expect: unknown, note: another port, says: a firewall may forbid,
   text: "from 172.16.0.11 port 6699 size 1500 listen yes\npeer 172.16.0.12 flows 32 lost 32 dead 32\nflow 172.16.0.12 port 40001 dev eth1 sent 150 small 0 large 0 via 10.255.1.1 10.255.0.2 - - -\n",
   and: [{host: c2, item: underlay.path_probes, round: 1, text: "from 172.16.0.12 port 6699 size 1500 listen yes\n"}]}
- {check: underlay.paths.delivery, host: c1, item: underlay.path_probes, round: 1, expect: fail, says: 14 of 32 TCP connections,
   text: "from 172.16.0.11 port 6699 tcp\n 18 connect 172.16.0.12 6699 refused\n 14 connect 172.16.0.12 6699 timeout\n"}
- {check: underlay.paths.delivery, host: c1, item: underlay.path_probes, round: 1, expect: unknown, note: a firewall rejects with ICMP, says: answered 7 of 32,
   text: "from 172.16.0.11 port 6699 tcp\n 7 connect 172.16.0.12 6699 refused\n 25 connect 172.16.0.12 6699 timeout\n"}
- {check: underlay.paths.tested, host: c1, item: underlay.path_probes, round: 1, at: "", expect: info, says: shows no small MTU,
   text: "from 172.16.0.11 port 6699 tcp\n 32 connect 172.16.0.12 6699 refused\n"}
- {check: underlay.paths.fabric, host: c1, item: underlay.path_probes, round: 1, at: "", expect: pass, text: *clean_probes}
- {check: underlay.paths.fabric, host: c1, item: underlay.path_probes, round: 1, at: "", expect: fail, says: the uplink eth1 of c1, text: *dead_flows,
   and: [{host: c1, item: underlay.ip_route, regex: *two_uplinks}]}
- {check: underlay.paths.fabric, host: c1, item: underlay.path_probes, round: 1, at: "", expect: unknown, text: *silent_peer}
- {check: underlay.paths.tested, host: c1, item: underlay.path_probes, round: 1, at: "", expect: info, says: not the uplinks of c3, text: *clean_probes}
- {check: underlay.paths.tested, host: c1, item: underlay.path_probes, round: 1, at: "", expect: unknown, text: *silent_peer}

- {check: underlay.route.rp_filter, host: c1, item: underlay.activity, round: 2, expect: fail, says: "4000 packets", regex: ['(TcpExt:(?: \d+){29}) 0', '\1 4000']}
- {check: underlay.route.rp_filter, host: c1, item: underlay.activity, round: 2, expect: info, says: "400 packets", regex: ['(TcpExt:(?: \d+){29}) 0', '\1 400'], and: [{host: c1, item: underlay.activity, round: 2, replace: ["10593497", "10597187"]}]}
- {check: underlay.route.rp_filter, host: c1, item: underlay.activity, round: 2, expect: info, says: "20 packets", regex: ['(TcpExt:(?: \d+){29}) 0', '\1 20']}
- {check: underlay.route.rp_filter, host: c1, item: underlay.activity, expect: unknown}

- {check: underlay.kernel.conntrack, host: c1, item: underlay.resources, expect: warn, says: "100% full", replace: ["count:900", "count:65530"]}
- {check: underlay.kernel.conntrack, host: c1, item: underlay.resources, expect: fail, says: "100% full", replace: ["count:900", "count:65530"],
   and: [{host: c1, item: underlay.kernel_log, append: "[863990.000000] nf_conntrack: table full, dropping packet\n"}]}
- {check: underlay.kernel.conntrack, host: c1, item: underlay.resources, expect: warn, says: "100% full", replace: ["count:900", "count:65530"],
   and: [{host: c1, item: underlay.kernel_log}]}
- {check: underlay.kernel.conntrack, host: c1, item: underlay.resources, expect: unknown}

- {check: underlay.kernel.reassembly, host: c1, item: underlay.activity, round: 2, expect: fail, says: "900 times", regex: ["10593497(.* 17 3 0 0 0) 0", '10597187\1 900']}
- {check: underlay.kernel.reassembly, host: c1, item: underlay.activity, round: 2, expect: warn, says: "900 times", regex: ["10593497(.* 17 3 0 0 0) 0", '10677187\1 900']}
- {check: underlay.kernel.reassembly, host: c1, item: underlay.activity, expect: unknown}

- {check: underlay.identity.unique, host: c1, item: underlay.ip_addr, expect: warn, says: "address 172.16.0.12", replace: ["172.16.0.11/", "172.16.0.12/"]}
- {check: underlay.identity.unique, host: z1, item: zookeeper.config, expect: warn, says: "myid 2 with z2", replace: ["myid\n1", "myid\n2"]}
- {check: underlay.identity.unique, host: c1, item: underlay.system, expect: warn, says: "with c2", replace: ["c1", "c2"]}
- {check: underlay.identity.unique, host: c1, item: underlay.system, expect: unknown}

- {check: underlay.resource.memory, host: c1, item: underlay.resources, expect: warn, says: "88 MB", replace: ["9000000", "90000"]}
- {check: underlay.resource.memory, host: c1, item: underlay.resources, expect: warn, says: "88 MB", regex: ['(?s)MemFree.*?Cached: +\d+', "MemFree: 50000 kB\n/proc/meminfo:Cached: 40000"]}
- {check: underlay.resource.memory, host: c1, item: underlay.resources, expect: unknown}

- {check: underlay.resource.cpu, host: c1, item: underlay.activity, round: 2, expect: warn, says: "98%", replace: ["cpu1 8640150 0 2592050 74304786 345604 0 518410", "cpu1 8640000 0 2592000 74304020 345600 0 519380"]}
- {check: underlay.resource.cpu, host: c1, item: underlay.activity, round: 2, expect: warn, says: "50% of the CPU time (steal)", replace: ["148609572 691208 0 1036820 0", "148608572 691208 0 1036820 1000"]}
- {check: underlay.resource.cpu, host: c1, item: underlay.activity, expect: unknown}

- {check: underlay.resource.iowait, host: c1, item: underlay.activity, round: 2, expect: info, says: "50%", replace: ["148609572 691208", "148608572 692200"]}
- {check: underlay.resource.iowait, host: c1, item: underlay.activity, expect: unknown}

- {check: agent.jvm.memory, host: c1, item: agent.log, expect: fail, says: "Java heap space", replace: ["+0900\n", "+0900\n2026.11.22 12:12:25.123 ERROR [main] Midolman - Unhandled exception\njava.lang.OutOfMemoryError: Java heap space\n"]}
- {check: agent.jvm.memory, host: c1, item: agent.log, expect: unknown}

- {check: zookeeper.open_files, host: z1, item: zookeeper.mntr, expect: warn, says: "4090 open files", regex: ['(open_file.*\t)\d+', '\g<1>4090']}
- {check: zookeeper.open_files, host: z1, item: zookeeper.mntr, expect: fail, regex: ['(open_file.*\t)\d+', '\g<1>4096']}
- {check: zookeeper.open_files, host: z1, host_state: not_reached, expect: unknown}
- {check: zookeeper.config.timeout, host: z1, item: zookeeper.conf, expect: warn, says: "4000 ms", replace: ["Timeout=40000", "Timeout=4000"]}
- {check: zookeeper.config.timeout, host: z1, host_state: not_reached, expect: unknown}
- &monthly_purge {check: zookeeper.config.purge, host: z1, item: zookeeper.config, expect: info, says: after an upgrade,
                  regex: ['purgeInterval=\d+', purgeInterval=720]}
- {<<: *monthly_purge, expect: warn, says: nothing is purged, and: [{host: z1, item: zookeeper.srvr, regex: ['version: [\d.]+', 'version: 3.10.0']}]}
- {<<: *monthly_purge, expect: warn, says: another job, regex: ['purgeInterval=\d+', purgeInterval=0]}
- {check: zookeeper.config.purge, host: z1, host_state: not_reached, expect: unknown}


- {check: underlay.neigh.static, host: c1, item: underlay.ip_neigh, expect: info, text: "172.16.0.12 dev eth1 lladdr 02:00:00:99:99:99 PERMANENT\n"}
- {check: underlay.neigh.static, host: c1, item: underlay.ip_neigh, expect: unknown}

- {check: underlay.resource.load, host: c1, item: underlay.activity, round: 2, expect: info, replace: ["17280300 0 5184100 148609572", "17289200 0 5184100 148608010"],
   and: [{host: c1, item: underlay.activity, replace: ["/proc/stat:cpu1", "/proc/stat:cpu1 0 0 0 0\n/proc/stat:cpu2 0 0 0 0\n/proc/stat:cpu3 0 0 0 0\n/proc/stat:cpu4"]}]}
- {check: underlay.resource.load, host: c1, item: underlay.activity, expect: unknown}

# ---- bound interfaces that are not called tap
- {check: vm.tap.name, host: g1, item: underlay.ip_link, name: eth2, expect: fail, says: the uplink eth2, replace: [" eth2:", " eth9:"]}
- {check: vm.tap.up, host: c1, item: underlay.ip_link, name: vn_i-0a1b2c3d, expect: fail, note: Eucalyptus,
   regex: [' tap11f2c21f-6b: <\S+>', ' vn_i-0a1b2c3d: <BROADCAST,MULTICAST>'], and: [{host: a1, item: topology.nsdb, replace: [tap11f2c21f-6b, vn_i-0a1b2c3d]}]}
- {check: vm.tap.up, host: c1, item: underlay.ip_link, name: tap11f2c21f-6b, expect: fail, says: the other end, note: a veth pair,
   regex: [' tap11f2c21f-6b: <\S+>(.*\n.*\n +)tun\b.*', ' tap11f2c21f-6b@if9: <NO-CARRIER,BROADCAST,MULTICAST,UP>\1veth']}

# ---- metadata
- &metadata_on {check: agent.metadata.enabled, host: [c1, c2], item: agent.settings, at: c3, expect: fail, says: unlike 2 of the 3,
                replace: ["    router {", "    openstack {\n        metadata {\n            enabled=true\n            nova_metadata_url=\"http://10.0.0.21:8775\"\n        }\n    }\n    router {"]}
- {<<: *metadata_on, host: c1, expect: warn, says: unlike 1 of the 3}
- {<<: *metadata_on, host: [c1, c2, c3], expect: pass, says: ""}
- {check: agent.metadata.enabled, host: c1, item: agent.settings, expect: unknown, and: [{<<: *metadata_on, host: c2}]}
- {<<: *metadata_on, check: agent.metadata.proxy, at: c1, says: no interface named metadata}
- &metadata_link {check: agent.metadata.proxy, host: c1, item: underlay.ip_link, expect: fail, says: lost the address, and: [*metadata_on],
                  append: "20: metadata: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue state UNKNOWN mode DEFAULT qlen 1000\n    link/ether 5a:10:00:00:00:14 brd ff:ff:ff:ff:ff:ff\n    RX: bytes  packets  errors  dropped overrun mcast\n    4120 48 0 0 0 0\n    TX: bytes  packets  errors  dropped carrier collsns\n    980 11 0 0 0 0\n"}
- {check: agent.metadata.proxy, host: c1, item: underlay.ip_link, expect: fail, says: is down, and: [*metadata_on, *metadata_link],
   replace: ["metadata: <BROADCAST,MULTICAST,UP,LOWER_UP>", "metadata: <BROADCAST,MULTICAST>"]}
- &metadata_address {check: agent.metadata.proxy, host: c1, item: underlay.ip_addr, expect: fail, says: not listening, and: [*metadata_on, *metadata_link],
                     append: "20: metadata: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue state UNKNOWN qlen 1000\n    inet 169.254.169.254/16 scope global metadata\n"}
- &metadata_socket {check: agent.metadata.proxy, host: c1, item: underlay.sockets, expect: pass, and: [*metadata_on, *metadata_link, *metadata_address],
                    append: "tcp   LISTEN 0      0      [::ffff:169.254.169.254]:9697             *:*    users:((\"java\",pid=974,fd=132))\n"}
- &metadata_udev {check: agent.metadata.proxy, host: c1, item: underlay.resources, expect: fail, says: MAC address, note: udev replaced it,
                  replace: ["### swapped", "/sys/class/net/metadata/addr_assign_type:3\n### swapped"], and: [*metadata_on, *metadata_link, *metadata_address, *metadata_socket]}
- {check: agent.metadata.proxy, host: c1, item: underlay.ip_link, round: 2, expect: fail, says: MAC address, note: and a VM keeps asking, replace: ["4120 48 ", "4420 52 "],
   and: [*metadata_on, *metadata_link, *metadata_address, *metadata_socket, *metadata_udev]}
- {check: agent.metadata.proxy, host: c1, item: underlay.ip_neigh, expect: pass, note: udev was faster than the agent, append: "169.254.0.5 dev metadata lladdr fa:16:3e:e8:d3:37 STALE\n",
   and: [*metadata_on, *metadata_link, *metadata_address, *metadata_socket, *metadata_udev]}
- {check: agent.metadata.proxy, host: c1, item: underlay.sockets, expect: unknown, and: [*metadata_on, *metadata_link, *metadata_address]}
- {<<: *metadata_on, check: underlay.firewall.ports, at: c1, name: metadata, says: drops tcp/9697}
- {check: agent.metadata.nova, host: c1, item: agent.nova_connect, round: 2, expect: pass, text: "connect 10.0.0.21 8775 open\n", and: [*metadata_on]}
- {check: agent.metadata.nova, host: c1, item: agent.nova_connect, round: 2, expect: fail, says: "10.0.0.21:8775: timeout", text: "connect 10.0.0.21 8775 timeout\n", and: [*metadata_on]}
- {check: agent.metadata.nova, host: c1, item: agent.nova_connect, round: 2, expect: warn, note: one probe is lost, text: "connect 10.0.0.21 8775 timeout\n",
   and: [*metadata_on, {host: c2, item: agent.nova_connect, round: 2, text: "connect 10.0.0.21 8775 open\n"}]}
- {check: agent.metadata.nova, host: c1, item: agent.settings, expect: fail, says: "localhost:8775: refused", replace: ["10.0.0.21:8775", "localhost:8775"], and: [*metadata_on]}
- {check: agent.metadata.nova, host: c1, item: agent.settings, expect: unknown, and: [{<<: *metadata_on, host: c2}]}

# ---- uplinks through the host, and the outside
- &veth_uplink {check: bgp.uplink.forwarding, host: g1, item: underlay.ip_link, at: "", expect: skipped, note: its other end has no address,
                regex: ['(?s)^(\d+): eth2: ([^\n]*\n[^\n]*\n)(?:    [a-z][^\n]*\n)*(.*)', '\1: eth2@veth0: \2    veth\n\g<3>90: veth0@eth2: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue state UP\n    link/ether 5a:10:00:00:00:1e brd ff:ff:ff:ff:ff:ff\n    veth\n']}
- &veth_address {check: bgp.uplink.forwarding, host: g1, item: underlay.ip_addr, expect: fail, says: no route back, and: [*veth_uplink],
                 append: "90: veth0@eth2: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue state UP\n    inet 203.0.113.1/24 scope global veth0\n"}
- &veth_route {check: bgp.uplink.forwarding, host: g1, item: underlay.ip_route, expect: pass, and: [*veth_uplink, *veth_address],
               replace: ["### rules", "198.51.100.0/24 via 203.0.113.14 dev veth0\n### rules"]}
- {check: bgp.uplink.forwarding, host: g1, item: underlay.resources, expect: fail, says: ip_forward is 0, replace: ["ip_forward:1", "ip_forward:0"], and: [*veth_uplink, *veth_address, *veth_route]}
- &forward_closed {check: bgp.uplink.forwarding, host: g1, item: underlay.firewall, expect: fail, says: "policy of FORWARD: DROP", replace: [":FORWARD ACCEPT", ":FORWARD DROP"], and: [*veth_uplink, *veth_address, *veth_route]}
- {check: bgp.uplink.forwarding, host: g1, item: underlay.firewall, expect: warn, says: floating IPs, replace: ["COMMIT", "[1:60] -A FORWARD -i veth0 -j ACCEPT\nCOMMIT"], and: [*veth_uplink, *veth_address, *veth_route, *forward_closed]}
- {check: bgp.uplink.forwarding, host: g1, item: underlay.firewall, expect: pass, note: only web servers may be reached, and: [*veth_uplink, *veth_address, *veth_route, *forward_closed],
   replace: ["COMMIT", "[1:60] -A FORWARD -i veth0 -j ACCEPT\n[1:60] -A FORWARD -d 198.51.100.0/24 -p tcp -m tcp --dport 443 -j ACCEPT\nCOMMIT"]}
- {check: bgp.uplink.forwarding, host: g1, item: underlay.resources, expect: unknown, and: [*veth_uplink, *veth_address, *veth_route]}

- &own_range {check: bgp.uplink.proxy_arp, host: g1, item: underlay.ip_route, expect: warn, says: 172.16.0.192/26, fix: conf/eth1/proxy_arp,
              replace: ["### rules", "172.16.0.192/26 via 203.0.113.14 dev veth0\n### rules"], and: [*veth_uplink, *veth_address]}
- &floating_in_range {check: bgp.uplink.proxy_arp, host: a1, at: g1, item: topology.neutron, round: 1, expect: fail, says: floating IP 172.16.0.200,
                      text: "### /neutron/floating_ips\nHTTP/1.1 200 OK\n\n[{\"id\": \"fip\", \"floating_ip_address\": \"172.16.0.200\", \"port_id\": \"11f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000\"}]\n",
                      and: [*veth_uplink, *veth_address, *own_range]}
- {check: bgp.uplink.proxy_arp, host: g1, item: underlay.resources, expect: pass, note: on its interface, and: [*veth_uplink, *veth_address, *own_range, *floating_in_range],
   replace: ["eth1/proxy_arp:0", "eth1/proxy_arp:1"]}
- {check: bgp.uplink.proxy_arp, host: g1, item: underlay.resources, expect: pass, note: on all interfaces, and: [*veth_uplink, *veth_address, *own_range, *floating_in_range],
   replace: ["all/proxy_arp:0", "all/proxy_arp:1"]}
- {check: bgp.uplink.proxy_arp, host: g1, item: underlay.resources, expect: fail, note: on another interface, and: [*veth_uplink, *veth_address, *own_range, *floating_in_range],
   replace: ["eth0/proxy_arp:0", "eth0/proxy_arp:1"]}
- {check: bgp.uplink.proxy_arp, host: g1, item: underlay.resources, expect: fail, note: only for new interfaces, and: [*veth_uplink, *veth_address, *own_range, *floating_in_range],
   replace: ["default/proxy_arp:0", "default/proxy_arp:1"]}
- {check: bgp.uplink.proxy_arp, host: g1, item: underlay.resources, expect: pass, note: an entry, and: [*veth_uplink, *veth_address, *own_range, *floating_in_range],
   append: "### proxied\n172.16.0.200 dev eth1 proxy \n"}
- {check: bgp.uplink.proxy_arp, host: g1, item: underlay.resources, expect: pass, note: an entry for all interfaces, and: [*veth_uplink, *veth_address, *own_range, *floating_in_range],
   append: "### proxied\n172.16.0.200 proxy \n"}
- {check: bgp.uplink.proxy_arp, host: g1, item: underlay.resources, expect: fail, note: an entry on another interface, and: [*veth_uplink, *veth_address, *own_range, *floating_in_range],
   append: "### proxied\n172.16.0.200 dev eth0 proxy \n"}
- {check: bgp.uplink.proxy_arp, host: g1, item: underlay.resources, expect: fail, note: an entry for another address, and: [*veth_uplink, *veth_address, *own_range, *floating_in_range],
   append: "### proxied\n172.16.0.201 dev eth1 proxy \n"}
- {check: bgp.uplink.proxy_arp, host: g1, item: underlay.resources, expect: pass, note: an entry and no known floating IP, and: [*veth_uplink, *veth_address, *own_range],
   append: "### proxied\n172.16.0.201 dev eth1 proxy \n"}
- {check: bgp.uplink.proxy_arp, host: g1, item: underlay.resources, expect: unknown, note: entries cannot be listed, and: [*veth_uplink, *veth_address, *own_range, *floating_in_range],
   append: "### proxied\nunknown\n"}
- {check: bgp.uplink.proxy_arp, host: g1, item: underlay.resources, expect: unknown, note: an older record, and: [*veth_uplink, *veth_address, *own_range, *floating_in_range],
   regex: ['^.*proxy_arp.*\n', '']}
- {check: bgp.uplink.proxy_arp, host: g1, item: underlay.resources, expect: pass, note: an older record with a range of its own, and: [*veth_uplink, *veth_address, *veth_route],
   regex: ['^.*proxy_arp.*\n', '']}
- {check: bgp.uplink.proxy_arp, host: g1, item: underlay.resources, expect: unknown, and: [*veth_uplink, *veth_address, *own_range]}
- &nothing_returns {check: bgp.uplink.replies, host: [g1, g2], item: underlay.ip_link, at: "", expect: fail, says: only 0 came back, regex: ['(?s)( eth2: .*?RX: [^\n]*\n +\d+ +)\d+', '\g<1>5000']}
- {<<: *nothing_returns, host: g1, expect: pass, says: "", note: replies come by the other gateway}
- {check: bgp.uplink.replies, host: [g1, g2], item: underlay.ip_link, at: "", expect: pass, note: nothing leaves, regex: ['(?s)( eth2: .*?TX: [^\n]*\n +\d+ +)\d+', '\g<1>5000'], and: [*nothing_returns]}
- {check: bgp.uplink.replies, host: g2, item: underlay.ip_link, at: "", expect: unknown, and: [{<<: *nothing_returns, host: g1}]}

# ---- bonds and teams; tests/recorded/test_bonds.py has the texts of a real kernel
- &team {check: underlay.link.bond, host: c1, item: underlay.ip_link, name: team0, expect: warn, says: no link on eth8,
         append: "80: eth7: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc mq master team0 state UP\n81: eth8: <NO-CARRIER,BROADCAST,MULTICAST,UP> mtu 1500 qdisc mq master team0 state DOWN\n82: team0: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue state UP\n    link/ether 5a:10:00:00:00:1e brd ff:ff:ff:ff:ff:ff promiscuity 0\n    team\n"}
- {check: underlay.link.bond, host: c1, item: underlay.ip_link, name: ovs-system, expect: warn, says: "cards without a link: eth8",
   regex: ['(?s)( eth1: [^\n]*\n[^\n]*\n)(.*)', '\1    openvswitch\n\g<2>80: eth7: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc mq master ovs-system state UP\n    link/ether 5a:10:00:00:00:1c brd ff:ff:ff:ff:ff:ff promiscuity 1\n    openvswitch_slave\n81: eth8: <NO-CARRIER,BROADCAST,MULTICAST,UP> mtu 1500 qdisc mq master ovs-system state DOWN\n    link/ether 5a:10:00:00:00:1d brd ff:ff:ff:ff:ff:ff promiscuity 1\n    openvswitch_slave\n82: ovs-system: <BROADCAST,MULTICAST> mtu 1500 qdisc noop state DOWN\n']}
- &old_failures {check: underlay.link.bond, host: c1, item: underlay.resources, expect: warn, says: one sample cannot show,
                 replace: ["ens1f1\nMII Status: up", "ens1f1\nMII Status: up\nLink Failure Count: 90000"], and: [*bond]}
- {check: underlay.link.bond, host: c1, item: underlay.activity, expect: info, says: and 0 during this run, append: "/sys/class/net/ens1f0/bonding_slave/link_failure_count:90000\n",
   and: [*bond, *old_failures]}
- {check: underlay.link.bond, host: c1, item: underlay.activity, round: 2, expect: warn, says: 4 link failures during this run, append: "/sys/class/net/ens1f0/bonding_slave/link_failure_count:7\n",
   and: [*bond, {host: c1, item: underlay.activity, round: 1, append: "/sys/class/net/ens1f0/bonding_slave/link_failure_count:3\n"}]}
- &bond_in_use {check: underlay.link.failover, host: c1, item: underlay.resources, expect: pass, replace: ["### bond bond0", "### bond eth1"], and: [*bond]}
- {check: underlay.link.failover, host: c1, item: underlay.ip_link, expect: fail, says: still sends over ens1f1, and: [*bond, *bond_in_use],
   regex: ['(?s)( eth1: [^\n]*\n[^\n]*\n)(.*)', '\1    bond\n\g<2>81: ens1f1: <NO-CARRIER,BROADCAST,MULTICAST,UP> mtu 1500 qdisc mq master eth1 state DOWN\n']}
- {check: underlay.link.failover, host: c1, item: underlay.resources, expect: unknown}

# ---- ovs-vswitchd, IPsec and hardware VTEPs
- &vswitchd {check: underlay.conflict.datapath, host: c1, item: agent.processes, expect: pass, note: the two get along, append: "  812     1 3-04:00:00 ovs-vswitchd\n"}
- {check: underlay.conflict.datapath, host: c1, item: overlay.datapath, expect: fail, says: ovs-vswitchd is running, and: [*vswitchd], text: "Could not find datapath: midonet\n", output: {state: failed, exit_code: 1}}
- {check: underlay.conflict.datapath, host: c1, item: overlay.datapath, expect: unknown, and: [*vswitchd]}
- &ipsec {check: underlay.ipsec.policy, host: c1, item: underlay.ipsec, expect: info, says: with c2, text: "src 172.16.0.11/32 dst 172.16.0.12/32 \n\tdir out priority 9 ptype main \n\ttmpl src 0.0.0.0 dst 0.0.0.0\n\t\tproto esp reqid 0 mode transport\n"}
- {check: underlay.ipsec.policy, host: c2, item: underlay.ipsec, at: c1, expect: pass, note: both ends encrypt, and: [*ipsec],
   text: "src 172.16.0.11/32 dst 172.16.0.12/32 \n\tdir in priority 9 ptype main \n\ttmpl src 0.0.0.0 dst 0.0.0.0\n\t\tproto esp reqid 0 mode transport\n"}
- {check: underlay.ipsec.policy, host: c1, item: underlay.ipsec, expect: pass, note: tunnels are exempt, and: [*ipsec], append: "src 0.0.0.0/0 dst 0.0.0.0/0 proto udp dport 6677 \n\tdir out priority 1 ptype main \n"}
- {check: underlay.ipsec.policy, host: c1, item: underlay.ipsec, expect: fail, says: blocks, text: "src 172.16.0.0/24 dst 172.16.0.11/32 proto udp \n\tdir in action block priority 5 ptype main \n"}
- {check: underlay.ipsec.policy, host: c1, item: underlay.ipsec, expect: unknown}
- &vtep {check: overlay.vtep.connected, host: a1, item: topology.rest, at: "", expect: pass,
         append: "### /vteps\nHTTP/1.1 200 OK\r\n\r\n[{\"managementIp\":\"192.0.2.80\",\"managementPort\":6632,\"connectionState\":\"connected\"}]\n"}
- {check: overlay.vtep.connected, host: a1, item: topology.rest, at: "", expect: fail, says: 192.0.2.80 is in state error, replace: ['"connected"', '"ERROR"'], and: [*vtep]}
- {check: overlay.vtep.connected, host: a1, item: topology.nsdb, at: "", expect: unknown, says: did not list, nodes: [{kind: TunnelZone, set: {type: VTEP}}]}

# ---- counters of discarded packets
- &udp {check: underlay.packets.discarded, host: c1, item: underlay.activity, expect: pass, note: history only,
        append: "/proc/net/snmp:Udp: InDatagrams NoPorts InErrors OutDatagrams RcvbufErrors InCsumErrors\n/proc/net/snmp:Udp: 1000 7 900 1000 400 500\n"}
- {check: underlay.packets.discarded, host: c1, item: underlay.activity, round: 2, expect: fail, says: 780 of 800 UDP packets, replace: ["1000 7 900 1000 400 500", "1020 7 1680 1000 400 1280"], and: [*udp]}
- {check: underlay.packets.discarded, host: c1, item: underlay.activity, round: 2, expect: pass, note: few among many, replace: ["1000 7 900 1000 400 500", "901000 7 1680 1000 400 1280"], and: [*udp]}
- {check: underlay.packets.discarded, host: c1, item: underlay.activity, round: 2, expect: warn, says: UdpRcvbufErrors, note: of some program, replace: ["1000 7 900 1000 400 500", "1020 7 1680 1000 1180 500"], and: [*udp]}
- {check: underlay.packets.discarded, host: c1, item: underlay.activity, round: 2, expect: info, says: UdpNoPorts, note: a port scan, replace: ["1000 7 900 1000 400 500", "1020 5007 900 1000 400 500"], and: [*udp]}
- {check: underlay.packets.discarded, host: c1, item: underlay.activity, round: 2, expect: fail, says: XfrmOutNoStates, append: "/proc/net/xfrm_stat:XfrmOutNoStates         \t9000\n",
   and: [{host: c1, item: underlay.activity, round: 1, append: "/proc/net/xfrm_stat:XfrmOutNoStates         \t0\n"}]}
- {check: underlay.packets.discarded, host: c1, item: underlay.queues, round: 2, expect: fail, says: tbf on eth1 dropped 3000 of 4000,
   append: "qdisc tbf 8001: dev eth1 root refcnt 2 rate 1Mbit\n Sent 9 bytes 1010 pkt (dropped 3005, overlimits 9 requeues 0)\n",
   and: [{host: c1, item: underlay.queues, round: 1, append: "qdisc tbf 8001: dev eth1 root refcnt 2 rate 1Mbit\n Sent 9 bytes 10 pkt (dropped 5, overlimits 9 requeues 0)\n"}]}
- {check: underlay.packets.discarded, host: c1, item: underlay.queues, round: 2, expect: warn, note: the bandwidth limit of a VM,
   append: "qdisc ingress ffff: dev tap11f2c21f-6b parent ffff:fff1 ---\n Sent 9 bytes 4010 pkt (dropped 3005, overlimits 9 requeues 0)\n",
   and: [{host: c1, item: underlay.queues, round: 1, append: "qdisc ingress ffff: dev tap11f2c21f-6b parent ffff:fff1 ---\n Sent 9 bytes 10 pkt (dropped 5, overlimits 9 requeues 0)\n"}]}
- {check: underlay.packets.discarded, host: c1, item: underlay.ip_link, round: 2, expect: warn, says: tap11f2c21f-6b dropped 9000, regex: ['(?s)( tap11f2c21f-6b: .*?TX: [^\n]*\n +\d+ +\d+ +\d+ +)0', '\g<1>9000']}
- {check: underlay.packets.discarded, host: c1, item: underlay.activity, expect: unknown}

- {check: underlay.ping.duplicates, host: c1, item: underlay.ping, expect: warn, says: 12 duplicate replies, replace: ["20 received, 0%", "20 received, +12 duplicates, 0%"]}
- {check: underlay.ping.duplicates, host: c1, item: underlay.ping, expect: fail, note: a loop, replace: ["20 received, 0%", "20 received, +912 duplicates, 0%"]}
- {check: underlay.ping.duplicates, host: c1, item: underlay.ping, expect: pass, note: one flooded packet, replace: ["20 received, 0%", "20 received, +1 duplicates, 0%"]}
- {check: underlay.ping.duplicates, host: c1, item: underlay.ping, expect: unknown}

- &half_understood {check: underlay.firewall.ports, host: c1, item: underlay.firewall, name: tunnel, expect: info, note: it has stopped counting,
                    regex: ['^(:OUTPUT .*\n)', '\1[7000:900] -A INPUT -p udp -m udp --dport 6677 -m length --length 1200:65535 -j DROP\n']}
- {check: underlay.firewall.ports, host: c1, item: underlay.firewall, round: 2, name: tunnel, expect: fail, says: stopped 450 packets, replace: ["[7000:", "[7450:"], and: [*half_understood]}
- {check: underlay.firewall.ports, host: c1, item: underlay.firewall, round: 2, name: tunnel, expect: warn, says: has stopped 7000 packets, note: one sample, and: [*half_understood]}
- {check: underlay.firewall.ports, host: c1, item: underlay.firewall, round: 2, name: tunnel, expect: info, note: strangers are kept out, replace: ["[7000:", "[7450:"],
   and: [*half_understood, {host: c1, item: underlay.firewall, replace: ["-m length --length 1200:65535", "-m set ! --match-set peers src"]}]}
- {check: underlay.firewall.ports, host: c1, item: underlay.firewall, round: 2, name: tunnel, expect: fail, note: a limit on all traffic, replace: ["[7000:", "[7450:"],
   and: [*half_understood, {host: c1, item: underlay.firewall, replace: ["-p udp -m udp --dport 6677 -m length --length 1200:65535", "-m hashlimit --hashlimit-above 200/sec"]}]}
- {check: underlay.firewall.ports, host: c1, item: underlay.firewall, round: 2, name: tunnel, expect: info, note: the packets may be anybody's, replace: ["[7000:", "[7450:"],
   and: [*half_understood, {host: c1, item: underlay.firewall, replace: ["-p udp -m udp --dport 6677 -m length --length 1200:65535", "-m length --length 0:28"]}]}

- &partial_loss {check: overlay.tunnel.delivery, host: c2, item: overlay.datapath, round: 2, at: c1, name: 172.16.0.12, expect: warn, says: received only 25%,
                 replace: ["172.16.0.11 from 1 600 840000 600", "172.16.0.11 from 1 375 525000 375"]}
- {<<: *partial_loss, expect: fail, note: older packets are missing too, replace: ["172.16.0.11 from 1 600 840000 600", "172.16.0.11 from 1 150 210000 150"],
   and: [{host: c2, item: overlay.datapath, round: 1, replace: ["172.16.0.11 from 1 300 420000 300", "172.16.0.11 from 1 75 105000 75"]}]}
- {<<: *partial_loss, expect: fail, note: from all peers, replace: [" from 1 600 840000 600", " from 1 375 525000 375"]}
- {<<: *partial_loss, expect: warn, says: received only 75%, note: a quarter is missing, replace: ["172.16.0.11 from 1 600 840000 600", "172.16.0.11 from 1 525 735000 525"]}
- {<<: *partial_loss, expect: pass, says: "", note: a short connection ended just before the receiver's first sample, replace: ["172.16.0.11 from 1 600 840000 600", "172.16.0.11 from 1 600 840001 600"],
   and: [{host: c2, item: overlay.datapath, round: 1, replace: ["172.16.0.11 from 1 300 420000 300", "172.16.0.11 from 1 375 525000 375"]}]}
- {<<: *partial_loss, expect: pass, says: "", note: the card merges packets, replace: [" from 1 600 840000 600", " from 1 330 838000 330"]}
- {<<: *partial_loss, expect: pass, says: "", note: a flow ended, and: [{host: c2, item: overlay.datapath, round: 1, replace: ["172.16.0.11 from 1 300", "172.16.0.11 from 2 300"]}]}

# ---- warnings that add up
- &no_default {check: bgp.routes.default, host: [g1, g2], item: bgp.routes, at: g1, expect: fail, note: on all gateways, replace: ["*> 0.0.0.0 ", "*  0.0.0.0 "]}
- {<<: *no_default, host: g1, expect: warn, note: the other one may have it, and: [{host: g2, item: bgp.routes}]}
- {check: bgp.prefixes, host: [g1, g2], item: bgp.summary, at: g1, expect: fail, note: from all peers, replace: ["01:55:33        2", "01:55:33        0"]}
- {check: bgp.prefixes, host: [g1, g2], item: bgp.summary, at: g1, expect: warn, note: all are near the limit, replace: ["01:55:33        2", "01:55:33      190"]}
- {check: bgp.session.stable, host: [g1, g2], item: bgp.summary, at: g1, expect: warn, note: the upstream router restarted, replace: ["01:55:33        2", "00:00:12        2"]}

# ---- one datum with which all hosts disagree
- {check: overlay.zone.address, host: a1, item: topology.nsdb, at: c1, expect: fail, says: does not have that address, fix: "address 172.16.0.11`", replace: ['"ip":"172.16.0.11"', '"ip":"172.61.0.11"']}
- {check: api.same_cloud, host: a1, item: topology.rest, expect: fail, says: belongs to another cloud, replace: [2ff0dcf7, ffffdcf7]}
- {check: api.same_cloud, host: a1, item: topology.rest, expect: unknown}
- {check: bgp.peer.address, host: g1, item: bgp.summary, expect: fail, says: outside the networks, regex: ['^203.0.113.1 (.*)01:55:33        2', '203.0.131.1 \1never    Active']}
- {check: bgp.peer.address, host: g1, item: bgp.summary, expect: pass, note: down for another reason, replace: ["01:55:33        2", "01:55:33        Active"]}
- {check: bgp.peer.address, host: g1, item: bgp.summary, expect: unknown}

- {check: api.writable, host: a1, item: topology.rest, expect: fail, says: read-only, replace: [READWRITE, READONLY]}
- {check: api.writable, host: a1, item: topology.rest, expect: warn, says: upgrade, replace: ['"state":"ACTIVE"', '"state":"UPGRADE"']}
- {check: api.writable, host: a1, host_state: not_reached, expect: unknown}
- {check: underlay.ping.peer, host: c1, item: underlay.ping, expect: fail, says: although it answers ARP, and: [{host: c1, item: underlay.ping_full_size}, {host: [c1, c2, c3, g1, g2], item: overlay.datapath}],
   text: "### 172.16.0.12\nPING 172.16.0.12 (172.16.0.12) from 172.16.0.11 : 56(84) bytes of data.\n\n--- 172.16.0.12 ping statistics ---\n20 packets transmitted, 0 received, 100% packet loss, time 9ms\nrc=1\n### 172.16.0.12 arping\nARPING 172.16.0.12 from 172.16.0.11 eth1\nUnicast reply from 172.16.0.12 [52:54:00:00:03:0C]  0.6ms\nSent 2 probes (1 broadcast(s))\nReceived 1 response(s)\nrc=0\n"}

- {check: underlay.watch.link, host: c1, item: underlay.watch, round: 2, expect: fail, says: for less than a second,
   text: "start 1790000000.5\nlinks - 0 500 5  eth1=1/2\nlinks - 500 900 4  eth1=1/4\n"}
- {check: underlay.watch.link, host: c1, item: underlay.watch, round: 2, expect: pass,
   text: "start 1790000000.5\nlinks - 0 900 9  eth1=1/2\n"}
- {check: underlay.watch.link, host: c1, item: underlay.watch, round: 2, expect: unknown, text: ""}
- {check: underlay.watch.host, host: c1, item: underlay.watch, round: 2, expect: fail, says: drops off the network for about 3 s,
   text: "start 1790000000.5\nping 172.16.0.12 0 500 5 up\nping 172.16.0.12 500 800 3 lost\nping 172.16.0.12 800 900 1 up\nping 172.16.0.13 0 500 5 up\nping 172.16.0.13 500 800 3 lost\nping 172.16.0.13 800 900 1 up\n"}
- {check: underlay.watch.host, host: c1, item: underlay.watch, round: 2, expect: pass,
   text: "start 1790000000.5\nping 172.16.0.12 0 500 5 up\nping 172.16.0.12 500 800 3 lost\nping 172.16.0.13 0 800 8 up\n"}
- {check: underlay.watch.host, host: c1, item: underlay.watch, round: 2, expect: unknown, text: ""}
- {check: underlay.watch.path, host: c1, item: underlay.watch, round: 2, expect: fail, says: to the end of the watch,
   text: "start 1790000000.5\nping 172.16.0.12 0 500 5 up\nping 172.16.0.12 500 800 3 lost\n"}
- {check: underlay.watch.path, host: c1, item: underlay.watch, round: 2, expect: warn, note: two in a row,
   text: "start 1790000000.5\nping 172.16.0.12 0 500 5 up\nping 172.16.0.12 500 700 2 lost\n"}
- {check: underlay.watch.path, host: c1, item: underlay.watch, round: 2, expect: pass,
   text: "start 1790000000.5\nping 172.16.0.12 0 500 5 up\nping 172.16.0.12 500 600 1 lost\n"}
- {check: underlay.watch.path, host: c1, item: underlay.watch, round: 2, expect: unknown, text: ""}
- {check: underlay.watch.process, host: c1, item: underlay.watch, round: 2, expect: fail, says: is suspended for about 5 s,
   text: "start 1790000000.5\nprocess midolman 0 500 5 stopped\nprocess midolman 500 900 4 up\n"}
- {check: underlay.watch.process, host: c1, item: underlay.watch, round: 2, expect: pass,
   text: "start 1790000000.5\nprocess midolman 0 900 9 up\n"}
- {check: underlay.watch.process, host: c1, item: underlay.watch, round: 2, expect: unknown, text: ""}
- {check: zookeeper.watch.answers, host: z1, item: underlay.watch, round: 2, expect: fail, says: stops responding,
   text: "start 1790000000.5\nzookeeper - 0 400 4 silent\nzookeeper - 400 900 5 up\n"}
- {check: zookeeper.watch.answers, host: z1, item: underlay.watch, round: 2, expect: pass,
   text: "start 1790000000.5\nzookeeper - 0 100 1 silent\nzookeeper - 100 900 8 up\n"}
- {check: zookeeper.watch.answers, host: z1, item: underlay.watch, round: 2, expect: unknown, text: ""}
- {check: zookeeper.watch.serving, host: z1, item: underlay.watch, round: 2, expect: fail, says: stops serving,
   text: "start 1790000000.5\nzookeeper - 0 400 4 not_serving\nzookeeper - 400 900 5 up\n"}
- {check: zookeeper.watch.serving, host: z1, item: underlay.watch, round: 2, expect: pass,
   text: "start 1790000000.5\nzookeeper - 0 400 4 silent\nzookeeper - 400 900 5 up\n"}
- {check: zookeeper.watch.serving, host: z1, item: underlay.watch, round: 2, expect: unknown, text: ""}
- {check: nsdb.watch.session, host: c1, item: underlay.watch, round: 2, expect: fail, says: loses its connection,
   text: "start 1790000000.5\nsessions - 0 400 4  10.1.1.1=4000\nsessions - 400 900 5  10.1.1.2=4002\n"}
- {check: nsdb.watch.session, host: c1, item: underlay.watch, round: 2, expect: pass,
   text: "start 1790000000.5\nsessions - 0 400 4  10.1.1.1=4000 10.1.1.1=4001\nsessions - 400 900 5  10.1.1.1=4000\n"}
- {check: nsdb.watch.session, host: c1, item: underlay.watch, round: 2, expect: unknown, text: ""}
- {check: bgp.watch.session, host: g1, item: underlay.watch, round: 2, expect: fail, says: drops for about 2 s,
   text: "start 1790000000.5\nbgp - 0 400 4  203.0.113.1=4000\nbgp - 400 600 2\nbgp - 600 900 3  203.0.113.1=4001\n"}
- {check: bgp.watch.session, host: g1, item: underlay.watch, round: 2, expect: pass,
   text: "start 1790000000.5\nbgp - 0 900 9  203.0.113.1=4000\n"}
- {check: bgp.watch.session, host: g1, item: underlay.watch, round: 2, expect: unknown, text: ""}

# Connections from c1 to the outside. A port's first digit is the gateway of the request, and its second that of the reply.
- check: connectivity.gateway.uplink
  host: g2
  expect: pass
  and: &spread
    - {host: c1, item: connectivity.start, round: 1, text: "endpoint a 198.18.0.2 arp_ms=3\nendpoint b 198.19.0.2 arp_ms=4\nendpoint x 198.51.100.9 arp_ms=5\n"}
    - {host: c1, item: connectivity.probe, round: 1, text: "outside 203.0.113.9:80 answered.111 answered.112 answered.113 answered.121 answered.122 answered.123 answered.211 answered.212 answered.213 answered.221 answered.222 answered.223 answer_ms=12.0\n"}
    - {host: g1, item: connectivity.start, round: 1, text: "endpoint a 198.18.0.3 arp_ms=3\nendpoint b 198.19.0.3 arp_ms=4\n"}
    - {host: g1, item: connectivity.stop, round: 1, text: "uplink eth2 out.111 out.112 out.113 out.121 out.122 out.123 in.111 in.112 in.113 in.211 in.212 in.213\nlistened\n"}
    - {host: g2, item: connectivity.start, round: 1, text: "endpoint a 198.18.0.4 arp_ms=3\nendpoint b 198.19.0.4 arp_ms=4\n"}
    - {host: g2, item: connectivity.stop, round: 1, text: "uplink eth2 out.211 out.212 out.213 out.221 out.222 out.223 in.121 in.122 in.123 in.221 in.222 in.223\nlistened\n"}
- {check: connectivity.gateway.uplink, and: *spread, host: [c1, g1, g2], at: g2, expect: fail, item: [connectivity.probe, connectivity.stop], regex: ['answered(?=\.2)|in(?=\.2)', lost], says: 0 of 6}
- {check: connectivity.gateway.uplink, and: *spread, host: [g1, g2], at: g2, expect: pass, item: connectivity.stop, regex: [' in\.2\d+', ''], note: the endpoint got the replies}
- {check: connectivity.gateway.uplink, and: *spread, host: [c1, g1, g2], at: g2, expect: info, item: [connectivity.probe, connectivity.stop], regex: [' \w+\.2\d\d', ''], says: was not tested}
- {check: connectivity.gateway.uplink, and: *spread, host: [c1, g1, g2], at: g2, expect: skipped, item: [connectivity.probe, connectivity.stop], regex: ['answered|\bin\b', lost], note: the target is down}
- {check: connectivity.gateway.uplink, and: *spread, host: g2, expect: unknown, item: connectivity.stop, regex: [' out.*', '']}
- {check: connectivity.gateway.uplink, and: *spread, host: g2, at: c1, expect: unknown, item: connectivity.stop, says: could not be observed}
- {check: connectivity.gateway.replies, and: *spread, host: g1, expect: pass}
- {check: connectivity.gateway.replies, and: *spread, host: [g1, g2], at: "*", expect: unknown, item: connectivity.stop}
- {check: connectivity.gateway.replies, and: *spread, host: c1, at: g1, expect: fail, item: connectivity.probe, regex: ['answered(?=\.12)', lost], says: g2 drops the replies}
- {check: connectivity.gateway.replies, and: *spread, host: c1, at: g1, expect: skipped, item: connectivity.probe, regex: ['answered(?=\..2)', lost], note: g2 delivers nothing}
- {check: connectivity.gateway.outside, and: *spread, host: c1, expect: fail, item: connectivity.probe, regex: ['answered(?=\..2)', lost], says: g2/g2 0 of 3}
- {check: connectivity.gateway.outside, and: *spread, host: c1, expect: pass, item: connectivity.probe, replace: [answered.111, lost.111]}
- {check: connectivity.gateway.outside, and: *spread, host: c1, expect: unknown, item: connectivity.probe, regex: ['answered(?=\.2)', changed=6 lost], says: may limit their rate}
- {check: connectivity.gateway.outside, and: *spread, host: c1, expect: fail, item: connectivity.probe, regex: ['answered(?=\.2)', changed=1 lost]}
- {check: connectivity.gateway.uplink, and: *spread, host: [c1, g1, g2], at: g2, expect: unknown, item: [connectivity.probe, connectivity.stop], regex: ['answered(?=\.2)|in(?=\.2)', changed=6 lost]}
- {check: connectivity.gateway.paths, and: *spread, host: c1, expect: info, says: "g1/g1 3 of 3, g1/g2 3 of 3, g2/g1 3 of 3, g2/g2 3 of 3"}
- {check: connectivity.gateway.paths, and: *spread, host: c1, expect: unknown, item: connectivity.probe}

# A connectivity test between c1 and c2.
- check: connectivity.agent.port
  host: c1
  expect: pass
  and: &tested
    - {host: c1, item: connectivity.start, round: 1, text: "endpoint a 198.18.0.2 arp_ms=3 dhcp_ms=12 mtu=1450 offered=198.18.0.2 plugged_ms=240\nendpoint b 198.19.0.2 arp_ms=4 plugged_ms=250\nendpoint x 198.51.100.9 arp_ms=5 plugged_ms=200\n"}
    - {host: c1, item: connectivity.probe, round: 1, text: "probe 198.18.0.2 routed_udp_ms=20.0\nprobe 198.18.0.3 bulk_ms=9.0 flows=8 full_size_ms=4.0 ping_ms=3.0 reply_ms=5.0 routed_ping_ms=3.0 routed_tcp_ms=6.0 routed_udp_ms=4.0 tcp_ms=6.0 udp_ms=30.0\noutside 203.0.113.9 answer_ms=12.0\n"}
    - {host: c1, item: connectivity.stop, round: 1, text: "seen 198.18.0.3 flow.8.0.0 flow.8.0.1 flow.8.0.2 flow.8.1.0 flow.8.1.1 flow.8.1.2 flow.8.2.0 flow.8.2.1 flow.8.2.2 flow.8.3.0 flow.8.3.1 flow.8.3.2 flow.8.4.0 flow.8.4.1 flow.8.4.2 flow.8.5.0 flow.8.5.1 flow.8.5.2 flow.8.6.0 flow.8.6.1 flow.8.6.2 flow.8.7.0 flow.8.7.1 flow.8.7.2\nlistened\n"}
    - {host: c2, item: connectivity.start, round: 1, text: "endpoint a 198.18.0.3 arp_ms=3 dhcp_ms=12 mtu=1450 offered=198.18.0.3 plugged_ms=240\nendpoint b 198.19.0.3 arp_ms=4 plugged_ms=250\n"}
    - {host: c2, item: connectivity.probe, round: 1, text: "probe 198.18.0.3 routed_udp_ms=20.0\nprobe 198.18.0.2 bulk_ms=9.0 flows=8 full_size_ms=4.0 ping_ms=3.0 reply_ms=5.0 routed_ping_ms=3.0 routed_tcp_ms=6.0 routed_udp_ms=4.0 tcp_ms=6.0 udp_ms=30.0\n"}
    - {host: c2, item: connectivity.stop, round: 1, text: "seen 198.18.0.2 flow.8.0.0 flow.8.0.1 flow.8.0.2 flow.8.1.0 flow.8.1.1 flow.8.1.2 flow.8.2.0 flow.8.2.1 flow.8.2.2 flow.8.3.0 flow.8.3.1 flow.8.3.2 flow.8.4.0 flow.8.4.1 flow.8.4.2 flow.8.5.0 flow.8.5.1 flow.8.5.2 flow.8.6.0 flow.8.6.1 flow.8.6.2 flow.8.7.0 flow.8.7.1 flow.8.7.2\nlistened\n"}
- {check: connectivity.agent.port, and: *tested, host: c1, expect: fail, item: connectivity.start, regex: [' \w+=\S+', '']}
- {check: connectivity.agent.port, and: *tested, host: c1, expect: pass, item: connectivity.start, regex: [' plugged_ms=\d+', ''], note: an old kernel}
- {check: connectivity.agent.port, and: *tested, host: c1, expect: unknown, item: connectivity.start, regex: ['^endpoint b .*', 'error b no veth'], says: no veth}
- {check: connectivity.agent.arp, and: *tested, host: c1, expect: pass}
- {check: connectivity.agent.arp, and: *tested, host: c1, expect: fail, item: connectivity.start, regex: [' arp_ms=4', '']}
- {check: connectivity.agent.arp, and: *tested, host: c1, expect: unknown, item: connectivity.start}
- {check: connectivity.agent.dhcp, and: *tested, host: c1, expect: pass}
- {check: connectivity.agent.dhcp, and: *tested, host: c1, expect: fail, item: connectivity.start, regex: [' offered=\S+', '']}
- {check: connectivity.agent.dhcp, and: *tested, host: c1, expect: unknown, item: connectivity.start}
- {check: connectivity.agent.forwarding, and: *tested, host: c1, expect: pass}
- {check: connectivity.agent.forwarding, and: *tested, host: c1, expect: fail, item: connectivity.probe, regex: [' routed_udp_ms=20.0', '']}
- {check: connectivity.agent.forwarding, and: *tested, host: c1, expect: unknown, item: connectivity.probe}
- {check: connectivity.gateway.outside, and: *tested, host: c1, expect: pass}
- {check: connectivity.gateway.outside, and: *tested, host: c1, expect: fail, item: connectivity.probe, regex: [' answer_ms=12.0', '']}
- {check: connectivity.gateway.outside, and: *tested, host: c1, expect: unknown, item: connectivity.probe}
- {check: connectivity.agent.dhcp, and: *tested, host: c1, expect: fail, item: connectivity.start, regex: [' mtu=1450', ''], says: offers no MTU}
- {check: connectivity.tunnel.delivery, and: *tested, host: c1, expect: pass}
- {check: connectivity.tunnel.delivery, and: *tested, host: c2, expect: pass, item: connectivity.stop, regex: [' flow.8.3.0', ''], at: c1, note: one lost packet}
- {check: connectivity.tunnel.delivery, and: *tested, host: c1, expect: pass, item: connectivity.stop, regex: ['^seen.*\n', ''], note: only the way back is lost}
- {check: connectivity.tunnel.delivery, and: *tested, host: c2, expect: fail, item: connectivity.stop, regex: ['^seen.*\n', ''], at: c1, says: none of 24}
- {check: connectivity.tunnel.delivery, and: *tested, host: c2, expect: fail, item: connectivity.stop, regex: [' flow.8.\d.0', ''], at: c1, says: only the first packet}
- {check: connectivity.tunnel.delivery, and: *tested, host: c2, expect: fail, item: connectivity.stop, regex: [' flow.8.[25].\d', ''], at: c1, says: 2 of 8 test flows}
- {check: connectivity.tunnel.delivery, and: *tested, host: c2, expect: fail, item: connectivity.stop, regex: [' flow.8.[1-4].1', ''], at: c1, says: 4 of 24}
- {check: connectivity.tunnel.delivery, and: *tested, host: c2, expect: warn, item: connectivity.stop, regex: [' flow.8.[1-3].1', ''], at: c1, says: 3 of 24}
- {check: connectivity.tunnel.delivery, and: *tested, host: c2, expect: unknown, item: connectivity.stop, regex: ['^listened\n', ''], at: c1, says: ended before}
- {check: connectivity.tunnel.delivery, and: *tested, host: c2, expect: unknown, item: connectivity.stop, regex: [' flow.8.4.0[\s\S]*', ''], at: c1, note: cut off}
- {check: connectivity.tunnel.protocols, and: *tested, host: c1, expect: pass}
- {check: connectivity.tunnel.protocols, and: *tested, host: c1, expect: fail, item: connectivity.probe, regex: [' routed_tcp_ms=6.0', '']}
- {check: connectivity.tunnel.protocols, and: *tested, host: c2, expect: unknown, item: connectivity.stop, at: c1}
- {check: connectivity.tunnel.protocols, and: *tested, host: c1, expect: skipped, item: connectivity.stop, regex: ['^seen.*\n', '']}
- {check: connectivity.tunnel.full_size, and: *tested, host: c1, expect: pass}
- {check: connectivity.tunnel.full_size, and: *tested, host: c1, expect: fail, item: connectivity.probe, regex: [' full_size_ms=4.0', '']}
- {check: connectivity.tunnel.full_size, and: *tested, host: c2, expect: unknown, item: connectivity.stop, at: c1}
- {check: connectivity.tunnel.full_size, and: *tested, host: c1, expect: skipped, item: connectivity.stop, regex: ['^seen.*\n', '']}
- {check: connectivity.tunnel.bulk, and: *tested, host: c1, expect: pass}
- {check: connectivity.tunnel.bulk, and: *tested, host: c1, expect: fail, item: connectivity.probe, regex: [' bulk_ms=9.0', '']}
- {check: connectivity.tunnel.bulk, and: *tested, host: c2, expect: unknown, item: connectivity.stop, at: c1}
- {check: connectivity.tunnel.bulk, and: *tested, host: c1, expect: skipped, item: connectivity.stop, regex: ['^seen.*\n', '']}
- {check: connectivity.filter.replies, and: *tested, host: c1, expect: pass}
- {check: connectivity.filter.replies, and: *tested, host: c1, expect: fail, item: connectivity.probe, regex: [' reply_ms=5.0', '']}
- {check: connectivity.filter.replies, and: *tested, host: c2, expect: unknown, item: connectivity.stop, at: c1}
- {check: connectivity.filter.replies, and: *tested, host: c1, expect: skipped, item: connectivity.stop, regex: ['^seen.*\n', '']}
- {check: connectivity.filter.refusal, and: *tested, host: c1, expect: pass}
- {check: connectivity.filter.refusal, and: *tested, host: c2, expect: fail, item: connectivity.stop, regex: ['flow.8.7.2', 'flow.8.7.2 forbidden'], at: c1}
- {check: connectivity.filter.refusal, and: *tested, host: c2, expect: unknown, item: connectivity.stop, at: c1}
- {check: connectivity.tunnel.delay, and: *tested, host: c1, expect: pass}
- {check: connectivity.tunnel.delay, and: *tested, host: c1, expect: warn, item: connectivity.probe, regex: ['_ms=', '_ms=70'], says: 703 ms}
- {check: connectivity.tunnel.delay, and: *tested, host: c1, expect: fail, item: connectivity.probe, regex: ['_ms=\S+', '_ms=1300 established_ms=1200']}
- {check: connectivity.tunnel.delay, and: *tested, host: c1, expect: warn, item: connectivity.probe, regex: ['_ms=\S+', '_ms=1300 established_ms=1'], note: a busy agent}
- {check: connectivity.tunnel.delay, and: *tested, host: c2, expect: unknown, item: connectivity.stop, at: c1}
- {check: connectivity.times, and: *tested, host: c1, expect: info, at: "", says: "port 240/240, ARP 3/3"}
- {check: connectivity.times, and: *tested, host: [c1, c2], expect: unknown, item: connectivity.start}
- {check: connectivity.times, host: c1, at: "", item: connectivity.start, round: 1, expect: pass, text: "endpoint a 198.18.0.2\nendpoint b 198.19.0.2\n"}
- {check: connectivity.watch.tunnel, and: *tested, host: c1, expect: fail, item: connectivity.watch, round: 2, text: "start 1790000000.5\ntunnel 198.18.0.3 0 500 5 lost\ntunnel 198.18.0.3 500 2000 15 up\n"}
- {check: connectivity.watch.tunnel, and: *tested, host: c1, expect: pass, item: connectivity.watch, round: 2, text: "start 1790000000.5\ntunnel 198.18.0.3 0 100 1 lost\ntunnel 198.18.0.3 100 2000 19 up\n"}
- {check: connectivity.watch.tunnel, and: *tested, host: c1, expect: unknown, item: connectivity.watch, round: 2, text: "start 1790000000.5\ntunnel 198.18.0.3 0 500 5 unknown\n"}
- {check: connectivity.watch.full_size, and: *tested, host: c1, expect: fail, item: connectivity.watch, round: 2, text: "start 1790000000.5\nfull_size 198.18.0.3 0 500 5 lost\nfull_size 198.18.0.3 500 2000 15 up\n"}
- {check: connectivity.watch.full_size, and: *tested, host: c1, expect: pass, item: connectivity.watch, round: 2, text: "start 1790000000.5\nfull_size 198.18.0.3 0 100 1 lost\nfull_size 198.18.0.3 100 2000 19 up\n"}
- {check: connectivity.watch.full_size, and: *tested, host: c1, expect: unknown, item: connectivity.watch, round: 2, text: "start 1790000000.5\nfull_size 198.18.0.3 0 500 5 unknown\n"}
- {check: topology.test.left, host: a1, item: topology.rest, at: "", expect: warn,
   regex: ['(Chain-v1\+json\s+)\[', '\1[{"id": "d1a67e57-0123-4456-8000-100000000000", "name": "midonet-diagnostics-0123456-until-20261122T030000Z-filter"}, ']}
- {check: topology.test.left, host: a1, item: topology.rest, at: "", expect: info,
   regex: ['(Chain-v1\+json\s+)\[', '\1[{"id": "d1a67e57-0123-4456-8000-100000000000", "name": "midonet-diagnostics-0123456-until-20261122T040000Z-filter"}, ']}
- {check: topology.test.left, host: a1, item: topology.rest, at: "", expect: unknown,
   regex: ['(Chain-v1\+json\s+)\[', '\1[{"id": "d1a67e57-0123-4456-8000-100000000000", "name": "midonet-diagnostics-0123456-until-20261399T040000Z-filter"}, ']}
- {check: connectivity.watch.tunnel, and: *tested, host: c1, expect: fail, note: lost since the probes, item: connectivity.watch, round: 2,
   text: "start 1790000000.5\ntunnel 198.18.0.3 0 2000 20 lost\n"}
- {check: connectivity.watch.tunnel, and: *tested, host: c1, expect: unknown, note: only the underlay was watched, item: underlay.watch, round: 2,
   text: "start 1790000000.5\nprocess midolman 0 900 9 up\n"}

- {check: api.neutron, host: a1, item: topology.neutron, at: "", expect: pass, append: "", and: [*neutron]}
- {check: api.neutron, host: a1, item: topology.neutron, round: 1, at: "", expect: unknown, says: Neutron does not respond, fix: start neutron-server, text: &only_the_copy "### /neutron/networks\nHTTP/1.1 200 OK\n\n[{\"id\": \"n\"}]\n", output: {stderr: Neutron does not respond}}
- {check: api.neutron, host: a1, item: topology.neutron, round: 1, at: "", expect: skipped, text: *only_the_copy, output: {stderr: Neutron returned HTTP 403}}
