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
