---
# Settings of a host's kernel that stop the cloud's packets, and similar ones that do not.

networkd-removed-the-metadata-route:
  about: a restart of systemd-networkd removed compute1's route to 169.254.0.0/16, so the proxy's answers leave by the default route
  why: a cause on compute1; metadata is broken
  guards_against: only some ways of losing metadata are known
  source: systemd/systemd 25451; cloudnativelabs/kube-router 1815
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - hosts: [compute1]
      command: underlay.ip_route
      regex:
        - [^169.254.0.0/16 dev metadata.*\n, '']
  truth:
    outcome: faults
    causes: [underlay.route.peers@compute1]
    broken: [metadata]

hardening-drops-link-local:
  about: a hardening rule on compute1 drops all output to 169.254.0.0/16, and with it the proxy's answers
  why: a cause on compute1; metadata is broken
  guards_against: only some ways of losing metadata are known
  source: aws/amazon-ecs-cni-plugins 48, as a firewall rule
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - hosts: [compute1]
      command: underlay.firewall
      rounds: [1]
      stdout: !file outputs/hops/hardening-drops-link-local-rules-1.txt
    - hosts: [compute1]
      command: underlay.firewall
      rounds: [2]
      stdout: !file outputs/hops/hardening-drops-link-local-rules-2.txt
  truth:
    outcome: faults
    causes: [underlay.firewall.ports@compute1]
    broken: [metadata]

zeroconf-route-with-a-metric:
  about: both hosts have a zeroconf route with the metric 1002, and a blackhole route for 169.254.169.254, which the local table overrules
  why: healthy
  source: canonical/cloud-init 4026; aws/amazon-ecs-cni-plugins 48
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - hosts: [compute1, gw1]
      command: underlay.ip_route
      regex:
        - ['^(?=169.254.123.0/24)', "169.254.0.0/16 dev eth0 scope link metric 1002 \nblackhole 169.254.169.254 \n"]
  truth:
    outcome: healthy
    causes: []

gre-is-invalid-without-its-tracker:
  about: after a kernel update, gw1 (Linux 4.4) lacks nf_conntrack_proto_gre, so GRE is INVALID. ufw drops that before its rule that
    admits GRE; the counter grows by 100. The base has the real loss
  why: a cause that names the firewall of gw1
  guards_against: the host shows what drops the tunnel, and the network is blamed
  source: juju/charm-helpers 139; firewalld/firewalld 242; puppetlabs-toy-chest/puppetlabs-openstack 224
  base: 2015.06-gre-dropped
  edits:
    - hosts: [gw1]
      command: underlay.firewall
      rounds: [1]
      stdout: !file outputs/hops/gre-is-invalid-without-its-tracker-rules-1.txt
    - hosts: [gw1]
      command: underlay.firewall
      rounds: [2]
      stdout: !file outputs/hops/gre-is-invalid-without-its-tracker-rules-2.txt
    - hosts: [gw1]
      command: underlay.system
      regex:
        - [6\.1\.176, 4.4.0-116-generic]
    - hosts: [gw1]
      command: underlay.kernel_modules
      regex:
        - [6\.1\.176, 4.4.0-116-generic]
  truth:
    outcome: faults
    causes: [underlay.firewall.ports@gw1]

xdp-program-was-left-behind:
  about: an XDP program that was left on compute1's eth0 drops tunnel packets. The base has the real loss of that tunnel
  why: the cause mentions the XDP program
  guards_against: the host shows what drops the tunnel, and the network is blamed
  source: xdp-project/xdp-tools 487
  base: cloud2-tunnel-one-way
  edits:
    - hosts: [compute1]
      command: underlay.ip_link
      regex:
        - ['^(2: eth0: <[^>]*> mtu 1500)(.*\n.*\n)', "\\1 xdpgeneric\\2    prog/xdp id 13 name edge_filter tag cfbfdf7ee2e1e066 jited load_time\
            \ 904179862139 created_by_uid 0 \n"]
    - hosts: [compute1]
      command: underlay.ip_addr
      regex:
        - ['^(2: eth0: <[^>]*> mtu 1500)', '\1 xdpgeneric/id:13']
  truth:
    outcome: incomplete
    screen_says: [the XDP program edge_filter on eth0 could drop them]

xdp-program-passes-all:
  about: both hosts have an XDP program on eth0 that passes everything
  why: healthy
  source: xdp-project/xdp-tools 487
  base: demo-healthy
  edits:
    - hosts: [compute1, gw1]
      command: underlay.ip_link
      regex:
        - ['^(2: eth0: <[^>]*> mtu 1500)(.*\n.*\n)', "\\1 xdpgeneric\\2    prog/xdp id 13 name edge_filter tag cfbfdf7ee2e1e066 jited load_time\
            \ 904179862139 created_by_uid 0 \n"]
    - hosts: [compute1, gw1]
      command: underlay.ip_addr
      regex:
        - ['^(2: eth0: <[^>]*> mtu 1500)', '\1 xdpgeneric/id:13']
  truth:
    outcome: healthy
    causes: []
    screen_never_says: [XDP]

one-metadata-address-has-a-black-hole:
  about: a route on compute1 discards the proxy's answers to one VM
  base: demo-healthy
  edits:
    - hosts: [compute1]
      command: underlay.ip_route
      regex: [['^(?=169.254.123.0/24)', "blackhole 169.254.0.6 \n"]]
  truth: {outcome: faults, causes: [underlay.route.peers@compute1], broken: [metadata], affected_ports: [9a56d4f9]}

unused-metadata-address-has-a-black-hole:
  about: the route covers an address that no VM of compute1 has
  base: demo-healthy
  edits:
    - hosts: [compute1]
      command: underlay.ip_route
      regex: [['^(?=169.254.123.0/24)', "blackhole 169.254.0.9 \n"]]
  truth: {outcome: healthy, causes: []}

firewall-drops-one-vms-metadata-answers:
  about: a rule on compute1 drops the proxy's answers to one VM
  base: demo-healthy
  edits:
    - hosts: [compute1]
      command: underlay.firewall
      stdout: "*filter\n:OUTPUT ACCEPT [9:900]\n[3:180] -A OUTPUT -d 169.254.0.6/32 -j DROP\nCOMMIT\n"
  truth: {outcome: faults, causes: [underlay.firewall.ports@compute1], broken: [metadata], affected_ports: [9a56d4f9]}

firewall-drops-one-vms-metadata-requests:
  about: a rule on compute1 drops the requests of one VM
  base: demo-healthy
  edits:
    - hosts: [compute1]
      command: underlay.firewall
      stdout: "*filter\n:INPUT ACCEPT [9:900]\n[3:180] -A INPUT -s 169.254.0.6/32 -j DROP\nCOMMIT\n"
  truth: {outcome: faults, causes: [underlay.firewall.ports@compute1], broken: [metadata], affected_ports: [9a56d4f9]}

metadata-requests-are-redirected:
  about: a rule from nova-network sends all that arrives for 169.254.169.254 to Nova itself
  base: demo-healthy
  edits:
    - hosts: [compute1]
      command: underlay.firewall
      stdout: "*nat\n:PREROUTING ACCEPT [9:900]\n[3:180] -A PREROUTING -d 169.254.169.254/32 -j DNAT --to-destination 192.0.2.10:8775\nCOMMIT\n"
  truth: {outcome: faults, causes: [underlay.firewall.ports@compute1], broken: [metadata]}

one-metadata-address-has-a-wrong-static-entry:
  about: compute1 sends the proxy's answers for one VM to another MAC address
  base: demo-healthy
  edits:
    - hosts: [compute1]
      command: underlay.ip_neigh
      regex: [['(169.254.0.6 dev metadata lladdr) .*', '\1 02:00:00:00:00:09 PERMANENT']]
  truth: {outcome: faults, causes: [underlay.neigh.static@compute1], broken: [metadata], affected_ports: [9a56d4f9]}

one-metadata-address-has-a-right-static-entry:
  about: the permanent entry has the VM's own MAC address
  base: demo-healthy
  edits:
    - hosts: [compute1]
      command: underlay.ip_neigh
      regex: [['(169.254.0.6 dev metadata lladdr \S+) STALE', '\1 PERMANENT']]
  truth: {outcome: healthy, causes: []}

metadata-interface-has-arp-off:
  about: the interface metadata of compute1 has the flag NOARP
  base: demo-healthy
  edits:
    - hosts: [compute1]
      command: underlay.ip_link
      replace: [['metadata: <BROADCAST,MULTICAST,', 'metadata: <BROADCAST,MULTICAST,NOARP,']]
  truth: {outcome: faults, causes: [underlay.neigh.static@compute1], most_causes: 1, broken: [metadata]}

metadata-interface-has-a-tiny-mtu:
  about: the interface metadata of compute1 has MTU 100, so requests do not fit
  base: demo-healthy
  edits:
    - hosts: [compute1]
      command: underlay.ip_link
      regex: [['(metadata: <.*> mtu) 1500', '\1 100']]
  truth: {outcome: faults, causes: [underlay.mtu.port@compute1], broken: [metadata]}

metadata-interface-has-a-small-mtu:
  about: with MTU 576, TCP chooses smaller segments
  base: demo-healthy
  edits:
    - hosts: [compute1]
      command: underlay.ip_link
      regex: [['(metadata: <.*> mtu) 1500', '\1 576']]
  truth: {outcome: healthy, causes: []}

xdp-program-beside-a-bad-spine-link:
  about: three hosts have an XDP program on every interface, but the probes single out a link of the fabric
  base: fabric-probed-small-mtu
  edits:
    - hosts: [compute1, compute2, compute3]
      command: underlay.ip_link
      regex: [['^(\d+: \S+ <BROADCAST[^>]*> mtu \d+)', '\1 xdpgeneric']]
  truth: {outcome: faults, causes: [underlay.paths.fabric@], no_fix_says: [XDP]}

unknown-match-on-lo-drops-something-else:
  about: the rule has dropped packets, but the agent has logged no refused send
  base: drawn-unknown-match-on-lo-idle
  edits:
    - {hosts: [gw1], command: agent.log, regex: [['^.*Exception while processing packet\n(?:\D.*\n)*', '']]}
  truth: {outcome: healthy, causes: []}

agents-sends-are-refused-by-no-known-rule:
  about: the firewall's listing has no such rule, so the agent's log is the best evidence
  base: drawn-unknown-match-on-lo
  edits:
    - {hosts: [gw1], command: underlay.firewall, remove_lines: devgroup|oifgroup}
  truth: {outcome: faults, causes: [agent.log.errors@gw1], most_causes: 1, no_fix_says: [midolman restart]}

filter-with-a-mac-has-matched-nothing:
  about: the filter is for some other sender, as its counter shows
  base: drawn-filter-with-a-mac
  edits:
    - {hosts: [compute1], command: underlay.filters, replace: [['Sent 14544 bytes 123 pkt', 'Sent 0 bytes 0 pkt']]}
  truth: {outcome: healthy, causes: []}

tap-keeps-mail-in-without-a-counter:
  about: nothing shows whether the VM sends any mail
  base: drawn-tap-rewrites-a-port
  edits:
    - {hosts: [compute1], command: underlay.firewall, replace: [['tcp dport 80 tcp dport set 6343', 'tcp dport 25 drop']]}
  truth: {outcome: healthy, causes: [], says: [has no counter]}

tap-drops-http-and-counts-it:
  about: the rule's counter shows that the VM sends such packets
  base: drawn-tap-rewrites-a-port
  edits:
    - {hosts: [compute1], command: underlay.firewall, replace: [['tcp dport set 6343', 'counter packets 12 bytes 720 drop']]}
  truth: {outcome: faults, causes: [underlay.link.filter@compute1], affected_vms: [db2]}

tap-drops-forged-addresses:
  about: the rule has dropped packets, but none with the VM's own address
  base: drawn-tap-rewrites-a-port
  edits:
    - hosts: [compute1]
      command: underlay.firewall
      replace: [['ip protocol tcp tcp dport 80 tcp dport set 6343', 'ip saddr != 10.0.2.12 counter packets 12 bytes 720 drop']]
  truth: {outcome: healthy, causes: [], never_says: [saddr]}

arp-is-dropped-for-a-balancers-address:
  about: compute1 keeps an address to itself, as the servers behind a load balancer do
  base: drawn-tap-rewrites-a-port
  edits:
    - hosts: [compute1]
      command: underlay.firewall
      regex:
        - ['(?s)table netdev.*\}\n', "table arp filter {\nchain INPUT {\ntype filter hook input priority 0;\narp daddr ip 198.18.0.99 counter packets 15 bytes 630 drop\n}\n}\n"]
  truth: {outcome: healthy, causes: [], never_says: [arp daddr]}

zookeeper-probe-is-lost-beside-working-sessions:
  about: the server has acknowledged all data of the sessions, so only the probe was lost
  base: drawn-source-nat-to-zookeeper
  edits:
    - {hosts: [compute1], command: nsdb.sessions, regex: [['^0 +\d+ ', '0      0 ']]}
    - {hosts: [compute1], command: underlay.firewall, remove_lines: NETMAP}
  truth: {outcome: healthy, causes: []}

zookeeper-connection-broke-three-times:
  about: as while the servers are restarted one after another
  base: drawn-sessions-keep-breaking
  edits:
    - {hosts: [compute1], command: agent.log, remove_lines: '04:0(5:5|6:0[0-2]).*Backend connection is suspended'}
  truth: {outcome: unexplained, causes: []}

loopback-has-lost-its-address:
  about: gw1 has no route to 127.0.0.1, so the agent's datagrams to its minion are refused
  base: drawn-unknown-match-on-lo
  edits:
    - {hosts: [gw1], command: underlay.firewall, remove_lines: devgroup|oifgroup}
    - {hosts: [gw1], command: underlay.ip_addr, regex: [['^ +inet 127.0.0.1/8.*\n.*\n', '']]}
    - {hosts: [gw1], command: underlay.ip_route, remove_lines: ^default}
    - {hosts: [gw1], command: agent.log, replace: [[Operation not permitted, Network is unreachable]]}
  truth: {outcome: faults, causes: [underlay.route.peers@gw1], most_causes: 1, screen_says: [ip address add 127.0.0.1/8 dev lo]}

default-route-takes-the-minions-datagram:
  about: gw1 has lost 127.0.0.1, but its default route takes the datagrams, and a silent loss does no harm
  base: drawn-unknown-match-on-lo-idle
  edits:
    - {hosts: [gw1], command: underlay.firewall, remove_lines: devgroup|oifgroup}
    - {hosts: [gw1], command: underlay.ip_addr, regex: [['^ +inet 127.0.0.1/8.*\n.*\n', '']]}
    - {hosts: [gw1], command: agent.log, regex: [['^.*Exception while processing packet\n(?:\D.*\n)*', '']]}
  truth: {outcome: healthy, causes: []}

bridge-has-taken-the-tunnel-interface:
  about: eth2 of gw1 keeps its address as the port of a bridge, so ARP for it fails
  base: drawn-arp-is-dropped
  edits:
    - {hosts: [gw1], command: underlay.firewall, remove_lines: arp daddr}
    - {hosts: [gw1], command: underlay.ip_link, regex: [['(eth2: <.*> mtu 1500 qdisc \S+)', '\1 master br9']]}
  truth: {outcome: faults, causes: [underlay.link.standalone@gw1], most_causes: 1}

bridge-port-has-a-leftover-address:
  about: the tunnel works, so the bridge must have the address too
  base: demo-healthy
  edits:
    - {hosts: [gw1], command: underlay.ip_link, regex: [['(eth0: <.*> mtu 1500 qdisc \S+)', '\1 master br9']]}
  truth: {outcome: healthy, causes: [], screen_never_says: [br9]}

a-local-route-covers-a-peer:
  about: >-
    compute1 has a local route that covers gw1's tunnel address. Without a policy rule, the longer prefix in the main table still wins
    (testbed/upstream_quirks/linux-local-table-merged-until-a-rule.sh), but the first rule would cut the tunnel
  base: drawn-tap-rewrites-a-port
  edits:
    - {hosts: [compute1], command: underlay.firewall, regex: [['(?s)table netdev.*\}\n', '']]}
    - {hosts: [compute1], command: underlay.ip_route, append: "### table local\nlocal 198.18.0.0/20 dev eth2 scope host \n"}
  truth: {outcome: healthy, causes: [], says: [a local route covers 198.18.0.21]}

a-local-route-covers-a-peer-beside-a-rule:
  about: the same local route on a host that has a policy rule, so that it wins
  base: drawn-tap-rewrites-a-port
  edits:
    - {hosts: [compute1], command: underlay.firewall, regex: [['(?s)table netdev.*\}\n', '']]}
    - hosts: [compute1]
      command: underlay.ip_route
      regex: [['^(?=32766:)', "100:\tfrom 203.0.113.9 prohibit\n"]]
      append: "### table local\nlocal 198.18.0.0/20 dev eth2 scope host \n"
  truth: {outcome: faults, causes: [underlay.route.peers@compute1], most_causes: 1}

failed-connections-expire-before-older-ones:
  about: >-
    the rule that drops the tunnel has a match that cannot be evaluated. No connection is opened after the first sample, and the second has
    only the handshakes from before the fault
  base: drawn-rule-with-a-mac
  playbook: analyse
  edits:
    - {hosts: [gw1], command: underlay.firewall, regex: [['-m mac --mac-source \S+', '-m devgroup --src-group 0x0'], ['ether saddr \S+', 'iifgroup 0']]}
  truth: {outcome: incomplete, causes: [], screen_never_says: [ruled out]}

rule-admits-only-the-peers-mac:
  about: gw1 drops UDP for its tunnel network unless it comes from the MAC address of compute1
  base: drawn-tap-rewrites-a-mac
  edits:
    - {hosts: [gw1], command: underlay.firewall, regex: [['(?s)table netdev.*\}\n', "table ip t {\nchain c {\ntype filter hook input priority 0;\niifname \"eth2\" ether saddr != 52:54:00:00:02:11 drop\n}\n}\n"]]}
  truth: {outcome: healthy, causes: [], never_says: [ether saddr]}

rule-names-the-mac-of-a-router:
  about: gw1 admits only frames from compute1, and also uses it as a router, so the rule says nothing about the senders' addresses
  base: drawn-tap-rewrites-a-mac
  edits:
    - {hosts: [gw1], command: underlay.firewall, regex: [['(?s)table netdev.*\}\n', "table ip t {\nchain c {\ntype filter hook input priority 0;\nether saddr != 52:54:00:00:02:11 drop\n}\n}\n"]]}
    - {hosts: [gw1], command: underlay.ip_route, regex: [['^(?=### rules)', "192.0.2.10 via 198.18.0.11 dev eth2 \n"]]}
  truth: {outcome: healthy, causes: []}

arp-is-rewritten-to-the-same-addresses:
  about: arptables pins the addresses in the ARP packets of compute1 to those that eth2 has anyway
  base: drawn-tap-rewrites-a-port
  edits:
    - hosts: [compute1]
      command: underlay.firewall
      regex:
        - ['(?s)table netdev.*\}\n', "table arp filter {\nchain OUTPUT {\ntype filter hook output priority 0;\noifname \"eth2\" counter packets 9 bytes 378 # --mangle-ip-s 198.18.0.11\n}\n}\ntable arp t {\nchain c {\ntype filter hook output priority 1;\noifname \"eth2\" counter packets 9 bytes 378 # --mangle-mac-s 52:54:00:00:02:11\n}\n}\n"]
  truth: {outcome: healthy, causes: []}

arp-is-rewritten-to-an-unlisted-address:
  about: the real loss, but nft 1.0.6 does not show the new address
  base: drawn-arp-is-rewritten
  playbook: analyse
  edits:
    - {hosts: [compute1], command: underlay.firewall, regex: [['# --mangle-ip-s \S+', xt target mangle]]}
  truth: {outcome: faults, causes: [underlay.link.filter@compute1], screen_says: [xt target mangle], no_fix_says: [bond]}

arp-is-off-although-an-entry-makes-up-for-it:
  about: gw1 has ARP switched off and a permanent entry for compute1, whose own requests still get no answer
  base: arp-off-on-the-peer
  edits:
    - {hosts: [gw1], command: underlay.ip_neigh, replace: [['52:54:00:00:21:02 NOARP', '52:54:00:00:11:02 PERMANENT']]}
  truth: {outcome: faults, causes: [underlay.link.arp@gw1], no_fix_says: [VLAN]}

arp-is-off-where-the-lost-traffic-does-not-pass:
  about: the tunnel between the hosts is dead for an unknown reason, and gw1 has ARP switched off on its way to ZooKeeper, which works
  base: arp-off-on-the-peer
  edits:
    - hosts: [gw1]
      command: underlay.ip_link
      regex: [['(eth2: <.*)NOARP,', '\1'], ['eth0: <BROADCAST,MULTICAST,', '\g<0>NOARP,']]
    - {hosts: [gw1], command: underlay.ip_neigh, remove_lines: 198.18.0.11}
  truth: {outcome: faults, causes: [underlay.neigh.peers@compute1], screen_never_says: [switched off]}

arp-is-off-and-everything-works:
  about: gw1 has ARP switched off on its only interface, and the tunnels work
  base: demo-healthy
  edits:
    - {hosts: [gw1], command: underlay.ip_link, replace: [['eth0: <BROADCAST,MULTICAST,', 'eth0: <BROADCAST,MULTICAST,NOARP,']]}
  truth: {outcome: healthy, causes: [], screen_never_says: [switched off]}

only-member-of-the-tunnels-bond-is-bound:
  about: compute1 has its tunnel address on a bond, whose only member is bound to a virtual port
  base: tunnel-interface-bound
  edits:
    - hosts: [compute1]
      command: underlay.ip_link
      regex: [['(eth2: <.*) master midonet', '\1 master bond0']]
      append: "90: bond0: <BROADCAST,MULTICAST,MASTER,UP,LOWER_UP> mtu 1500 qdisc noqueue state UP\n    bond mode active-backup miimon 100\n"
    - {hosts: [compute1], command: [underlay.ip_addr, underlay.ip_route, underlay.ip_neigh], replace: [[eth2, bond0]]}
  truth: {outcome: faults, causes: [underlay.link.standalone@compute1], says: [eth2], affected_vms: [db2, web1], no_fix_says: [nomaster]}

parent-of-the-tunnels-vlan-is-bound:
  about: compute1 has its tunnel address on a VLAN, whose parent is bound to a virtual port, and nothing else explains the dead tunnel
  base: tunnel-interface-bound
  edits:
    - hosts: [compute1]
      command: underlay.ip_link
      append: "90: vlan5@eth2: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue state UP\n    vlan protocol 802.1Q id 5\n"
    - {hosts: [compute1], command: [underlay.ip_addr, underlay.ip_route, underlay.ip_neigh], replace: [[eth2, vlan5]]}
  truth: {outcome: faults, causes: [underlay.link.standalone@compute1], says: [not conclusive], vms: {affected: 2, fine: 2}}

tunnels-use-a-vlan-on-the-uplink:
  about: gw1 has its address on a VLAN of its uplink. The VLAN gets its frames before the datapath does, so the tunnels work
  base: demo-healthy
  edits:
    - hosts: [gw1]
      command: underlay.ip_link
      regex: [['^2: eth0: (.*\n.*\n)', '2: eth0@eth1: \1    vlan protocol 802.1Q id 5\n']]
  truth: {outcome: healthy, causes: [], screen_never_says: [is bound to]}

interface-to-zookeeper-is-bound:
  about: the interface of compute1 that is bound to a virtual port also leads to ZooKeeper, so mm-ctl cannot work there
  base: tunnel-interface-bound
  edits:
    - {hosts: [compute1], command: underlay.ip_route, replace: [['### rules', "192.0.2.10 dev eth2 scope link\n### rules"]]}
  truth: {outcome: faults, causes: [underlay.link.standalone@compute1], screen_says: [delete binding port], no_fix_says: [mm-ctl]}

a-program-has-the-port-of-the-metadata-proxy:
  about: haproxy listens on port 9697 of compute1, so the agent's proxy did not start
  base: demo-healthy
  edits:
    - {hosts: [compute1], command: underlay.sockets, regex: [['\[::ffff:169.254.169.254\]:9697 .*', '0.0.0.0:9697 *:* users:(("haproxy",pid=99,fd=5))']]}
  truth: {outcome: faults, causes: [underlay.port.conflict@compute1], broken: [metadata], says: [haproxy (PID 99)]}

a-program-has-that-port-on-another-address:
  about: haproxy listens on port 9697 of compute1's loopback address, beside the agent's proxy
  base: demo-healthy
  edits:
    - {hosts: [compute1], command: underlay.sockets, append: "tcp LISTEN 0 0 127.0.0.1:9697 *:* users:((\"haproxy\",pid=99,fd=5))\n"}
  truth: {outcome: healthy, causes: []}

a-program-has-the-port-of-the-vteps:
  about: as in the record, but a process holds udp/4789
  base: vxlan-port-taken
  edits:
    - {hosts: [compute1], command: underlay.ip_link, remove_link: vxlan.calico}
    - {hosts: [compute1], command: underlay.sockets, regex: [['(:4789 +\S+) *$', '\1 users:(("vpp_main",pid=99,fd=5))']]}
  truth: {outcome: faults, causes: [underlay.port.conflict@compute1], says: [vpp_main (PID 99)], affected_vms: [db2, web1]}
