---
# Beside each harmless set-up of a routed underlay, a real fault is still found. tests/recorded/fabric/NOTES.md describes the records.

spine-too-narrow-for-the-vms:
  about: the spines carry only 1500 bytes, and the VMs' tunnel packets need 1550
  base: fabric-spines-mtu-1600
  edits:
    - {hosts: [compute1], command: underlay.ping_full_size, regex: [[\b1600\b, '1500']]}
  truth: {outcome: faults, most_causes: 1, says: [limited to 1500 bytes (and 4 more); tunnels need 1550]}

narrow-uplink-although-fragments-get-through:
  about: an uplink has MTU 1500, and the probes get through it in fragments
  base: fabric-probed-link-fragments
  edits:
    - {hosts: [compute3], command: underlay.ip_link, regex: [[( eth1@.* mtu) 9000, \1 1500]]}
  truth: {outcome: faults, says: [eth1 has MTU 1500]}

first-uplink-too-narrow:
  about: the first of a host's two uplinks has MTU 1500
  base: fabric-routed-healthy
  edits:
    - {hosts: [compute1], command: underlay.ip_link, regex: [[( eth1@.* mtu) 9000, \1 1500]]}
  truth: {outcome: faults, says: [eth1 has MTU 1500]}

second-uplink-too-narrow:
  about: the second of a host's two uplinks has MTU 1500
  base: fabric-routed-healthy
  edits:
    - {hosts: [compute1], command: underlay.ip_link, regex: [[( eth3@.* mtu) 9000, \1 1500]]}
  truth: {outcome: faults, says: [eth3 has MTU 1500]}

one-of-two-uplinks-is-lost:
  about: the routes through one of a host's two uplinks are withdrawn, which is only a warning
  base: fabric-routed-healthy
  edits:
    - {hosts: [compute1], command: underlay.ip_route, remove_lines: '\tnexthop .* dev eth3 '}
  truth: {outcome: healthy, causes: [], warnings: ['*@compute1'], says: [tunnels leave only through eth1]}

agents-bgp-session-is-down-beside-the-hosts-own:
  about: the sessions of the agents' bgpd are down, while those of the hosts' own routing daemon are established
  base: fabric-routed-healthy
  edits:
    - {hosts: [gw1, gw2], command: bgp.summary, regex: [['^(203\.0\.113\.2 .* \d\d:\d\d:\d\d) +\d+', \1 Active]]}
  truth: {outcome: faults, first_cause: bgp.*, says: [203.0.113.2]}

lossy-path-to-a-server-beside-an-icmp-filter:
  about: rack3 loses 60 % of its pings to a server, while ICMP is dropped harmlessly elsewhere
  base: fabric-icmp-dropped
  edits:
    - hosts: [compute5, compute6]
      command: underlay.ping_servers
      regex: [['(?s)(172.16.3.13 ping statistics.*?)20 received, 0%', '\g<1>8 received, 60%']]
  truth: {outcome: faults, first_cause: underlay.ping.server@*, says: [172.16.3.13]}

locate-does-not-blame-the-tap-for-a-bad-link:
  about: a link of the VM's rack drops some flows, and locate reads the record of troubleshoot
  base: fabric-probed-lag-member
  playbook: locate
  vars: {midonet_vm: 10.0.0.41}
  truth: {outcome: faults, screen_says: ['!! tunnels', between rack1 and the other racks], screen_never_says: ['!! tap']}

closed-port-and-lost-connections:
  about: no probe gets through on udp/6699, and some connections to ZooKeeper in another rack time out
  base: confirmed-closed-port
  edits:
    - {hosts: [compute1, compute5], command: nsdb.zookeeper_connect, regex: [['(172.16.2.12 2181) open.*', '\1 timeout']]}
  playbook: analyse
  truth: {outcome: incomplete, causes: [], screen_says: [Open udp/6699]}

hosts-without-python-probe-no-paths:
  about: no host can send path probes, and the VMs lose nothing
  base: confirmed-closed-port
  edits:
    - {hosts: [gw1, gw2, compute1, compute2, compute3, compute4, compute5, compute6], command: underlay.path_probes, stdout: "not sent\n"}
  playbook: analyse
  truth: {outcome: healthy, functions: {tunnels: seen_working}, screen_says: [other paths between them were not probed]}

round-lacks-the-probes:
  about: the probes saw a policer, but no host could repeat them, so nothing shows that the loss is harmless
  base: confirmed-policer
  edits:
    - hosts: [gw1, gw2, compute1, compute2, compute3, compute4, compute5, compute6]
      readings: [1]
      command: underlay.path_probes
      failure: timeout
  truth: {outcome: incomplete, causes: []}

only-valid-vxlan-and-no-tunnel-delivers:
  about: no probe arrives, and neither do the tunnels' own packets
  base: confirmed-only-valid-vxlan
  edits:
    - {hosts: [compute1, compute2, compute3, compute4, compute5, compute6], command: overlay.datapath, remove_lines: '^\S+ from '}
  truth: {outcome: faults, first_cause: underlay.paths.fabric@}

hosts-of-a-rack-drop-their-own-tunnel-packets:
  about: both hosts of rack3 drop the tunnel packets that they send, so the leaf is not at fault
  base: confirmed-leaf-drops-vxlan
  edits:
    - hosts: [compute5, compute6]
      command: underlay.firewall
      replace:
        - - "### nft\n"
          - "### nft\ntable ip own {\n\tchain out {\n\t\ttype filter hook output priority filter; policy accept;\n\t\tudp dport 6677 drop\n\t}\n}\n"
  truth: {outcome: faults, causes: [underlay.firewall.ports@compute5, underlay.firewall.ports@compute6]}

closed-port-and-lost-pings:
  about: no probe gets through on udp/6699, and a few pings between the racks are lost
  base: fabric2-old-kernel-firewall-healthy
  edits:
    - {hosts: [compute1, compute5], command: overlay.datapath, rounds: [2], failure: refused}
    - {hosts: [compute2], command: underlay.ping, regex: [['(?s)(172.16.2.43 ping statistics.*?)20 received, 0%', '\g<1>17 received, 15%']]}
  playbook: analyse
  truth: {outcome: incomplete, causes: [], screen_says: [packets are lost between compute2 and compute3]}

slight-loss-stays-after-an-outage:
  about: after an outage has passed, each slow flow still loses three packets
  base: confirmed-outage-has-passed
  edits:
    - {hosts: [compute1, compute2], readings: [1], command: underlay.path_probes, regex: [['sent \d+ small \d+ large \d+', sent 98 small 97 large 96]]}
  truth: {outcome: incomplete, causes: []}

peers-do-not-report-on-the-slow-flows:
  about: a spine is dead, and the round has only the counts of its first burst
  base: confirmed-numbered-spine-dead
  edits:
    - {hosts: &agents [gw1, gw2, compute1, compute2, compute3, compute4, compute5, compute6], readings: [1], command: underlay.path_probes, remove_lines: '^flow '}
  truth: {outcome: faults, causes: [underlay.paths.fabric@]}

peers-report-dead-flows-and-nothing-more:
  about: some of the first flows are dead, and no peer reports on their repetition
  base: fabric2-one-second-outage
  edits:
    - {hosts: *agents, command: underlay.path_probes, remove_lines: '^flow '}
  truth: {outcome: incomplete, causes: []}
