---
# The hosts' links, bonds, routes and counters.

active-member-drops-beside-a-standby:
  about: a bond's standby member discards broadcasts, and its active member drops 500 packets
  guards_against: a threat or an oddity is graded as harm
  base: lab
  edits:
    - hosts: [compute3]
      command: underlay.ip_link
      regex:
        - - 'eth1@if37: <BROADCAST,MULTICAST,(.*\n.*?) link-netnsid 0(.*\n    )veth'
          - 'bond0: <BROADCAST,MULTICAST,MASTER,\1\2bond mode active-backup miimon 100'
    - hosts: [compute3]
      command: underlay.ip_addr
      regex: [['eth1@if37: <BROADCAST,MULTICAST,', 'bond0: <BROADCAST,MULTICAST,MASTER,'], [eth1, bond0]]
    - {hosts: [compute3], command: [underlay.ip_route, underlay.ip_neigh, underlay.resources, underlay.activity], replace: [[eth1, bond0]]}
    - hosts: [compute3]
      command: underlay.ip_link
      rounds: [1]
      append: |
        7: eno1: <BROADCAST,MULTICAST,SLAVE,UP,LOWER_UP> mtu 1500 qdisc mq master bond0 state UP mode DEFAULT group default qlen 1000
            link/ether 02:6d:01:00:00:2b brd ff:ff:ff:ff:ff:ff promiscuity 0
            bond_slave state ACTIVE mii_status UP link_failure_count 0 perm_hwaddr 02:6d:01:00:00:2b queue_id 0
            RX:  bytes packets errors dropped  missed   mcast
            136440 1516 0 0 0 0
            TX:  bytes packets errors dropped carrier collsns
            267132 1815 0 0 0 0
        8: eno2: <BROADCAST,MULTICAST,SLAVE,UP,LOWER_UP> mtu 1500 qdisc mq master bond0 state UP mode DEFAULT group default qlen 1000
            link/ether 02:6d:01:00:00:2b brd ff:ff:ff:ff:ff:ff promiscuity 0
            bond_slave state BACKUP mii_status UP link_failure_count 0 perm_hwaddr 02:6d:02:00:00:2b queue_id 0
            RX:  bytes packets errors dropped  missed   mcast
            56520000 628000 0 628000 0 0
            TX:  bytes packets errors dropped carrier collsns
            0 0 0 0 0 0
    - hosts: [compute3]
      command: underlay.ip_link
      rounds: [2]
      append: |
        7: eno1: <BROADCAST,MULTICAST,SLAVE,UP,LOWER_UP> mtu 1500 qdisc mq master bond0 state UP mode DEFAULT group default qlen 1000
            link/ether 02:6d:01:00:00:2b brd ff:ff:ff:ff:ff:ff promiscuity 0
            bond_slave state ACTIVE mii_status UP link_failure_count 0 perm_hwaddr 02:6d:01:00:00:2b queue_id 0
            RX:  bytes packets errors dropped  missed   mcast
            140040 1556 0 500 0 0
            TX:  bytes packets errors dropped carrier collsns
            267132 1815 0 0 0 0
        8: eno2: <BROADCAST,MULTICAST,SLAVE,UP,LOWER_UP> mtu 1500 qdisc mq master bond0 state UP mode DEFAULT group default qlen 1000
            link/ether 02:6d:01:00:00:2b brd ff:ff:ff:ff:ff:ff promiscuity 0
            bond_slave state BACKUP mii_status UP link_failure_count 0 perm_hwaddr 02:6d:02:00:00:2b queue_id 0
            RX:  bytes packets errors dropped  missed   mcast
            56541600 628240 0 628240 0 0
            TX:  bytes packets errors dropped carrier collsns
            0 0 0 0 0 0
    - hosts: [compute3]
      command: underlay.resources
      append: |
        ### bond bond0
        Ethernet Channel Bonding Driver: v3.7.1 (April 27, 2011)

        Bonding Mode: fault-tolerance (active-backup)
        Primary Slave: None
        Currently Active Slave: eno1
        MII Status: up
        MII Polling Interval (ms): 100
        Up Delay (ms): 0
        Down Delay (ms): 0

        Slave Interface: eno1
        MII Status: up
        Speed: 10000 Mbps
        Duplex: full
        Link Failure Count: 0
        Permanent HW addr: 02:6d:01:00:00:2b
        Slave queue ID: 0

        Slave Interface: eno2
        MII Status: up
        Speed: 10000 Mbps
        Duplex: full
        Link Failure Count: 0
        Permanent HW addr: 02:6d:02:00:00:2b
        Slave queue ID: 0
    - {hosts: [compute3], command: underlay.ip_link, rounds: [1], link_counters: {bond0: {rx_packets: 629516, rx_dropped: 628000}}}
    - {hosts: [compute3], command: underlay.ip_link, rounds: [2], link_counters: {bond0: {rx_packets: 629796, rx_dropped: 628740}}}
  truth: {outcome: faults, causes: [underlay.link.drops@compute3], says: [500 incoming]}

agents-are-banned:
  about: the agents' addresses are in the set of the banned; a ban by iptables (one rule for each address) is found
  guards_against: named sets and maps are printed in the rule set, and what is in them is not used
  base: {faults: [S06], hosts: 8, confirms: false}
  edits:
    - {hosts: [node1], command: underlay.firewall, stdout: !file outputs/network/agents-are-banned-firewall.txt}
  truth: {outcome: faults, causes: [underlay.firewall.ports@node1], says: [tcp/2181]}

all-taps-of-a-host-drop:
  about: every tap of compute1 discards a tenth of what is sent to it
  guards_against: a threat or an oddity is graded as harm
  base: demo-healthy
  edits:
    - hosts: [compute1]
      command: underlay.ip_link
      rounds: [1]
      regex:
        - ['^(\d+: tap[0-9a-f-]+[:@].*\n(?: .*\n)*?    TX:  bytes.*\n) *(\d+) +(\d+) +(\d+) +(\d+)', '\g<1>    \g<2> 912000 \g<4> 88100']
    - hosts: [compute1]
      command: underlay.ip_link
      rounds: [2]
      regex:
        - ['^(\d+: tap[0-9a-f-]+[:@].*\n(?: .*\n)*?    TX:  bytes.*\n) *(\d+) +(\d+) +(\d+) +(\d+)', '\g<1>    \g<2> 923000 \g<4> 89300']
  truth: {outcome: faults, causes: [underlay.packets.discarded@compute1]}

bond-lost-a-member:
  about: 'one of two cables of a bond is out: the cloud works, the next fault cuts the host off'
  guards_against: facts that are read but never checked
  base: lab
  edits:
    - hosts: [compute1]
      command: underlay.resources
      append: |
        ### bond bond0
        Ethernet Channel Bonding Driver: v5.15.0-91-generic

        Bonding Mode: IEEE 802.3ad Dynamic link aggregation
        Transmit Hash Policy: layer3+4 (1)
        MII Status: up
        MII Polling Interval (ms): 100
        Up Delay (ms): 0
        Down Delay (ms): 0
        Peer Notification Delay (ms): 0

        802.3ad info
        LACP active: on
        LACP rate: fast
        Min links: 0
        Aggregator selection policy (ad_select): stable

        Slave Interface: eth1
        MII Status: up
        Speed: 25000 Mbps
        Duplex: full
        Link Failure Count: 0
        Permanent HW addr: 02:6d:01:00:00:29
        Slave queue ID: 0
        Aggregator ID: 1
        Actor Churn State: none
        Partner Churn State: none
        Actor Churned Count: 0
        Partner Churned Count: 0

        Slave Interface: eth2
        MII Status: down
        Speed: Unknown
        Duplex: Unknown
        Link Failure Count: 3
        Permanent HW addr: 02:6d:02:00:00:29
        Slave queue ID: 0
        Aggregator ID: 2
        Actor Churn State: churned
        Partner Churn State: churned
        Actor Churned Count: 1
        Partner Churned Count: 1
  truth: {outcome: healthy, causes: [], warnings: [underlay.link.bond@compute1], says: ['bond0 is degraded: no link on eth2']}

both-gateways-have-one-mac-address:
  about: gw2 was restored from gw1's image, and has its MAC address. They cannot reach each other, and share what compute1 sends them. compute1 also lost one ping to a server, once
  why: the duplicate address is the cause, with a proof that ip accepts
  guards_against: a proof cannot run
  base: ha-healthy
  confirmation_rounds: 3
  edits:
    - {hosts: [gw2], command: [underlay.ip_link, underlay.ip_addr], replace: [['52:54:00:00:00:22', '52:54:00:00:00:21']]}
    - hosts: [192.0.2.31, 192.0.2.32, 192.0.2.33, compute1, controller, gw1]
      command: underlay.ip_neigh
      replace: [['52:54:00:00:00:22', '52:54:00:00:00:21']]
    - hosts: [gw1]
      command: underlay.ping
      regex: [['(--- 192\.0\.2\.22 ping statistics ---\n.*\n)rtt.*\nrc=0', '\g<1>\nrc=1']]
      lost_pings: {192.0.2.22: 20}
    - hosts: [gw1]
      command: underlay.ping_full_size
      regex:
        - ['(--- 192\.0\.2\.22 ping statistics ---\n.*\n)rtt.*\nrc=0', '\g<1>\nrc=1']
        - ['^1480 bytes from 192\.0\.2\.22: icmp_seq=. .*\n', '']
      lost_pings: {192.0.2.22: 2}
    - hosts: [gw2]
      command: underlay.ping
      regex: [['(--- 192\.0\.2\.21 ping statistics ---\n.*\n)rtt.*\nrc=0', '\g<1>\nrc=1']]
      lost_pings: {192.0.2.21: 20}
    - hosts: [gw2]
      command: underlay.ping_full_size
      regex:
        - ['(--- 192\.0\.2\.21 ping statistics ---\n.*\n)rtt.*\nrc=0', '\g<1>\nrc=1']
        - ['^1480 bytes from 192\.0\.2\.21: icmp_seq=. .*\n', '']
      lost_pings: {192.0.2.21: 2}
    - {hosts: [gw1], command: underlay.ping, lost_pings: {192.0.2.11: 7}}
    - {hosts: [gw2], command: underlay.ping, lost_pings: {192.0.2.11: 12}}
    - {hosts: [compute1], command: underlay.ping, lost_pings: {192.0.2.21: 8}}
    - {hosts: [compute1], command: underlay.ping, lost_pings: {192.0.2.22: 13}}
    - {hosts: [compute1], command: underlay.ping_servers, readings: [0], lost_pings: {192.0.2.33: 1}}
  truth: {outcome: faults, first_cause: underlay.addr.unique@*, says: ['52:54:00:00:00:21'], never_says: ['addr show to 52:54']}

both-protocols-in-one:
  about: one rule for two protocols
  guards_against: a match that names several addresses, interfaces or protocols, or a range of them, is given up
  base: lab
  edits:
    - hosts: all
      command: underlay.firewall
      stdout: |
        # table filter is not loaded
        ### nft
        table inet filter {
        	chain input {
        		type filter hook input priority filter; policy drop;
        		ct state established,related accept
        		iif "lo" accept
        		ip protocol icmp accept
        		meta l4proto { tcp, udp } th dport { 22, 2181, 2888, 3888, 6677, 8181, 9042 } accept
        	}
        }
  truth: {outcome: healthy, causes: [], warnings: []}

connections-almost-full:
  about: all but a few of the tracked connections are in use; the kernel's log has been overwritten since
  guards_against: what lasts is only seen while the kernel's log still tells of its beginning
  base: lab
  edits:
    - {hosts: [gw1], command: underlay.resources, regex: [['nf_conntrack_count:\d+', 'nf_conntrack_count:262101']]}
  truth: {outcome: healthy, causes: [], warnings: [underlay.kernel.conntrack@gw1], says: [100% full]}

conntrack-full:
  about: the connection tracking table is full and the kernel drops packets, although pings pass
  guards_against: the host counts lost packets, and the run is healthy because pings pass
  base: lab
  edits:
    - {hosts: [compute1], command: underlay.resources, regex: [['count:0', 'count:262144']]}
    - hosts: [compute1]
      command: underlay.kernel_log
      append: |
        [20961.100000] nf_conntrack: nf_conntrack: table full, dropping packet
  truth: {outcome: faults, causes: [underlay.kernel.conntrack@compute1]}

default-in-another-table:
  about: rule 200 sends everything to table 200, which holds the default route
  guards_against: with rules that ask other routing tables, the main table alone is checked, and "no route" is called certain
  base: lab
  edits:
    - {hosts: [compute1], command: underlay.ip_route, stdout: !file outputs/network/default-in-another-table-routes.txt}
  truth: {outcome: healthy, causes: []}

default-over-two-links:
  about: one default route over two interfaces, with weights
  guards_against: the next hops of one route (ECMP) are taken for several routes that compete
  base: lab
  edits:
    - {hosts: [compute1], command: underlay.ip_route, stdout: !file outputs/network/default-over-two-links-routes.txt}
  truth: {outcome: healthy, causes: []}

dropped-at-ingress:
  about: a hook at the network card, before everything else, drops the tunnels' port along with those of reflection attacks
  guards_against: drops before INPUT are missed
  base: {faults: [S05], hosts: 8, confirms: false}
  edits:
    - hosts: [compute1]
      command: underlay.firewall
      stdout: |
        # table filter is not loaded
        ### nft
        table netdev ddos {
        	chain eth1_in {
        		type filter hook ingress device "eth1" priority -500; policy accept;
        		ip frag-off & 8191 != 0 counter packets 0 bytes 0 drop
        		udp dport { 19, 389, 1900, 6677, 11211 } counter packets 106 bytes 9540 drop
        	}
        }
        # these are all rules
  truth: {outcome: faults, causes: [underlay.firewall.ports@compute1], says: [udp/6677]}

dropped-in-prerouting:
  about: dropped before connection tracking, with a counter that grows
  guards_against: 'only chains at the hook input are asked: what drops packets earlier (ingress, prerouting; iptables'' tables raw and mangle) is not seen'
  base: {faults: [S05], hosts: 8, confirms: false}
  edits:
    - hosts: [compute1]
      command: underlay.firewall
      stdout: |
        # table filter is not loaded
        ### nft
        table inet guard {
        	chain early {
        		type filter hook prerouting priority raw; policy accept;
        		iifname "eth1" udp dport 6677 counter packets 106 bytes 9540 drop
        	}
        }
  truth: {outcome: faults, causes: [underlay.firewall.ports@compute1]}

dropped-over-mtu:
  about: the datapath of compute2 drops every full-size packet for a VM, and the kernel says so every few seconds
  guards_against: the record shows packets being lost, by a counter or a kernel message, and the verdict is healthy
  base: lab
  edits:
    - hosts: [compute2]
      command: underlay.kernel_log
      append: |
        [20926.104211] openvswitch: tap5acf856b-22: dropped over-mtu packet: 1500 > 1450
        [20930.105124] openvswitch: tap5acf856b-22: dropped over-mtu packet: 1500 > 1450
        [20934.106037] openvswitch: tap5acf856b-22: dropped over-mtu packet: 1500 > 1450
        [20938.106950] openvswitch: tap5acf856b-22: dropped over-mtu packet: 1500 > 1450
        [20942.107863] openvswitch: tap5acf856b-22: dropped over-mtu packet: 1500 > 1450
        [20946.108776] openvswitch: tap5acf856b-22: dropped over-mtu packet: 1500 > 1450
        [20950.109689] openvswitch: tap5acf856b-22: dropped over-mtu packet: 1500 > 1450
        [20954.110602] openvswitch: tap5acf856b-22: dropped over-mtu packet: 1500 > 1450
        [20958.111515] openvswitch: tap5acf856b-22: dropped over-mtu packet: 1500 > 1450
        [20962.112428] openvswitch: tap5acf856b-22: dropped over-mtu packet: 1500 > 1450
  truth: {outcome: faults, says: [over-mtu, compute2]}

drops-of-long-ago:
  about: the datapaths lost many packets once; no counter grows now
  source: cilium 36771, 42725
  base: lab
  edits:
    - hosts: [compute1, gw1]
      command: overlay.datapath
      replace:
        - [Lost   0, Lost   6732]
        - [Misses 6, Misses 9006]
        - ['txErrors=0, rxDropped=0, txDropped=2', 'txErrors=322, rxDropped=20, txDropped=2']
  truth: {outcome: healthy, causes: [], warnings: []}

empty-floppy:
  about: virtual machines have a floppy drive that holds none
  guards_against: drives without a medium, and programs that crash, are told as trouble of the kernel
  base: lab
  edits:
    - hosts: [compute1]
      command: underlay.kernel_log
      stdout: |
        1795598160 2026-11-25 09:16:00 +0000
        20967.05 9730.35
        [20700.1] blk_update_request: I/O error, dev fd0, sector 0 op 0x0:(READ) flags 0x0 phys_seg 1 prio class 0
  truth: {outcome: healthy, causes: [], warnings: []}

firewalld-zone-closed:
  about: 'CentOS 7: the tunnels'' interface is in zone internal, which does not open 6677; the default zone, which does, is never asked'
  guards_against: 'goto (-g) is walked like a jump: what follows the goto is asked, too'
  base: {faults: [S05], hosts: 8, confirms: false}
  edits:
    - {hosts: [compute1], command: underlay.firewall, stdout: !file outputs/network/firewalld-zone-closed-firewall.txt}
  truth: {outcome: faults, causes: [underlay.firewall.ports@compute1], says: [udp/6677]}

flapping-link-on-another-card:
  about: the tunnel link of compute02 flaps and loses packets; it alone has a card of another model
  why: the flapping link is the cause; the driver is a remark at most
  guards_against: a difference from a peer replaces a reason that the record states
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: compute02, set: links.underlay.more_carrier_changes, to: 6}
      - {host: compute02, set: lossy, to: true}
  edits:
    - {hosts: [compute02], command: underlay.link_settings, replace: [[ixgbe, i40e]]}
  truth:
    outcome: faults
    causes: ['*@compute02']
    most_causes: 1
    says_any: [flap, carrier, up and down]
    never_says: [like the working ones]

fragments-lost:
  about: most fragmented packets cannot be reassembled
  guards_against: the host counts lost packets, and the run is healthy because pings pass
  base: lab
  edits:
    - hosts: [compute1]
      command: underlay.activity
      rounds: [2]
      regex:
        - ['(:Ip:(?: \d+){2}) \d+', '\g<1> 90000']
        - ['(:Ip:(?: \d+){13}) \d+', '\g<1> 52000']
        - ['(:Ip:(?: \d+){14}) \d+', '\g<1> 2000']
        - ['(:Ip:(?: \d+){15}) \d+', '\g<1> 46000']
  truth: {outcome: faults, causes: [underlay.kernel.reassembly@compute1]}

gre-port-dropped-two-packets-once:
  about: hv2's GRE port drops two packets between the samples, beside 165 that it sends. Its counter stands still in the confirmation rounds
  why: no cause; a note is right
  guards_against: one thin sample is a cause
  base: neutron-healthy
  confirmation_rounds: 3
  edits:
    - {hosts: [hv2], command: underlay.ip_link, readings: [0], rounds: [2], link_counters: {tngre-overlay: {tx_dropped: 14}}}
    - {hosts: [hv2], command: overlay.datapath, readings: [0], rounds: [2], regex: [['(''tngre-overlay''.*txDropped=)\d+', '\g<1>14']]}
    - {hosts: [hv2], command: underlay.ip_link, readings: [1, 2, 3], rounds: [1], link_counters: {tngre-overlay: {tx_dropped: 14}}}
    - hosts: [hv2]
      command: overlay.datapath
      readings: [1, 2, 3]
      rounds: [1]
      regex: [['(''tngre-overlay''.*txDropped=)\d+', '\g<1>14']]
    - {hosts: [hv2], command: underlay.ip_link, readings: [1, 2, 3], rounds: [2], link_counters: {tngre-overlay: {tx_dropped: 14}}}
    - hosts: [hv2]
      command: overlay.datapath
      readings: [1, 2, 3]
      rounds: [2]
      regex: [['(''tngre-overlay''.*txDropped=)\d+', '\g<1>14']]
  truth: {outcome: healthy, causes: [], broken: [], affected_ports: 0}

half-duplex:
  about: the tunnels' interface of a host has fallen back to 100 Mbit/s and half duplex
  guards_against: facts that are read but never checked
  base: {faults: [S20], hosts: 8, confirms: false}
  edits:
    - hosts: [compute1]
      command: underlay.link_settings
      regex: [["(?s)(Settings for eth1:.*?Speed: )\\d+(Mb/s\n\tDuplex: )Full", '\g<1>100\g<2>Half']]
  truth: {outcome: healthy, causes: [], says: [eth1 runs at half duplex]}

island-with-its-own-time:
  about: 'a cloud without external connectivity: the clock of one server is the time, and all others follow it'
  guards_against: a clock that follows none is at fault, also when it is the one that all others follow
  base: lab
  edits:
    - {hosts: [zk1], command: underlay.time_daemon, stdout: !file outputs/network/island-with-its-own-time-own.txt}
    - hosts: [zk2, zk3, cas1, cas2, api1, gw1, gw2, compute1, compute2, compute3, compute4, compute5, compute6]
      command: underlay.time_daemon
      regex:
        - ['AC100105 \(172.16.1.5\)', AC10010B (172.16.1.11)]
        - ['172\.16\.1\.5 ( +)3', '172.16.1.11\g<1>10']
        - ['Stratum         : 4', 'Stratum         : 11']
  truth: {outcome: healthy, causes: []}

java-in-a-container-refused:
  about: AppArmor refuses ptrace to a java under the profile docker-default, harmlessly and for years
  guards_against: what is done to a process in a container is taken for a service of the cloud, by its name "java" alone
  base: lab
  edits:
    - hosts: [zk1]
      command: underlay.security
      stdout: |
        1795598160 2026-11-25 09:16:00 +0000
        ### selinux
        Disabled
        ### apparmor
        Y
        docker-default (enforce)
        ### audit
        type=AVC msg=audit(1795597800.123:456): apparmor="DENIED" operation="ptrace" profile="docker-default" pid=8123 comm="java" requested_mask="trace" denied_mask="trace" peer="docker-default"
  truth: {outcome: healthy, causes: []}

kubernetes-node:
  about: drops packets that kube-proxy has marked, and those to 127.0.0.0/8 from elsewhere
  guards_against: rules that cannot concern the packet (marked by others, fragments, odd flags of TCP, from another port of a bridge) count as "may stop it"
  base: lab
  edits:
    - {hosts: all, command: underlay.firewall, stdout: !file outputs/network/kubernetes-node-firewall.txt}
  truth: {outcome: healthy, causes: [], warnings: []}

lacp-member-suspended:
  about: 'the switch has suspended one member of a bond: it is in the aggregator, but out of sync'
  guards_against: facts that are read but never checked
  base: lab
  edits:
    - hosts: [compute1]
      command: underlay.resources
      append: |
        ### bond bond0
        Ethernet Channel Bonding Driver: v5.15.0-91-generic

        Bonding Mode: IEEE 802.3ad Dynamic link aggregation
        MII Status: up
        MII Polling Interval (ms): 100
        Up Delay (ms): 0
        Down Delay (ms): 0

        802.3ad info
        LACP rate: fast
        Min links: 0
        Aggregator selection policy (ad_select): stable
        System priority: 65535
        System MAC address: 02:6d:01:00:00:29
        Active Aggregator Info:
        	Aggregator ID: 1
        	Number of ports: 2
        	Actor Key: 21
        	Partner Key: 21
        	Partner Mac Address: 44:38:39:ff:00:01

        Slave Interface: eth1
        MII Status: up
        Speed: 25000 Mbps
        Duplex: full
        Link Failure Count: 0
        Permanent HW addr: 02:6d:01:00:00:29
        Slave queue ID: 0
        Aggregator ID: 1
        Actor Churn State: none
        Partner Churn State: none
        Actor Churned Count: 0
        Partner Churned Count: 0
        details actor lacp pdu:
            system priority: 65535
            system mac address: 02:6d:01:00:00:29
            port key: 21
            port priority: 255
            port number: 1
            port state: 63
        details partner lacp pdu:
            system priority: 65535
            system mac address: 44:38:39:ff:00:01
            oper key: 21
            port priority: 255
            port number: 1
            port state: 63

        Slave Interface: eth2
        MII Status: up
        Speed: 25000 Mbps
        Duplex: full
        Link Failure Count: 0
        Permanent HW addr: 02:6d:02:00:00:29
        Slave queue ID: 0
        Aggregator ID: 1
        Actor Churn State: churned
        Partner Churn State: churned
        Actor Churned Count: 0
        Partner Churned Count: 0
        details actor lacp pdu:
            system priority: 65535
            system mac address: 02:6d:01:00:00:29
            port key: 21
            port priority: 255
            port number: 2
            port state: 7
        details partner lacp pdu:
            system priority: 65535
            system mac address: 44:38:39:ff:00:01
            oper key: 21
            port priority: 255
            port number: 2
            port state: 7
  truth: {outcome: healthy, causes: [], warnings: [underlay.link.aggregation@compute1], says: [bundle eth2 into]}

legacy-gre-port-drops-a-few-packets-in-every-round:
  about: on 2015.06, gw1's GRE port drops 5 of about 128 packets between the samples, in the first collection and in each confirmation round
  why: 'a cause on gw1: one such sample may be thin, but a loss of 4 % that goes on in every round is a fault (item 2)'
  base: 2015.06-healthy
  confirmation_rounds: 3
  edits:
    - {hosts: [gw1], command: overlay.datapath, readings: [0], rounds: [2], regex: [['(''tngre-overlay''.*txDropped=)\d+', '\g<1>19']]}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [0]
      rounds: [2]
      regex: [['^(\d+: tngre-overlay[:@].*\n(?: .*\n)*?    TX: +bytes.*\n *\d+ +\d+ +\d+ +)\d+', '\g<1>19']]
    - {hosts: [gw1], command: overlay.datapath, readings: [1], rounds: [1], regex: [['(''tngre-overlay''.*txDropped=)\d+', '\g<1>24']]}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [1]
      rounds: [1]
      regex: [['^(\d+: tngre-overlay[:@].*\n(?: .*\n)*?    TX: +bytes.*\n *\d+ +\d+ +\d+ +)\d+', '\g<1>24']]
    - {hosts: [gw1], command: overlay.datapath, readings: [1], rounds: [2], regex: [['(''tngre-overlay''.*txDropped=)\d+', '\g<1>29']]}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [1]
      rounds: [2]
      regex: [['^(\d+: tngre-overlay[:@].*\n(?: .*\n)*?    TX: +bytes.*\n *\d+ +\d+ +\d+ +)\d+', '\g<1>29']]
    - {hosts: [gw1], command: overlay.datapath, readings: [2], rounds: [1], regex: [['(''tngre-overlay''.*txDropped=)\d+', '\g<1>34']]}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [2]
      rounds: [1]
      regex: [['^(\d+: tngre-overlay[:@].*\n(?: .*\n)*?    TX: +bytes.*\n *\d+ +\d+ +\d+ +)\d+', '\g<1>34']]
    - {hosts: [gw1], command: overlay.datapath, readings: [2], rounds: [2], regex: [['(''tngre-overlay''.*txDropped=)\d+', '\g<1>39']]}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [2]
      rounds: [2]
      regex: [['^(\d+: tngre-overlay[:@].*\n(?: .*\n)*?    TX: +bytes.*\n *\d+ +\d+ +\d+ +)\d+', '\g<1>39']]
    - {hosts: [gw1], command: overlay.datapath, readings: [3], rounds: [1], regex: [['(''tngre-overlay''.*txDropped=)\d+', '\g<1>44']]}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [3]
      rounds: [1]
      regex: [['^(\d+: tngre-overlay[:@].*\n(?: .*\n)*?    TX: +bytes.*\n *\d+ +\d+ +\d+ +)\d+', '\g<1>44']]
    - {hosts: [gw1], command: overlay.datapath, readings: [3], rounds: [2], regex: [['(''tngre-overlay''.*txDropped=)\d+', '\g<1>49']]}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [3]
      rounds: [2]
      regex: [['^(\d+: tngre-overlay[:@].*\n(?: .*\n)*?    TX: +bytes.*\n *\d+ +\d+ +\d+ +)\d+', '\g<1>49']]
  truth: {outcome: faults, causes: ['*@gw1']}

limit-of-a-container:
  about: '"Memory cgroup out of memory"; the host has 22 GB left in the same record'
  guards_against: a container that reached its own memory limit is told as the host that ran out of memory, and accuses the host's java service
  base: lab
  edits:
    - hosts: [zk1]
      command: underlay.kernel_log
      stdout: |
        1795598160 2026-11-25 09:16:00 +0000
        20967.05 9730.35
        [20700.123456] Memory cgroup out of memory: Killed process 8123 (java) total-vm:8123456kB, anon-rss:524288kB, file-rss:0kB, shmem-rss:0kB, UID:1000 pgtables:1400kB oom_score_adj:984
  truth: {outcome: healthy, causes: []}

link-comes-and-goes:
  about: the tunnels' interface of a host goes down and up every few seconds
  guards_against: facts that are read but never checked
  base: lab
  edits:
    - hosts: [compute1]
      command: underlay.kernel_log
      append: |
        [20900.101112] mlx5_core 0000:3b:00.0 eth1: Link down
        [20902.101112] mlx5_core 0000:3b:00.0 eth1: Link up
        [20905.101112] mlx5_core 0000:3b:00.0 eth1: Link down
        [20907.101112] mlx5_core 0000:3b:00.0 eth1: Link up
        [20910.101112] mlx5_core 0000:3b:00.0 eth1: Link down
        [20912.101112] mlx5_core 0000:3b:00.0 eth1: Link up
        [20915.101112] mlx5_core 0000:3b:00.0 eth1: Link down
        [20917.101112] mlx5_core 0000:3b:00.0 eth1: Link up
        [20920.101112] mlx5_core 0000:3b:00.0 eth1: Link down
        [20922.101112] mlx5_core 0000:3b:00.0 eth1: Link up
        [20925.101112] mlx5_core 0000:3b:00.0 eth1: Link down
        [20927.101112] mlx5_core 0000:3b:00.0 eth1: Link up
        [20930.101112] mlx5_core 0000:3b:00.0 eth1: Link down
        [20932.101112] mlx5_core 0000:3b:00.0 eth1: Link up
        [20935.101112] mlx5_core 0000:3b:00.0 eth1: Link down
        [20937.101112] mlx5_core 0000:3b:00.0 eth1: Link up
        [20940.101112] mlx5_core 0000:3b:00.0 eth1: Link down
        [20942.101112] mlx5_core 0000:3b:00.0 eth1: Link up
        [20945.101112] mlx5_core 0000:3b:00.0 eth1: Link down
        [20947.101112] mlx5_core 0000:3b:00.0 eth1: Link up
        [20950.101112] mlx5_core 0000:3b:00.0 eth1: Link down
        [20952.101112] mlx5_core 0000:3b:00.0 eth1: Link up
        [20955.101112] mlx5_core 0000:3b:00.0 eth1: Link down
        [20957.101112] mlx5_core 0000:3b:00.0 eth1: Link up
    - {hosts: [compute1], command: underlay.activity, rounds: [2], regex: [['eth1/carrier_changes:2', 'eth1/carrier_changes:6']]}
  truth: {outcome: faults, causes: [underlay.link.flaps@compute1], warnings: [], says: [12 link losses]}

link-flaps-slowly:
  about: the tunnel interface goes down every 40 seconds, but not between the two rounds
  guards_against: a recurring fault falls outside the two samples
  base: lab
  edits:
    - hosts: [compute1]
      command: underlay.kernel_log
      append: |
        [20500.101112] ixgbe 0000:3b:00.1 eth1: NIC Link is Down
        [20502.301112] ixgbe 0000:3b:00.1 eth1: NIC Link is Up 10 Gbps, Flow Control: RX/TX
        [20540.101112] ixgbe 0000:3b:00.1 eth1: NIC Link is Down
        [20542.301112] ixgbe 0000:3b:00.1 eth1: NIC Link is Up 10 Gbps, Flow Control: RX/TX
        [20580.101112] ixgbe 0000:3b:00.1 eth1: NIC Link is Down
        [20582.301112] ixgbe 0000:3b:00.1 eth1: NIC Link is Up 10 Gbps, Flow Control: RX/TX
        [20620.101112] ixgbe 0000:3b:00.1 eth1: NIC Link is Down
        [20622.301112] ixgbe 0000:3b:00.1 eth1: NIC Link is Up 10 Gbps, Flow Control: RX/TX
        [20660.101112] ixgbe 0000:3b:00.1 eth1: NIC Link is Down
        [20662.301112] ixgbe 0000:3b:00.1 eth1: NIC Link is Up 10 Gbps, Flow Control: RX/TX
        [20700.101112] ixgbe 0000:3b:00.1 eth1: NIC Link is Down
        [20702.301112] ixgbe 0000:3b:00.1 eth1: NIC Link is Up 10 Gbps, Flow Control: RX/TX
        [20740.101112] ixgbe 0000:3b:00.1 eth1: NIC Link is Down
        [20742.301112] ixgbe 0000:3b:00.1 eth1: NIC Link is Up 10 Gbps, Flow Control: RX/TX
        [20780.101112] ixgbe 0000:3b:00.1 eth1: NIC Link is Down
        [20782.301112] ixgbe 0000:3b:00.1 eth1: NIC Link is Up 10 Gbps, Flow Control: RX/TX
        [20820.101112] ixgbe 0000:3b:00.1 eth1: NIC Link is Down
        [20822.301112] ixgbe 0000:3b:00.1 eth1: NIC Link is Up 10 Gbps, Flow Control: RX/TX
        [20860.101112] ixgbe 0000:3b:00.1 eth1: NIC Link is Down
        [20862.301112] ixgbe 0000:3b:00.1 eth1: NIC Link is Up 10 Gbps, Flow Control: RX/TX
        [20900.101112] ixgbe 0000:3b:00.1 eth1: NIC Link is Down
        [20902.301112] ixgbe 0000:3b:00.1 eth1: NIC Link is Up 10 Gbps, Flow Control: RX/TX
        [20940.101112] ixgbe 0000:3b:00.1 eth1: NIC Link is Down
        [20942.301112] ixgbe 0000:3b:00.1 eth1: NIC Link is Up 10 Gbps, Flow Control: RX/TX
    - {hosts: [compute1], command: underlay.activity, regex: [['eth1/carrier_changes:2', 'eth1/carrier_changes:26']]}
  truth: {outcome: faults, causes: [underlay.link.flaps@compute1]}

link-replugged:
  about: the link bounced at boot, and was replugged once half an hour ago
  guards_against: old events are counted as recent
  base: lab
  edits:
    - hosts: [compute1]
      command: underlay.kernel_log
      append: |
        [12.101112] ixgbe 0000:3b:00.1 eth1: NIC Link is Down
        [14.301112] ixgbe 0000:3b:00.1 eth1: NIC Link is Up 10 Gbps, Flow Control: RX/TX
        [17.101112] ixgbe 0000:3b:00.1 eth1: NIC Link is Down
        [19.301112] ixgbe 0000:3b:00.1 eth1: NIC Link is Up 10 Gbps, Flow Control: RX/TX
        [22.101112] ixgbe 0000:3b:00.1 eth1: NIC Link is Down
        [24.301112] ixgbe 0000:3b:00.1 eth1: NIC Link is Up 10 Gbps, Flow Control: RX/TX
        [27.101112] ixgbe 0000:3b:00.1 eth1: NIC Link is Down
        [29.301112] ixgbe 0000:3b:00.1 eth1: NIC Link is Up 10 Gbps, Flow Control: RX/TX
    - hosts: [compute1]
      command: underlay.kernel_log
      append: |
        [19100.101112] ixgbe 0000:3b:00.1 eth1: NIC Link is Down
        [19102.301112] ixgbe 0000:3b:00.1 eth1: NIC Link is Up 10 Gbps, Flow Control: RX/TX
  truth: {outcome: healthy, causes: [], warnings: []}

lossy-path-to-a-host-with-another-card:
  about: the network loses packets to compute03, the only host with a card of another model
  why: one cause; the driver is a remark at most
  guards_against: a difference from a peer replaces a reason that the record states
  base: {hosts: 14, decoys: false, confirms: false, changes: [{host: compute03, loss_to: 0.3}]}
  edits:
    - {hosts: [compute03], command: underlay.link_settings, replace: [[ixgbe, i40e]]}
  truth: {outcome: faults, most_causes: 1, says: [compute03], never_says: [like the working ones, has driver]}

members-return:
  about: members of an ipset return from a chain whose end drops; the DROP has counted nothing
  guards_against: a RETURN (or jump) under a match that is not read is passed over, and a later rule decides "for certain"
  base: lab
  edits:
    - {hosts: all, command: underlay.firewall, stdout: !file outputs/network/members-return-firewall.txt}
  truth: {outcome: healthy, causes: []}

name-server-on-every-node:
  about: the cluster's DNS address stands on a dummy interface of every node
  guards_against: addresses that software gives to each host alike are called duplicates; one cause for each address
  base: lab
  edits:
    - {hosts: [compute1, compute4], command: underlay.ip_addr, append: !file outputs/network/name-server-on-every-node-addresses.txt}
  truth: {outcome: healthy, causes: [], warnings: []}

neighbour-for-ipv6:
  about: configured and activated for IPv6 only
  guards_against: a neighbour that is not activated for IPv4 is missed in the summary of IPv4
  base: lab
  edits:
    - hosts: [gw1]
      command: bgp.config
      replace:
        - [" !\n address-family ipv4", " neighbor 2001:db8:1::2 remote-as 64512\n !\n address-family ipv4"]
        - - "  network 198.51.100.0/24\n exit-address-family\n"
          - "  network 198.51.100.0/24\n  no neighbor 2001:db8:1::2 activate\n exit-address-family\n !\n address-family ipv6 unicast\n  neighbor 2001:db8:1::2 activate\n exit-address-family\n"
  truth: {outcome: healthy, causes: [], warnings: []}

networks-of-compose:
  about: bridges that docker makes for each project (br- and twelve digits) begin at 172.18.0.1 everywhere
  guards_against: addresses that software gives to each host alike are called duplicates; one cause for each address
  base: lab
  edits:
    - {hosts: [zk1], command: underlay.ip_addr, append: !file outputs/network/networks-of-compose-one.txt}
    - {hosts: [api1], command: underlay.ip_addr, append: !file outputs/network/networks-of-compose-two.txt}
  truth: {outcome: healthy, causes: [], warnings: []}

next-hops-of-ipv6:
  about: the default route comes from BGP with an IPv6 next hop and has a number
  guards_against: a route in an unusual form is no route
  base: lab
  edits:
    - hosts: all
      command: underlay.ip_route
      regex: [['^default via 172\.16\.\d\.1 dev eth1 ?$', 'default nhid 12 via inet6 fe80::6d:1ff:fe00:1 dev eth1 proto bgp metric 20 ']]
  truth: {outcome: healthy, causes: [], warnings: []}

not-this-interface:
  about: tunnels are dropped everywhere but on eth0
  guards_against: a plain negation (not this interface, network or port) is given up, though it decides
  base: {faults: [S05], hosts: 8, confirms: false}
  edits:
    - hosts: [compute1]
      command: underlay.firewall
      stdout: |
        # Generated by iptables-save v1.6.0 on Wed Nov 25 09:16:00 2026
        *filter
        :INPUT ACCEPT [0:0]
        :FORWARD ACCEPT [0:0]
        :OUTPUT ACCEPT [5100:798000]
        [120000:10800000] -A INPUT -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
        [106:9540] -A INPUT ! -i eth0 -p udp -m udp --dport 6677 -j DROP
        COMMIT
        ### nft
        # nf_tables is not loaded
  truth: {outcome: faults, causes: [underlay.firewall.ports@compute1], says: [udp/6677]}

odd-flags-of-tcp:
  about: drops fragments, packets with all flags or none, and new connections that do not begin with SYN
  guards_against: rules that cannot concern the packet (marked by others, fragments, odd flags of TCP, from another port of a bridge) count as "may stop it"
  base: lab
  edits:
    - {hosts: all, command: underlay.firewall, stdout: !file outputs/network/odd-flags-of-tcp-firewall.txt}
  truth: {outcome: healthy, causes: [], warnings: []}

one-path-keeps-losing-a-tenth:
  about: two of 20 pings between compute1 and gw2 are lost each way, in every round
  why: a cause
  base: ha2-healthy-one-way
  confirmation_rounds: 3
  edits:
    - {hosts: [compute1], command: underlay.ping, lost_pings: {192.0.2.22: 2}}
    - {hosts: [gw2], command: underlay.ping, lost_pings: {192.0.2.11: 2}}
  truth: {outcome: faults, first_cause: underlay.ping.*}

openntpd:
  about: OpenNTPD keeps the time; systemd, which only looks at a flag of the kernel, says that nobody does
  guards_against: a daemon that is not asked does not run
  base: lab
  edits:
    - {hosts: all, command: underlay.time_daemon, stdout: !file outputs/network/openntpd-time.txt}
  truth: {outcome: healthy, causes: []}

own-clock:
  about: no server answers, and the driver of the local clock is selected (the parser of chrony knows it, 7F7F0101)
  guards_against: ntpd that follows the host's own clock counts as synchronised
  base: lab
  edits:
    - hosts: [compute1]
      command: underlay.time_daemon
      stdout: |
        ### chronyc
        ### chronyc_sources
        ### ntpq
             remote           refid      st t when poll reach   delay   offset  jitter
        ==============================================================================
         172.16.1.5      .INIT.          16 u    - 1024    0    0.000    0.000   0.000
        *127.127.1.0     .LOCL.          10 l   12   64  377    0.000    0.000   0.000
        ### timedatectl
  truth: {outcome: healthy, causes: [], warnings: [underlay.time.synced@compute1]}

program-crashes:
  about: '"traps: NAME[PID] general protection fault ip:… error:0 in libc" is a program, like a segfault'
  guards_against: drives without a medium, and programs that crash, are told as trouble of the kernel
  base: lab
  edits:
    - hosts: [compute1]
      command: underlay.kernel_log
      stdout: |
        1795598160 2026-11-25 09:16:00 +0000
        20967.05 9730.35
        [20700.1] traps: exporter[8812] general protection fault ip:7f1200001611 sp:7ffd00000850 error:0 in libc-2.31.so[7f1200000000+148000]
  truth: {outcome: healthy, causes: [], warnings: []}

service-addresses:
  about: the interface is down, of kind dummy, and takes no part in ARP
  guards_against: addresses that software gives to each host alike are called duplicates; one cause for each address
  base: lab
  edits:
    - {hosts: [compute1, compute2, compute3], command: underlay.ip_addr, append: !file outputs/network/service-addresses-addresses.txt}
  truth: {outcome: healthy, causes: [], warnings: []}

sets-open:
  about: ports that are let in stand in sets
  guards_against: named sets and maps are printed in the rule set, and what is in them is not used
  base: lab
  edits:
    - {hosts: all, command: underlay.firewall, stdout: !file outputs/network/sets-open-firewall.txt}
  truth: {outcome: healthy, causes: [], warnings: []}

sets-without-6677:
  about: the port of the tunnels is missing in the set
  guards_against: named sets and maps are printed in the rule set, and what is in them is not used
  base: {faults: [S05], hosts: 8, confirms: false}
  edits:
    - {hosts: [compute1], command: underlay.firewall, stdout: !file outputs/network/sets-without-6677-firewall.txt}
  truth: {outcome: faults, causes: [underlay.firewall.ports@compute1], says: [udp/6677], never_says: [tcp/]}

several-in-one:
  about: interfaces, networks and protocols in braces
  guards_against: a match that names several addresses, interfaces or protocols, or a range of them, is given up
  base: lab
  edits:
    - hosts: all
      command: underlay.firewall
      stdout: |
        # table filter is not loaded
        ### nft
        table inet filter {
        	chain input {
        		type filter hook input priority filter; policy drop;
        		ct state established,related accept
        		ip protocol icmp accept
        		iifname { "lo", "eth0", "eth1" } udp dport 6677 accept
        		ip saddr { 10.99.0.0/24, 172.16.0.0/16 } tcp dport { 22, 2181, 2888, 3888, 8181, 9042 } accept
        	}
        }
  truth: {outcome: healthy, causes: [], warnings: []}

standby-member-drops-broadcasts:
  about: the standby member of an active-backup bond discards every broadcast, 30 a second. Before Linux 4.6 these count as dropped, also on the bond
  why: 'healthy: that is what a standby member does'
  guards_against: a threat or an oddity is graded as harm
  source: netdata 2285
  base: lab
  edits:
    - hosts: [compute3]
      command: underlay.ip_link
      regex:
        - - 'eth1@if37: <BROADCAST,MULTICAST,(.*\n.*?) link-netnsid 0(.*\n    )veth'
          - 'bond0: <BROADCAST,MULTICAST,MASTER,\1\2bond mode active-backup miimon 100'
    - hosts: [compute3]
      command: underlay.ip_addr
      regex: [['eth1@if37: <BROADCAST,MULTICAST,', 'bond0: <BROADCAST,MULTICAST,MASTER,'], [eth1, bond0]]
    - {hosts: [compute3], command: [underlay.ip_route, underlay.ip_neigh, underlay.resources, underlay.activity], replace: [[eth1, bond0]]}
    - hosts: [compute3]
      command: underlay.ip_link
      rounds: [1]
      append: |
        7: eno1: <BROADCAST,MULTICAST,SLAVE,UP,LOWER_UP> mtu 1500 qdisc mq master bond0 state UP mode DEFAULT group default qlen 1000
            link/ether 02:6d:01:00:00:2b brd ff:ff:ff:ff:ff:ff promiscuity 0
            bond_slave state ACTIVE mii_status UP link_failure_count 0 perm_hwaddr 02:6d:01:00:00:2b queue_id 0
            RX:  bytes packets errors dropped  missed   mcast
            136440 1516 0 0 0 0
            TX:  bytes packets errors dropped carrier collsns
            267132 1815 0 0 0 0
        8: eno2: <BROADCAST,MULTICAST,SLAVE,UP,LOWER_UP> mtu 1500 qdisc mq master bond0 state UP mode DEFAULT group default qlen 1000
            link/ether 02:6d:01:00:00:2b brd ff:ff:ff:ff:ff:ff promiscuity 0
            bond_slave state BACKUP mii_status UP link_failure_count 0 perm_hwaddr 02:6d:02:00:00:2b queue_id 0
            RX:  bytes packets errors dropped  missed   mcast
            56520000 628000 0 628000 0 0
            TX:  bytes packets errors dropped carrier collsns
            0 0 0 0 0 0
    - hosts: [compute3]
      command: underlay.ip_link
      rounds: [2]
      append: |
        7: eno1: <BROADCAST,MULTICAST,SLAVE,UP,LOWER_UP> mtu 1500 qdisc mq master bond0 state UP mode DEFAULT group default qlen 1000
            link/ether 02:6d:01:00:00:2b brd ff:ff:ff:ff:ff:ff promiscuity 0
            bond_slave state ACTIVE mii_status UP link_failure_count 0 perm_hwaddr 02:6d:01:00:00:2b queue_id 0
            RX:  bytes packets errors dropped  missed   mcast
            140040 1556 0 0 0 0
            TX:  bytes packets errors dropped carrier collsns
            267132 1815 0 0 0 0
        8: eno2: <BROADCAST,MULTICAST,SLAVE,UP,LOWER_UP> mtu 1500 qdisc mq master bond0 state UP mode DEFAULT group default qlen 1000
            link/ether 02:6d:01:00:00:2b brd ff:ff:ff:ff:ff:ff promiscuity 0
            bond_slave state BACKUP mii_status UP link_failure_count 0 perm_hwaddr 02:6d:02:00:00:2b queue_id 0
            RX:  bytes packets errors dropped  missed   mcast
            56541600 628240 0 628240 0 0
            TX:  bytes packets errors dropped carrier collsns
            0 0 0 0 0 0
    - hosts: [compute3]
      command: underlay.resources
      append: |
        ### bond bond0
        Ethernet Channel Bonding Driver: v3.7.1 (April 27, 2011)

        Bonding Mode: fault-tolerance (active-backup)
        Primary Slave: None
        Currently Active Slave: eno1
        MII Status: up
        MII Polling Interval (ms): 100
        Up Delay (ms): 0
        Down Delay (ms): 0

        Slave Interface: eno1
        MII Status: up
        Speed: 10000 Mbps
        Duplex: full
        Link Failure Count: 0
        Permanent HW addr: 02:6d:01:00:00:2b
        Slave queue ID: 0

        Slave Interface: eno2
        MII Status: up
        Speed: 10000 Mbps
        Duplex: full
        Link Failure Count: 0
        Permanent HW addr: 02:6d:02:00:00:2b
        Slave queue ID: 0
    - {hosts: [compute3], command: underlay.ip_link, rounds: [1], link_counters: {bond0: {rx_packets: 629516, rx_dropped: 628000}}}
    - {hosts: [compute3], command: underlay.ip_link, rounds: [2], link_counters: {bond0: {rx_packets: 629796, rx_dropped: 628240}}}
  truth: {outcome: healthy, causes: [], warnings: []}

standby-member-of-a-team:
  about: the standby member of a team discards every broadcast
  guards_against: a threat or an oddity is graded as harm
  base: lab
  edits:
    - hosts: [compute3]
      command: underlay.ip_link
      regex: [['eth1@if37: <BROADCAST,MULTICAST,(.*\n.*?) link-netnsid 0(.*\n    )veth', 'team0: <BROADCAST,MULTICAST,MASTER,\1\2team']]
    - hosts: [compute3]
      command: underlay.ip_addr
      regex: [['eth1@if37: <BROADCAST,MULTICAST,', 'team0: <BROADCAST,MULTICAST,MASTER,'], [eth1, team0]]
    - {hosts: [compute3], command: [underlay.ip_route, underlay.ip_neigh, underlay.resources, underlay.activity], replace: [[eth1, team0]]}
    - hosts: [compute3]
      command: underlay.ip_link
      rounds: [1]
      append: |
        7: eno1: <BROADCAST,MULTICAST,SLAVE,UP,LOWER_UP> mtu 1500 qdisc mq master team0 state UP mode DEFAULT group default qlen 1000
            link/ether 02:6d:01:00:00:2b brd ff:ff:ff:ff:ff:ff promiscuity 0
            team_slave state ACTIVE mii_status UP link_failure_count 0 perm_hwaddr 02:6d:01:00:00:2b queue_id 0
            RX:  bytes packets errors dropped  missed   mcast
            136440 1516 0 0 0 0
            TX:  bytes packets errors dropped carrier collsns
            267132 1815 0 0 0 0
        8: eno2: <BROADCAST,MULTICAST,SLAVE,UP,LOWER_UP> mtu 1500 qdisc mq master team0 state UP mode DEFAULT group default qlen 1000
            link/ether 02:6d:01:00:00:2b brd ff:ff:ff:ff:ff:ff promiscuity 0
            team_slave state BACKUP mii_status UP link_failure_count 0 perm_hwaddr 02:6d:02:00:00:2b queue_id 0
            RX:  bytes packets errors dropped  missed   mcast
            56520000 628000 0 628000 0 0
            TX:  bytes packets errors dropped carrier collsns
            0 0 0 0 0 0
    - hosts: [compute3]
      command: underlay.ip_link
      rounds: [2]
      append: |
        7: eno1: <BROADCAST,MULTICAST,SLAVE,UP,LOWER_UP> mtu 1500 qdisc mq master team0 state UP mode DEFAULT group default qlen 1000
            link/ether 02:6d:01:00:00:2b brd ff:ff:ff:ff:ff:ff promiscuity 0
            team_slave state ACTIVE mii_status UP link_failure_count 0 perm_hwaddr 02:6d:01:00:00:2b queue_id 0
            RX:  bytes packets errors dropped  missed   mcast
            140040 1556 0 0 0 0
            TX:  bytes packets errors dropped carrier collsns
            267132 1815 0 0 0 0
        8: eno2: <BROADCAST,MULTICAST,SLAVE,UP,LOWER_UP> mtu 1500 qdisc mq master team0 state UP mode DEFAULT group default qlen 1000
            link/ether 02:6d:01:00:00:2b brd ff:ff:ff:ff:ff:ff promiscuity 0
            team_slave state BACKUP mii_status UP link_failure_count 0 perm_hwaddr 02:6d:02:00:00:2b queue_id 0
            RX:  bytes packets errors dropped  missed   mcast
            56541600 628240 0 628240 0 0
            TX:  bytes packets errors dropped carrier collsns
            0 0 0 0 0 0
    - {hosts: [compute3], command: underlay.ip_link, rounds: [1], link_counters: {team0: {rx_packets: 629516, rx_dropped: 628000}}}
    - {hosts: [compute3], command: underlay.ip_link, rounds: [2], link_counters: {team0: {rx_packets: 629796, rx_dropped: 628240}}}
  truth: {outcome: healthy, causes: [], warnings: []}

stray-pings-to-servers-are-lost:
  about: gw2 loses two of 20 pings to one NSDB server and compute1 one to another. Neither path loses any later; in the first confirmation round a third path loses one
  why: 'no cause: no path goes on losing'
  guards_against: one thin sample is a cause
  base: ha-healthy
  confirmation_rounds: 3
  edits:
    - {hosts: [gw2], command: underlay.ping_servers, readings: [0], lost_pings: {192.0.2.32: 2}}
    - {hosts: [compute1], command: underlay.ping_servers, readings: [0], lost_pings: {192.0.2.31: 1}}
    - {hosts: [gw1], command: underlay.ping, readings: [1], lost_pings: {192.0.2.11: 1}}
  truth: {outcome: healthy, causes: [], broken: [], affected_ports: 0}

synproxy:
  about: SYNPROXY answers new connections to ZooKeeper's ports itself, and INPUT is closed for what is not established
  guards_against: a target that answers a packet itself is passed over, and the closed policy behind it "decides"
  base: lab
  edits:
    - {hosts: [zk1, zk2, zk3], command: underlay.firewall, stdout: !file outputs/network/synproxy-firewall.txt}
  truth: {outcome: healthy, causes: [], warnings: []}

tunnel-addresses-on-lo:
  about: every agent's tunnel address is a /32 on lo, announced over two links; DHCP then offers 1500, which does not fit their MTU of 1500
  guards_against: the interface that has an address is taken for the one that carries its packets
  base: lab
  edits:
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6, gw1, gw2]
      command: underlay.ip_addr
      regex:
        - - |
            ^(    inet 127.0.0.1/8 .*
            .*
            )((?s:.*?))^    inet (172\.16\.[0-9.]+)/24 scope global eth1
            .*
          - "\\1    inet \\3/32 scope global lo\n       valid_lft forever preferred_lft forever\n\\2"
    - hosts: [compute1, compute2, compute3, compute4, compute5, compute6, gw1, gw2]
      command: underlay.ip_route
      regex:
        - - ^default via 172.* dev eth1 $
          - "default nhid 30 proto bgp metric 20 \n\tnexthop via 169.254.0.1 dev eth0 weight 1 onlink \n\tnexthop via 169.254.0.1 dev eth1 weight 1 onlink "
        - ["^172\\.16.*\n", '']
  truth:
    outcome: healthy
    causes: []
    warnings:
      - overlay.mtu.dhcp@compute1
      - overlay.mtu.dhcp@compute2
      - overlay.mtu.dhcp@compute3
      - overlay.mtu.dhcp@compute4
      - overlay.mtu.dhcp@compute5
      - overlay.mtu.dhcp@compute6

tunnel-checksums-are-wrong:
  about: 'a card''s offload spoils the checksums of tunnel packets: compute3 throws away 780 of 792 UDP packets in 7 s, while pings between hosts pass'
  guards_against: the record shows packets being lost, by a counter or a kernel message, and the verdict is healthy
  base: lab
  edits:
    - hosts: [compute3]
      command: underlay.activity
      rounds: [1]
      append: |
        /proc/net/snmp:Udp: InDatagrams NoPorts InErrors OutDatagrams RcvbufErrors SndbufErrors InCsumErrors IgnoredMulti
        /proc/net/snmp:Udp: 247 0 51200 812 0 0 51200 0
    - hosts: [compute3]
      command: underlay.activity
      rounds: [2]
      append: |
        /proc/net/snmp:Udp: InDatagrams NoPorts InErrors OutDatagrams RcvbufErrors SndbufErrors InCsumErrors IgnoredMulti
        /proc/net/snmp:Udp: 259 0 51980 812 0 0 51980 0
  truth: {outcome: faults, says: [checksum, compute3]}

tunnel-link-damages-frames:
  about: a tenth of the frames on the tunnel link of compute1 are damaged, and 15 % of the pings are lost
  why: one cause; tunnels are broken
  guards_against: the functions do not follow the VMs that are hurt
  base: demo-healthy
  edits:
    - {hosts: [compute1], command: underlay.ip_link, rounds: [1], link_counters: {eth0: {rx_errors: 6100}}}
    - {hosts: [compute1], command: underlay.ip_link, rounds: [2], link_counters: {eth0: {rx_errors: 6160}}}
    - {hosts: [compute1, gw1], command: underlay.ping, replace: [['20 received, 0%', '17 received, 15%']]}
  truth: {outcome: faults, first_cause: '*@compute1', affected_ports: [fa8ea9d7, 9a56d4f9, 458a3563], functions: {tunnels: broken}}

two-hosts-have-one-mac-address:
  about: compute1 and gw2 were cloned, and have one MAC address
  why: one cause, with a proof that ip accepts
  guards_against: a proof cannot run
  source: systemd/systemd 13712, 18362
  base: ha2-healthy-one-way
  confirmation_rounds: 3
  edits:
    - {hosts: [gw2], command: [underlay.ip_link, underlay.ip_addr], replace: [['52:54:00:00:00:22', '52:54:00:00:00:11']]}
    - hosts: [192.0.2.31, 192.0.2.32, 192.0.2.33, compute1, controller, gw1]
      command: underlay.ip_neigh
      replace: [['52:54:00:00:00:22', '52:54:00:00:00:11']]
    - {hosts: [gw1], command: underlay.ping, lost_pings: {192.0.2.11: 9}}
    - {hosts: [gw1], command: underlay.ping, lost_pings: {192.0.2.22: 11}}
    - {hosts: [compute1], command: underlay.ping, lost_pings: {192.0.2.21: 8}}
    - {hosts: [gw2], command: underlay.ping, lost_pings: {192.0.2.21: 10}}
    - {hosts: [compute1], command: underlay.ping, lost_pings: {192.0.2.22: 20}}
    - {hosts: [gw2], command: underlay.ping, lost_pings: {192.0.2.11: 20}}
  truth: {outcome: faults, most_causes: 1, says: ['52:54:00:00:00:11'], never_says: ['addr show to 52:54']}

two-pings-lost-once:
  about: two of 20 pings from compute1 to gw2 are lost. None is in the confirmation rounds, and every sampled connection completes
  why: no cause; a note or warning is right
  guards_against: one thin sample is a cause
  source: ganeti/ganeti 792
  base: ha2-healthy-one-way
  confirmation_rounds: 3
  edits:
    - {hosts: [compute1], command: underlay.ping, readings: [0], lost_pings: {192.0.2.22: 2}}
  truth: {outcome: healthy, causes: [], broken: []}

ufw-6677-closed:
  about: ufw, and only the port of the tunnels is not allowed
  guards_against: a RETURN (or jump) under a match that is not read is passed over, and a later rule decides "for certain"
  base: {faults: [S05], hosts: 8, confirms: false}
  edits:
    - {hosts: [compute1], command: underlay.firewall, stdout: !file outputs/firewalls/ufw-drops-tunnels-underlay.firewall-0.txt}
  truth:
    outcome: faults
    causes: [underlay.firewall.ports@compute1]
    says: [udp/6677, policy of INPUT]
    never_says: [ufw-not-local, tcp/]

ufw-open:
  about: the standard chains of ufw, the firewall of Ubuntu; everything of the fleet is allowed
  guards_against: a RETURN (or jump) under a match that is not read is passed over, and a later rule decides "for certain"
  base: lab
  edits:
    - {hosts: all, command: underlay.firewall, stdout: !file outputs/network/ufw-open-firewall.txt}
  truth: {outcome: healthy, causes: [], warnings: []}

untracked-and-forgotten:
  about: tunnels are exempt from connection tracking, and the rule for them wants a NEW connection, which they never are
  guards_against: the connection state of a packet depends on the rules before
  base: {faults: [S05], hosts: 8, confirms: false}
  edits:
    - {hosts: [compute1], command: underlay.firewall, stdout: !file outputs/network/untracked-and-forgotten-firewall.txt}
  truth: {outcome: faults, causes: [underlay.firewall.ports@compute1], says: [udp/6677]}

update-took-a-static-route:
  about: a site without default routes; two hosts have lost their route to the other rack
  why: the route that their neighbours have
  guards_against: the fix is that of an effect, or leaves out a value that the record has
  source: systemd 38894
  base: lab
  edits:
    - {hosts: all, command: underlay.ip_route, regex: [[^default (via 172.16.1), '172.16.2.0/24 \1'], ['^default ', '172.16.1.0/24 ']]}
    - {hosts: [compute1, compute3], command: underlay.ip_route, remove_lines: '^172.16.2.0/24 via '}
    - hosts: [compute1, compute3]
      command: [underlay.ping, underlay.ping_full_size]
      regex: [['^PING 172\.16\.2\..*\n(?:.*\n)*?rc=0', "ping: connect: Network is unreachable\nrc=2"]]
    - hosts: [compute4, compute5, compute6, gw2]
      command: underlay.ping
      regex:
        - - '^(PING ((?:172\.16\.1\.41|172\.16\.1\.43)) .*\n)(?:.*\n)*?rc=0'
          - '\1\n--- \2 ping statistics ---\n3 packets transmitted, 0 received, 100% packet loss, time 410ms\n\nrc=1'
    - hosts: [compute4, compute5, compute6, gw2]
      command: underlay.ping_full_size
      regex:
        - - '^(PING ((?:172\.16\.1\.41|172\.16\.1\.43)) .*\n)(?:.*\n)*?rc=0'
          - '\1\n--- \2 ping statistics ---\n2 packets transmitted, 0 received, 100% packet loss, time 410ms\n\nrc=1'
    - hosts: [compute1, compute3]
      command: [nsdb.zookeeper_connect, nsdb.cassandra_connect]
      regex: [['(172\.16\.2\.\d+ \d+) open', '\1 unreachable Network is unreachable']]
  truth:
    outcome: faults
    causes: ['*@compute1', '*@compute3']
    says: [ip route add 172.16.2.0/24 via 172.16.1.1]
    never_says: [add default]

update-took-the-default-route:
  about: an unattended update restarted the network service, and two hosts have no default route since
  why: 'one cause: the missing route on both'
  guards_against: the fix is that of an effect, or leaves out a value that the record has
  source: systemd 38894
  base: lab
  edits:
    - {hosts: [compute1, compute3], command: underlay.ip_route, remove_lines: '^default '}
    - hosts: [compute1, compute3]
      command: [underlay.ping, underlay.ping_full_size]
      regex: [['^PING 172\.16\.2\..*\n(?:.*\n)*?rc=0', "ping: connect: Network is unreachable\nrc=2"]]
    - hosts: [compute4, compute5, compute6, gw2]
      command: underlay.ping
      regex:
        - - '^(PING ((?:172\.16\.1\.41|172\.16\.1\.43)) .*\n)(?:.*\n)*?rc=0'
          - '\1\n--- \2 ping statistics ---\n3 packets transmitted, 0 received, 100% packet loss, time 410ms\n\nrc=1'
    - hosts: [compute4, compute5, compute6, gw2]
      command: underlay.ping_full_size
      regex:
        - - '^(PING ((?:172\.16\.1\.41|172\.16\.1\.43)) .*\n)(?:.*\n)*?rc=0'
          - '\1\n--- \2 ping statistics ---\n2 packets transmitted, 0 received, 100% packet loss, time 410ms\n\nrc=1'
    - hosts: [compute1, compute3]
      command: [nsdb.zookeeper_connect, nsdb.cassandra_connect]
      regex: [['(172\.16\.2\.\d+ \d+) open', '\1 unreachable Network is unreachable']]
  truth:
    outcome: faults
    causes: ['*@compute1', '*@compute3']
    most_causes: 1
    says: [no default route, ip route add default via 172.16.1.1]

verdict-maps:
  about: nftables with verdict maps and sets of interface, protocol and port
  guards_against: elements of named sets and maps are skipped although printed
  base: lab
  edits:
    - {hosts: all, command: underlay.firewall, stdout: !file outputs/network/verdict-maps-firewall.txt}
  truth: {outcome: healthy, causes: [], warnings: []}

wireguard:
  about: wg-quick sends everything without a route of its own into a VPN
  guards_against: rules that lead to other tables are misread
  base: lab
  edits:
    - hosts: [compute1]
      command: underlay.ip_route
      regex:
        - ['^default via 172\.16\.1\.1 dev eth1 ?$', "default via 172.16.1.1 dev eth1 \n172.16.0.0/16 via 172.16.1.1 dev eth1 "]
        - ['^32766:', "32764:\tfrom all lookup main suppress_prefixlength 0\n32765:\tnot from all fwmark 0xca6c lookup 51820\n32766:"]
      append: "### table 51820\ndefault dev wg0 scope link \n"
    - hosts: [compute1]
      command: underlay.ip_addr
      append: "9: wg0: <POINTOPOINT,NOARP,UP,LOWER_UP> mtu 1420 qdisc noqueue state UNKNOWN group default qlen 1000\n    link/none \n    inet 10.200.0.5/32 scope global wg0\n       valid_lft forever preferred_lft forever\n"
    - hosts: [compute1]
      command: underlay.ip_link
      append: "9: wg0: <POINTOPOINT,NOARP,UP,LOWER_UP> mtu 1420 qdisc noqueue state UNKNOWN mode DEFAULT group default qlen 1000\n    link/none  promiscuity 0  allmulti 0 minmtu 0 maxmtu 2147483552 \n    wireguard addrgenmode none numtxqueues 1 numrxqueues 1 gso_max_size 65536 gso_max_segs 65535 \n    RX:  bytes packets errors dropped  missed   mcast           \n        812044    4021      0       0       0       0 \n    TX:  bytes packets errors dropped carrier collsns           \n        644120    3980      7       3       0       0 \n"
  truth: {outcome: healthy, causes: [], warnings: []}

wrong-clock-without-a-source:
  about: chrony reaches no server, and the clock is 90 s ahead
  guards_against: a threat or an oddity is graded as harm
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: compute03, set: clock.daemon, to: chrony}
      - {host: compute03, set: clock.synced, to: false}
      - {host: compute03, set: clock.reach, to: '0'}
      - {host: compute03, set: clock.skew_s, to: 90}
  truth: {outcome: faults, first_cause: underlay.time.*@compute03, most_causes: 1}

xt-target:
  about: only nft can be asked; the rule that rejects tunnels was made by iptables
  guards_against: 'targets of iptables that nft prints in its own way (xt target "REJECT", # xt_REJECT) are lost, and the rule decides nothing'
  base: {faults: [S05], hosts: 8, confirms: false}
  edits:
    - hosts: [compute1]
      command: underlay.firewall
      stdout: |
        # table filter is not loaded
        ### nft
        table ip filter {
        	chain INPUT {
        		type filter hook input priority filter; policy accept;
        		ct state related,established counter packets 120000 bytes 10800000 accept
        		udp dport 6677 counter packets 106 bytes 9540 xt target "REJECT"
        	}
        }
  truth: {outcome: faults, causes: [underlay.firewall.ports@compute1]}

zone-by-source-closed:
  about: clients of 172.16.0.0/16 are in a zone without 2181; the default zone has it
  guards_against: 'goto (-g) is walked like a jump: what follows the goto is asked, too'
  base: {faults: [S06], hosts: 8, confirms: false}
  edits:
    - {hosts: [node1], command: underlay.firewall, stdout: !file outputs/network/zone-by-source-closed-firewall.txt}
  truth: {outcome: faults, causes: [underlay.firewall.ports@node1], says: [tcp/2181]}

zookeeper-in-a-container:
  about: ZooKeeper of zk1 runs in a container with published ports; INPUT is closed, its clients come by FORWARD
  guards_against: packets that are redirected before they are filtered (DNAT, as for published ports of containers) are checked against INPUT, which they never see
  base: lab
  edits:
    - {hosts: [zk1], command: underlay.firewall, stdout: !file outputs/network/zookeeper-in-a-container-firewall.txt}
  truth: {outcome: healthy, causes: []}

switch-of-a-rack-is-down:
  about: all hosts of one rack have lost their carrier
  guards_against: one fault gets a fix for each of its victims
  base: {faults: [C04]}
  truth: {outcome: faults, most_causes: 1, says: [seems to be down], no_fix_says: [cable]}

two-hosts-of-a-rack-lose-their-carrier:
  about: two hosts of a larger rack have lost their carrier, so its switch works
  base: lab
  edits:
    - {hosts: [compute3, compute4], command: underlay.ip_link, regex: [['(eth1@\w+: <)(BROADCAST,MULTICAST,UP),LOWER_UP', '\1NO-CARRIER,\2']]}
  truth: {outcome: faults, says: [has no carrier], never_says: [the switch of]}
