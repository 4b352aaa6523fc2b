---
# The hosts' firewalls and connection tables.

connection-table-is-full:
  about: the connection table of compute1 is full, and the kernel drops new tunnel flows
  why: one cause; the VMs of compute1 are hurt, and new connections are broken
  guards_against: the functions do not follow the VMs that are hurt
  source: crowbar-openstack 849; calico 8934
  base: demo-healthy
  edits:
    - {hosts: [compute1], command: underlay.resources, replace: [['nf_conntrack_count:170', 'nf_conntrack_count:65536']]}
    - hosts: [compute1]
      command: underlay.kernel_log
      append: |
        [ 3340.200000] nf_conntrack: nf_conntrack: table full, dropping packet
        [ 3345.200000] nf_conntrack: nf_conntrack: table full, dropping packet
        [ 3350.200000] nf_conntrack: nf_conntrack: table full, dropping packet
        [ 3355.200000] nf_conntrack: nf_conntrack: table full, dropping packet
        [ 3360.200000] nf_conntrack: nf_conntrack: table full, dropping packet
        [ 3365.200000] nf_conntrack: nf_conntrack: table full, dropping packet
        [ 3370.200000] nf_conntrack: nf_conntrack: table full, dropping packet
        [ 3375.200000] nf_conntrack: nf_conntrack: table full, dropping packet
  truth:
    outcome: faults
    causes: [underlay.kernel.conntrack@compute1]
    affected_ports: [fa8ea9d7, 9a56d4f9, 458a3563]
    functions: {connections: broken}

firewalld-own-zone-one-rack-asked:
  about: the zone fabric lacks udp/6677; only the agents of rack 1 were asked, and the tunnel zone has both racks
  guards_against: the fix does not cure on that host
  base: lab
  edits:
    - {not_in_inventory: [compute4, compute5, compute6, gw2]}
    - hosts: [compute2]
      command: underlay.firewall
      stdout: !file outputs/firewalls/firewalld-own-zone-one-rack-asked-underlay.firewall-0.txt
  truth:
    outcome: faults
    causes: [underlay.firewall.ports@compute2]
    says: [firewall-cmd, fabric, permanent, '6677', 172.16.1., 172.16.2.]
    no_fix_says: [insert rule, iptables -I, iptables -A, --add-port, ufw allow 6677, ufw allow 2181, ufw disable, 0.0.0.0/0]

firewalld-port-in-the-wrong-zone:
  about: udp/6677 is open in the zone of eth0, but the tunnels arrive on eth1 in the default zone public
  guards_against: the fix does not cure on that host
  base: lab
  edits:
    - hosts: [compute4]
      command: underlay.firewall
      stdout: !file outputs/firewalls/firewalld-port-in-the-wrong-zone-underlay.firewall-0.txt
  truth:
    outcome: faults
    causes: [underlay.firewall.ports@compute4]
    says: [firewall-cmd, public, permanent, '6677', 172.16.1., 172.16.2.]
    no_fix_says: [insert rule, iptables -I, iptables -A, --add-port, ufw allow 6677, ufw allow 2181, ufw disable, 0.0.0.0/0]

host-answers-no-pings:
  about: a hardened host drops echo requests and nothing else; its own pings to all peers are answered, so packets pass both ways
  source: cilium 24061 (the rule is ours)
  base: lab
  edits:
    - hosts: [gw1, gw2, compute1, compute2, compute4, compute5, compute6]
      command: underlay.ping
      regex:
        - - '(^PING (172\.16\.(?:1.43)) .*\n)(?:.*\n)*?rc=0\n'
          - '\1\n--- \2 ping statistics ---\n20 packets transmitted, 0 received, 100% packet loss, time 3804ms\n\nrc=1\n'
    - hosts: [gw1, gw2, compute1, compute2, compute4, compute5, compute6]
      command: underlay.ping_full_size
      regex:
        - - '(^PING (172\.16\.(?:1.43)) .*\n)(?:.*\n)*?rc=0\n'
          - '\1\n--- \2 ping statistics ---\n2 packets transmitted, 0 received, 100% packet loss, time 204ms\n\nrc=1\n### \2 tracepath\n 1:  no reply\nrc=143\n'
    - hosts: [compute3]
      command: underlay.firewall
      replace: [["COMMIT\n", "[5120:430080] -A INPUT -p icmp -m icmp --icmp-type 8 -j DROP\nCOMMIT\n"]]
  truth: {outcome: healthy, causes: []}

ufw-drops-tunnels:
  about: ufw does not admit udp/6677
  guards_against: the fix does not cure on that host
  base: lab
  edits:
    - {hosts: [compute6], command: underlay.firewall, stdout: !file outputs/firewalls/ufw-drops-tunnels-underlay.firewall-0.txt}
  truth:
    outcome: faults
    causes: [underlay.firewall.ports@compute6]
    says: ['ufw ', allow, '6677', 172.16.1., 172.16.2.]
    no_fix_says: [insert rule, iptables -I, iptables -A, --add-port, ufw allow 6677, ufw allow 2181, ufw disable, 0.0.0.0/0]

ufw-wrong-source-one-rack-asked:
  about: ufw admits tunnels only from the management network; only the agents of rack 2 were asked
  guards_against: the fix does not cure on that host
  base: lab
  edits:
    - {not_in_inventory: [compute1, compute2, compute3, gw1]}
    - hosts: [compute5]
      command: underlay.firewall
      stdout: !file outputs/firewalls/ufw-wrong-source-one-rack-asked-underlay.firewall-0.txt
  truth:
    outcome: faults
    causes: [underlay.firewall.ports@compute5]
    says: ['ufw ', allow, '6677', 172.16.1., 172.16.2.]
    no_fix_says: [insert rule, iptables -I, iptables -A, --add-port, ufw allow 6677, ufw allow 2181, ufw disable, 0.0.0.0/0]
