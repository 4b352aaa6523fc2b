---
# Firewalls and routes whose right answer real packets decided, in a network namespace. The listings are edited into real records.

both-back-ends-admit:
  about: "both INPUT chains have the policy DROP and admit VXLAN"
  base: services-plain-healthy-idle
  edits:
    - {hosts: [compute1], command: underlay.firewall, stdout: !file outputs/netfilter/both-back-ends-admit-rules.txt}
  truth: {outcome: healthy}

container-has-another-port:
  about: "Docker's DNAT rule is for port 5000"
  base: demo-healthy
  edits:
    - {hosts: [controller], command: underlay.firewall, stdout: !file outputs/netfilter/container-has-another-port-rules.txt}
    - hosts: [controller]
      command: underlay.ip_addr
      append: |
        90: docker0: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue state UP group default
            link/ether 02:42:00:00:00:01 brd ff:ff:ff:ff:ff:ff
            inet 172.17.0.1/16 scope global docker0
               valid_lft forever preferred_lft forever
    - hosts: [controller]
      command: underlay.ip_link
      append: |
        90: docker0: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue state UP mode DEFAULT group default
            link/ether 02:42:00:00:00:01 brd ff:ff:ff:ff:ff:ff promiscuity 0
            bridge
            RX: bytes  packets  errors  dropped missed  mcast
            0          0        0       0       0       0
            TX: bytes  packets  errors  dropped carrier collsns
            0          0        0       0       0       0
    - hosts: [controller]
      command: underlay.ip_route
      replace:
        - - "### rules"
          - "172.17.0.0/16 dev docker0 proto kernel scope link src 172.17.0.1\n### rules"
  truth: {outcome: healthy, never_says: [172.17.0.17]}

dead-container-keeps-the-apis-port:
  about: "a dead container's DNAT takes port 8181. The API listens on the host itself, and no other host can reach it"
  base: demo-healthy
  edits:
    - {hosts: [controller], command: underlay.firewall, stdout: !file outputs/netfilter/dead-container-keeps-the-apis-port-rules.txt}
    - hosts: [controller]
      command: underlay.ip_addr
      append: |
        90: podman0: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue state UP group default
            link/ether 02:42:00:00:00:01 brd ff:ff:ff:ff:ff:ff
            inet 10.88.0.1/16 scope global podman0
               valid_lft forever preferred_lft forever
    - hosts: [controller]
      command: underlay.ip_link
      append: |
        90: podman0: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue state UP mode DEFAULT group default
            link/ether 02:42:00:00:00:01 brd ff:ff:ff:ff:ff:ff promiscuity 0
            bridge
            RX: bytes  packets  errors  dropped missed  mcast
            0          0        0       0       0       0
            TX: bytes  packets  errors  dropped carrier collsns
            0          0        0       0       0       0
    - hosts: [controller]
      command: underlay.ip_route
      replace:
        - - "### rules"
          - "10.88.0.0/16 dev podman0 proto kernel scope link src 10.88.0.1\n### rules"
  truth: {outcome: faults, says: [10.88.0.7]}

dead-container-keeps-zookeepers-port:
  about: >-
    Docker left a DNAT rule for port 2181 to a container that is gone. ZooKeeper listens on the host itself. Old connections live, and
    new ones fail
  base: demo-healthy
  edits:
    - {hosts: [controller], command: underlay.firewall, stdout: !file outputs/netfilter/dead-container-keeps-zookeepers-port-rules.txt}
    - hosts: [controller]
      command: underlay.ip_addr
      append: |
        90: docker0: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue state UP group default
            link/ether 02:42:00:00:00:01 brd ff:ff:ff:ff:ff:ff
            inet 172.17.0.1/16 scope global docker0
               valid_lft forever preferred_lft forever
    - hosts: [controller]
      command: underlay.ip_link
      append: |
        90: docker0: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue state UP mode DEFAULT group default
            link/ether 02:42:00:00:00:01 brd ff:ff:ff:ff:ff:ff promiscuity 0
            bridge
            RX: bytes  packets  errors  dropped missed  mcast
            0          0        0       0       0       0
            TX: bytes  packets  errors  dropped carrier collsns
            0          0        0       0       0       0
    - hosts: [controller]
      command: underlay.ip_route
      replace:
        - - "### rules"
          - "172.17.0.0/16 dev docker0 proto kernel scope link src 172.17.0.1\n### rules"
    - hosts: [compute1, gw1]
      command: nsdb.zookeeper_connect
      replace:
        - - " open"
          - " unreachable No route to host"
  truth: {outcome: faults, says: [172.17.0.17]}

fix-goes-to-the-other-back-end:
  about: a legacy rule rejects VXLAN, and `iptables` is iptables-nft on this host
  base: services-plain-healthy-idle
  edits:
    - {hosts: [compute1], command: underlay.firewall, stdout: !file outputs/netfilter/fix-goes-to-the-other-back-end-rules.txt}
  truth: {outcome: faults, first_cause: underlay.firewall.ports@compute1, says: [iptables-legacy]}

inet-table-drops-vxlan:
  about: "the table `inet filter` drops VXLAN"
  base: services-plain-healthy-idle
  edits:
    - {hosts: [compute1], command: underlay.firewall, stdout: !file outputs/netfilter/inet-table-drops-vxlan-rules.txt}
  truth: {outcome: faults, first_cause: underlay.firewall.ports@compute1}

inline-chain-admits-another-network:
  about: "`ip saddr 10.20.0.0/16 jump { … }` admits VXLAN only from another network"
  base: services-plain-healthy-idle
  edits:
    - {hosts: [compute1], command: underlay.firewall, stdout: !file outputs/netfilter/inline-chain-admits-another-network-rules.txt}
  truth: {outcome: faults, first_cause: underlay.firewall.ports@compute1}

iptables-cannot-show-the-table:
  about: >-
    the table `ip filter` has a set, so iptables-save calls it incompatible, but prints the table nat. It admits VXLAN and drops
    metadata
  base: demo-healthy
  edits:
    - {hosts: [compute1], command: underlay.firewall, stdout: !file outputs/netfilter/iptables-cannot-show-the-table-rules.txt}
  truth: {outcome: faults, first_cause: underlay.firewall.ports@compute1}

iptables-save-gives-up:
  about: >-
    a native rule in `ip filter` makes iptables-save fail, so nothing precedes the sections. nft lists everything, and `inet filter`
    drops VXLAN
  base: services-plain-healthy-idle
  edits:
    - {hosts: [compute1], command: underlay.firewall, stdout: !file outputs/netfilter/iptables-save-gives-up-rules.txt}
  truth: {outcome: faults, first_cause: underlay.firewall.ports@compute1}

legacy-drops-and-nft-has-docker:
  about: "the legacy policy drops VXLAN; iptables-nft has only a FORWARD rule"
  base: services-plain-healthy-idle
  edits:
    - {hosts: [compute1], command: underlay.firewall, stdout: !file outputs/netfilter/legacy-drops-and-nft-has-docker-rules.txt}
  truth: {outcome: faults, first_cause: underlay.firewall.ports@compute1}

legacy-drops-what-nft-admits:
  about: "the legacy INPUT chain has the policy DROP; somebody opened 6677 with iptables-nft, which has an INPUT chain of its own"
  base: services-plain-healthy-idle
  edits:
    - {hosts: [compute1], command: underlay.firewall, stdout: !file outputs/netfilter/legacy-drops-what-nft-admits-rules.txt}
  truth: {outcome: faults, first_cause: underlay.firewall.ports@compute1}

marked-dns-goes-to-the-vpn:
  about: "only DNS is marked for wg0"
  base: services-plain-healthy-idle
  edits:
    - {hosts: [compute1], command: underlay.firewall, stdout: !file outputs/netfilter/marked-dns-goes-to-the-vpn-rules.txt}
    - {hosts: [compute1], command: underlay.ip_route, stdout: !file outputs/netfilter/marked-dns-goes-to-the-vpn-routes.txt}
    - hosts: [compute1]
      command: underlay.ip_addr
      append: |
        90: wg0: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue state UP group default
            link/ether 02:42:00:00:00:03 brd ff:ff:ff:ff:ff:ff
            inet 10.66.0.2/32 scope global wg0
               valid_lft forever preferred_lft forever
    - hosts: [compute1]
      command: underlay.ip_link
      append: |
        90: wg0: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue state UP mode DEFAULT group default
            link/ether 02:42:00:00:00:03 brd ff:ff:ff:ff:ff:ff promiscuity 0
            RX: bytes  packets  errors  dropped missed  mcast
            0          0        0       0       0       0
            TX: bytes  packets  errors  dropped carrier collsns
            0          0        0       0       0       0
  truth: {outcome: healthy, never_says: [wg0]}

marked-udp-goes-to-the-vpn:
  about: "mangle marks all UDP, and a policy rule sends that mark to wg0. Pings pass; VXLAN does not arrive"
  base: services-plain-healthy-idle
  edits:
    - {hosts: [compute1], command: underlay.firewall, stdout: !file outputs/netfilter/marked-udp-goes-to-the-vpn-rules.txt}
    - {hosts: [compute1], command: underlay.ip_route, stdout: !file outputs/netfilter/marked-udp-goes-to-the-vpn-routes.txt}
    - hosts: [compute1]
      command: underlay.ip_addr
      append: |
        90: wg0: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue state UP group default
            link/ether 02:42:00:00:00:03 brd ff:ff:ff:ff:ff:ff
            inet 10.66.0.2/32 scope global wg0
               valid_lft forever preferred_lft forever
    - hosts: [compute1]
      command: underlay.ip_link
      append: |
        90: wg0: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue state UP mode DEFAULT group default
            link/ether 02:42:00:00:00:03 brd ff:ff:ff:ff:ff:ff promiscuity 0
            RX: bytes  packets  errors  dropped missed  mcast
            0          0        0       0       0       0
            TX: bytes  packets  errors  dropped carrier collsns
            0          0        0       0       0       0
  truth: {outcome: healthy, says: [wg0, marks these packets]}

own-table-admits-all:
  about: "the table `ip filter` admits VXLAN and metadata"
  base: demo-healthy
  edits:
    - {hosts: [compute1], command: underlay.firewall, stdout: !file outputs/netfilter/own-table-admits-all-rules.txt}
  truth: {outcome: healthy}

own-table-hides-a-real-loss:
  about: the native table `ip filter` drops VXLAN, and compute1 really lost the tunnel packets of gw1
  base: cloud2-tunnel-one-way
  edits:
    - {hosts: [compute1], command: underlay.firewall, stdout: !file outputs/netfilter/own-table-hides-a-real-loss-rules.txt}
  truth: {outcome: faults, first_cause: underlay.firewall.ports@compute1}

own-table-is-called-filter:
  about: >-
    compute1's firewall is the nftables table `ip filter` with the chain `input`, and Docker has a rule in iptables-nft. Its policy
    drops VXLAN. The cloud is idle
  base: services-plain-healthy-idle
  edits:
    - {hosts: [compute1], command: underlay.firewall, stdout: !file outputs/netfilter/own-table-is-called-filter-rules.txt}
  truth: {outcome: faults, first_cause: underlay.firewall.ports@compute1}

packet-mark-is-no-connection-mark:
  about: "a rule sets `meta mark`, but the one that should admit the peers tests `ct mark`, so the policy drops VXLAN"
  base: services-plain-healthy-idle
  edits:
    - {hosts: [compute1], command: underlay.firewall, stdout: !file outputs/netfilter/packet-mark-is-no-connection-mark-rules.txt}
  truth: {outcome: faults, first_cause: underlay.firewall.ports@compute1}

peers-address-on-a-dummy:
  about: >-
    kube-proxy has put gw1's tunnel address on compute1's kube-ipvs0. compute1 answers its own pings to gw1, and keeps its tunnel
    packets
  base: services-plain-healthy-idle
  edits:
    - hosts: [compute1]
      command: underlay.ip_route
      append: |
        ### local destinations
        127.0.0.0/8
        127.0.0.1
        169.254.123.1
        192.0.2.11
        192.0.2.21
    - hosts: [compute1]
      command: underlay.ip_addr
      append: |
        90: kube-ipvs0: <BROADCAST,NOARP> mtu 1500 qdisc noqueue state DOWN group default
            link/ether 02:42:00:00:00:02 brd ff:ff:ff:ff:ff:ff
            inet 192.0.2.21/32 scope global kube-ipvs0
               valid_lft forever preferred_lft forever
    - hosts: [compute1]
      command: underlay.ip_link
      append: |
        90: kube-ipvs0: <BROADCAST,NOARP> mtu 1500 qdisc noqueue state DOWN mode DEFAULT group default
            link/ether 02:42:00:00:00:02 brd ff:ff:ff:ff:ff:ff promiscuity 0
            dummy
            RX: bytes  packets  errors  dropped missed  mcast
            0          0        0       0       0       0
            TX: bytes  packets  errors  dropped carrier collsns
            0          0        0       0       0       0
    - hosts: [gw1]
      command: underlay.ping
      regex:
        - - "(--- 192\\.0\\.2\\.11 ping statistics ---\\n)(\\d+) packets transmitted, \\d+ received, 0% packet loss(.*)\\nrtt.*\\nrc=0"
          - "\\1\\2 packets transmitted, 0 received, 100% packet loss\\3\\n\\nrc=1"
    - hosts: [gw1]
      command: underlay.ping_full_size
      regex:
        - - "(--- 192\\.0\\.2\\.11 ping statistics ---\\n)(\\d+) packets transmitted, \\d+ received, 0% packet loss(.*)\\nrtt.*\\nrc=0"
          - "\\1\\2 packets transmitted, 0 received, 100% packet loss\\3\\n\\nrc=1"
  truth: {outcome: faults, says: [kube-ipvs0]}

restored-mark-admits-the-peers:
  about: "CONNMARK marks the peers' connections and restores the mark; INPUT admits that mark"
  base: services-plain-healthy-idle
  edits:
    - {hosts: [compute1], command: underlay.firewall, stdout: !file outputs/netfilter/restored-mark-admits-the-peers-rules.txt}
  truth: {outcome: healthy}

rules-follow-an-inline-chain:
  about: "the rules that admit VXLAN and metadata come after an inline chain"
  base: demo-healthy
  edits:
    - {hosts: [compute1], command: underlay.firewall, stdout: !file outputs/netfilter/rules-follow-an-inline-chain-rules.txt}
  truth: {outcome: healthy}

server-may-answer:
  about: "the OUTPUT policy is DROP, and a stateless rule admits the servers' answers"
  base: demo-healthy
  edits:
    - {hosts: [controller], command: underlay.firewall, stdout: !file outputs/netfilter/server-may-answer-rules.txt}
  truth: {outcome: healthy}

server-may-not-answer:
  about: "the controller admits 2181, but its OUTPUT policy drops ZooKeeper's answers"
  base: demo-healthy
  edits:
    - {hosts: [controller], command: underlay.firewall, stdout: !file outputs/netfilter/server-may-not-answer-rules.txt}
    - hosts: [compute1, gw1]
      command: nsdb.zookeeper_connect
      replace:
        - - " open"
          - " timeout"
  truth: {outcome: faults, first_cause: underlay.firewall.ports@controller}

table-is-dormant:
  about: "a table with the policy drop has `flags dormant`, so the kernel runs none of it"
  base: demo-healthy
  edits:
    - {hosts: [compute1], command: underlay.firewall, stdout: !file outputs/netfilter/table-is-dormant-rules.txt}
  truth: {outcome: healthy}

no-server-may-answer:
  about: the controller's output policy drops the answers of all its servers, also those of Nova's metadata API
  base: demo-healthy
  edits:
    - {hosts: [controller], command: underlay.firewall, stdout: !file outputs/netfilter/no-server-may-answer-rules.txt}
    - hosts: [compute1, gw1]
      command: [nsdb.zookeeper_connect, nsdb.cassandra_connect, agent.nova_connect]
      regex: [[" open$", " timeout"]]
  truth: {outcome: faults, causes: [underlay.firewall.ports@controller], most_causes: 1, functions: {metadata: broken}}

nova-is-down-behind-an-open-firewall:
  about: the controller's firewall lets all servers answer, but Nova's metadata API has stopped
  base: demo-healthy
  edits:
    - hosts: [controller]
      command: underlay.firewall
      stdout: !file outputs/netfilter/server-may-answer-rules.txt
      replace: [["9042,8181", "9042,8181,8775"]]
    - {hosts: [compute1, gw1], command: agent.nova_connect, regex: [[" open$", " refused"]]}
  truth: {outcome: faults, first_cause: 'agent.metadata.nova@*', most_causes: 1, never_says: [firewall]}

servers-address-on-lo:
  about: gw1 has the controller's address on lo, so its connections to all servers are refused
  base: demo-healthy
  edits:
    - hosts: [gw1]
      command: underlay.ip_addr
      regex: [["^(    inet 127.0.0.1/8 .*\\n.*\\n)", "\\1    inet 192.0.2.10/32 scope global lo:vip\n"]]
    - hosts: [gw1]
      command: [nsdb.zookeeper_connect, nsdb.cassandra_connect, agent.nova_connect]
      regex: [[" open$", " refused"]]
  truth: {outcome: faults, causes: [underlay.route.peers@gw1], most_causes: 1, says: [ip address del 192.0.2.10/32 dev lo]}

two-rules-drop-arp:
  about: arptables on gw1 drops ARP for its tunnel address in both directions, so deleting one rule cures nothing
  base: arp-off-on-the-peer
  edits:
    - {hosts: [gw1], command: [underlay.ip_link, underlay.ip_addr], replace: [["MULTICAST,NOARP", "MULTICAST"]]}
    - {hosts: [gw1], command: underlay.firewall, stdout: !file outputs/netfilter/two-rules-drop-arp-rules.txt}
  truth: {outcome: faults, causes: [underlay.link.filter@gw1], says: [saddr ip 198.18.0.21, daddr ip 198.18.0.21]}

legacy-tables-are-not-listed:
  about: compute1 has legacy tables, and no program that lists them. The rules of nf_tables admit everything
  base: demo-healthy
  edits:
    - hosts: [compute1]
      command: underlay.firewall
      stdout: |
        # legacy tables present, but not listed
        # iptables (nf_tables)
        *filter
        :INPUT ACCEPT [0:0]
        COMMIT
        ### nft
        # these are all rules
      stderr: "command not found: iptables-legacy-save\n"
  truth: {outcome: incomplete, not_checked: [underlay.firewall.ports], screen_says: [iptables-legacy-save]}

undecidable-rules-on-an-idle-host:
  about: a map gives connections a mark by their source, and only marked ones are admitted. gw1 is in it with its old address
  base: services-plain-healthy-idle
  edits:
    - {hosts: [compute1], command: underlay.firewall, stdout: !file outputs/netfilter/map-of-roles-rules.txt}
  truth: {outcome: healthy, functions: {tunnels: not_tested}, says: [may block udp/6677, policy of inet zones input]}

undecidable-rules-beside-working-tunnels:
  about: such a map has the peers' addresses, and tunnel packets arrive
  base: healthy-storage-vlan-and-bond
  edits:
    - hosts: [compute1]
      command: underlay.firewall
      stdout: !file outputs/netfilter/map-of-roles-rules.txt
      replace: [["192.0.2.20", "198.18.0.21"]]
  truth: {outcome: healthy, never_says: [may block udp/6677]}

client-forgets-novas-answers:
  about: compute1's stateless firewall admits answers by the servers' ports, and 8775 is not among them
  base: demo-healthy
  edits:
    - {hosts: [compute1], command: underlay.firewall, stdout: !file outputs/netfilter/client-forgets-novas-answers-rules.txt}
    - {hosts: [compute1], command: agent.nova_connect, regex: [[" open$", " timeout"]]}
  truth: {outcome: faults, causes: [underlay.firewall.ports@compute1], broken: [metadata], says: [--sport 8775]}

dead-container-keeps-novas-port:
  about: a native chain in iptables' table nat forwards 8775 to a container that is gone, while nova-api listens on the host
  base: demo-healthy
  edits:
    - {hosts: [controller], command: underlay.firewall, stdout: !file outputs/netfilter/dead-container-keeps-novas-port-rules.txt}
    - {hosts: [compute1, gw1], command: agent.nova_connect, regex: [[" open$", " timeout"]]}
  truth: {outcome: faults, causes: [underlay.firewall.ports@controller], says: [10.88.0.5, "nft 'insert"]}

answers-go-to-the-vpn:
  about: the controller marks connections to 8000:8999, and a routing rule sends the answers of Nova's metadata API into tun0
  base: demo-healthy
  edits:
    - {hosts: [controller], command: underlay.firewall, stdout: !file outputs/netfilter/answers-go-to-the-vpn-rules.txt}
    - {hosts: [controller], command: underlay.ip_route, stdout: !file outputs/netfilter/answers-go-to-the-vpn-routes.txt}
    - {hosts: [compute1, gw1], command: agent.nova_connect, regex: [[" open$", " timeout"]]}
  truth: {outcome: faults, first_cause: underlay.firewall.ports@controller, says: [through tun0]}
