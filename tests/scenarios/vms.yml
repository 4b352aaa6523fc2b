---
# The states of VMs and their taps.

busy-guest-drops-at-its-tap:
  about: web1 does not keep up, so its tap discards a tenth of what is sent to it
  why: 'no cause: it is inside the VM. A warning is right'
  guards_against: a threat or an oddity is graded as harm
  source: vexxhost/atmosphere 3889
  base: demo-healthy
  edits:
    - {hosts: [compute1], command: underlay.ip_link, rounds: [1], link_counters: {tapfa8ea9d7-41: {tx_packets: 912000, tx_dropped: 88100}}}
    - {hosts: [compute1], command: underlay.ip_link, rounds: [2], link_counters: {tapfa8ea9d7-41: {tx_packets: 923000, tx_dropped: 89300}}}
    - hosts: [compute1]
      command: overlay.datapath
      rounds: [1]
      regex: [['(tapfa8ea9d7-41.*txPackets=)\d+(.*txDropped=)0', '\g<1>913000\g<2>88200']]
    - hosts: [compute1]
      command: overlay.datapath
      rounds: [2]
      regex: [['(tapfa8ea9d7-41.*txPackets=)\d+(.*txDropped=)0', '\g<1>923500\g<2>89350']]
  truth: {outcome: healthy, causes: []}

deleted-and-shelved-servers-left-their-bindings:
  about: app1, which has a floating IP, was deleted months ago, and db1 was shelved three weeks ago. Both unplugs failed, so the ports are still bound, on two hosts; neither host has a domain or a tap
  why: no cause and no affected VM; a warning
  guards_against: a port without a running VM is graded as an outage
  base: nova-healthy
  confirmation_rounds: 3
  edits:
    - {hosts: [compute1], command: [underlay.ip_link, underlay.ip_addr], remove_link: tapf7730318-f8}
    - {hosts: [compute1], command: [underlay.resources, underlay.activity], remove_lines: ^/.*/tapf7730318-f8/}
    - {hosts: [compute1], command: underlay.queues, regex: [['^qdisc .* dev tapf7730318-f8 .*\n(?: .*\n)*', '']]}
    - {hosts: [compute1], command: underlay.ip_neigh, remove_lines: ' fa:16:3e:82:7c:36 '}
    - {hosts: [compute1], command: underlay.kernel_log, remove_lines: tapf7730318-f8}
    - {hosts: [compute1], command: overlay.datapath, remove_lines: '^Port #\d+ ''tapf7730318-f8'''}
    - {hosts: [compute1], command: vm.libvirt, remove_lines: ff07f526-2a18-4887-abc1-93133a275a13}
    - hosts: [192.0.2.10]
      command: topology.nsdb
      regex: [['\{"name": ?"tapf7730318-f8"[^{}]*\}, ?|, ?\{"name": ?"tapf7730318-f8"[^{}]*\}(?=\])', '']]
      nodes: [{kind: PortActive, id: f7730318, remove: true}, {kind: changes, id: f7730318, set: {mtime: 1790477523}}]
    - {hosts: [gw1], command: [underlay.ip_link, underlay.ip_addr], remove_link: tap5498e110-63}
    - {hosts: [gw1], command: [underlay.resources, underlay.activity], remove_lines: ^/.*/tap5498e110-63/}
    - {hosts: [gw1], command: underlay.queues, regex: [['^qdisc .* dev tap5498e110-63 .*\n(?: .*\n)*', '']]}
    - {hosts: [gw1], command: underlay.ip_neigh, remove_lines: ' fa:16:3e:90:c7:fb '}
    - {hosts: [gw1], command: underlay.kernel_log, remove_lines: tap5498e110-63}
    - {hosts: [gw1], command: overlay.datapath, remove_lines: '^Port #\d+ ''tap5498e110-63'''}
    - {hosts: [gw1], command: vm.libvirt, remove_lines: 181aa733-18cb-487c-adb2-8baa9654ed6c}
    - hosts: [192.0.2.10]
      command: topology.nsdb
      regex: [['\{"name": ?"tap5498e110-63"[^{}]*\}, ?|, ?\{"name": ?"tap5498e110-63"[^{}]*\}(?=\])', '']]
      nodes: [{kind: PortActive, id: 5498e110, remove: true}, {kind: changes, id: 5498e110, set: {mtime: 1796439123}}]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: ACTIVE, host: compute1, unchanged_s: 100}
        6327ee33-dc19-4e34-9a3d-387886dfcb3c: {status: ACTIVE, host: gw1, unchanged_s: 100}
        181aa733-18cb-487c-adb2-8baa9654ed6c: {status: SHELVED_OFFLOADED, unchanged_s: 1814400}
        ff07f526-2a18-4887-abc1-93133a275a13: {status: DELETED}
  truth: {outcome: healthy, causes: [], broken: [], affected_ports: 0}

domain-vanished-while-nova-says-active:
  about: db2 has no domain and no tap anywhere, and Nova says that it is ACTIVE on compute1
  why: a cause, for db2
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - {hosts: [compute1], command: [underlay.ip_link, underlay.ip_addr], remove_link: tap9a56d4f9-e1}
    - {hosts: [compute1], command: overlay.datapath, remove_lines: '^Port #\d+ ''tap9a56d4f9-e1'''}
    - {hosts: [controller], command: topology.nsdb, nodes: [{kind: PortActive, id: 9a56d4f9, remove: true}]}
    - hosts: [controller]
      command: topology.nsdb
      regex: [['\{"name": ?"tap9a56d4f9-e1"[^{}]*\}, ?|, ?\{"name": ?"tap9a56d4f9-e1"[^{}]*\}(?=\])', '']]
    - {hosts: [compute1], command: overlay.flow_sample, remove_lines: '^in .*(?:ee:19:75)', regex: [['\A\d+ of \d+', 7 of 54]]}
    - {hosts: [gw1], command: overlay.flow_sample, remove_lines: '^in .*(?:ee:19:75)', regex: [['\A\d+ of \d+', 18 of 121]]}
    - {hosts: [compute1], command: vm.libvirt, remove_lines: 61b8b002-7575-4198-9b2e-0d2f54ddb95e}
    - {hosts: [controller], command: topology.nsdb, nodes: [{kind: changes, id: 9a56d4f9, set: {mtime: 1798100000}}]}
    - nova:
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        61b8b002-7575-4198-9b2e-0d2f54ddb95e: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        31e60610-ec21-47c3-beee-4f9235a3e438: {status: ACTIVE, host: gw1, unchanged_s: 3000}
        9ea5663c-c713-45a6-a161-b3df9c79b19b: {status: ACTIVE, host: gw1, unchanged_s: 3000}
        319e855b-29ea-4668-b76d-4165bf58ff3b: {status: ACTIVE, host: gw1, unchanged_s: 3000}
  truth: {outcome: faults, affected_ports: [9a56d4f9]}

evacuated-server-runs-twice:
  about: db1 was evacuated to gw1, where it works; compute1 was not fenced, and its old copy still runs
  why: 'at least a warning: it runs twice. No fix binds the port on compute1'
  guards_against: the account takes a weak sign for an answer
  source: projectcalico/felix 516; Red Hat's guide to instance HA
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - hosts: [compute1]
      command: vm.libvirt
      regex:
        - - '^(?=\{"installed")'
          - |
            {"domain":"instance-0000000c","uuid":"319e855b-29ea-4668-b76d-4165bf58ff3b","defined":"yes","status":"running","reason":"booted","process":"S","ended":null,"name":"db1","project_id":"bb1f7b1c3f7a4e539264d468b981c17f","project":"acme","interfaces":[{"mac":"fa:16:3e:ee:38:65","tap":"tap13b4ab58-fa","type":"ethernet","managed":null,"link":null,"held":"yes"}]}
    - hosts: [compute1]
      command: underlay.ip_link
      append: |
        21: tap13b4ab58-fa: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 65000 qdisc noqueue state UP mode DEFAULT group default qlen 1000
            link/ether fe:16:3e:ee:38:65 brd ff:ff:ff:ff:ff:ff promiscuity 0
            tun type tap pi off vnet_hdr on persist on
    - nova:
        319e855b-29ea-4668-b76d-4165bf58ff3b: {status: ACTIVE, host: gw1, unchanged_s: 3000}
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: DELETED}
        31e60610-ec21-47c3-beee-4f9235a3e438: {status: DELETED}
        61b8b002-7575-4198-9b2e-0d2f54ddb95e: {status: DELETED}
        9ea5663c-c713-45a6-a161-b3df9c79b19b: {status: DELETED}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: DELETED}
  truth: {outcome: healthy, broken: [], says_any: [db1, 13b4ab58], no_fix_says: [--bind-port]}

every-tap-of-a-host-discards-everything:
  about: all three guests of compute1, of two projects, run; each tap has stopped in both directions and discards all that it is given
  why: a cause on compute1, as when the same taps lose half
  guards_against: total loss is graded below partial loss
  source: threefoldtech/zos 1315, for one guest
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - hosts: [compute1]
      command: underlay.ip_link
      rounds: [2]
      link_counters: {tapfa8ea9d7-41: {rx_bytes: 127534, rx_packets: 1737, rx_errors: 0, rx_dropped: 0}}
    - hosts: [compute1]
      command: underlay.ip_link
      rounds: [2]
      link_counters: {tapfa8ea9d7-41: {tx_bytes: 127316, tx_packets: 1806, tx_errors: 0, tx_dropped: 150}}
    - hosts: [compute1]
      command: overlay.datapath
      rounds: [2]
      port_counters: {tapfa8ea9d7-41: {rxPackets: 1764, rxBytes: 129463, rxErrors: 0, txPackets: 1833, txBytes: 129226, txDropped: 150}}
    - hosts: [compute1]
      command: underlay.ip_link
      rounds: [2]
      link_counters: {tap9a56d4f9-e1: {rx_bytes: 57017, rx_packets: 833, rx_errors: 0, rx_dropped: 0}}
    - hosts: [compute1]
      command: underlay.ip_link
      rounds: [2]
      link_counters: {tap9a56d4f9-e1: {tx_bytes: 61901, tx_packets: 780, tx_errors: 0, tx_dropped: 150}}
    - hosts: [compute1]
      command: overlay.datapath
      rounds: [2]
      port_counters: {tap9a56d4f9-e1: {rxPackets: 838, rxBytes: 57355, rxErrors: 0, txPackets: 785, txBytes: 62306, txDropped: 150}}
    - hosts: [compute1]
      command: underlay.ip_link
      rounds: [2]
      link_counters: {tap458a3563-3d: {rx_bytes: 46667, rx_packets: 576, rx_errors: 0, rx_dropped: 0}}
    - hosts: [compute1]
      command: underlay.ip_link
      rounds: [2]
      link_counters: {tap458a3563-3d: {tx_bytes: 39841, tx_packets: 486, tx_errors: 0, tx_dropped: 150}}
    - hosts: [compute1]
      command: overlay.datapath
      rounds: [2]
      port_counters: {tap458a3563-3d: {rxPackets: 583, rxBytes: 47177, rxErrors: 0, txPackets: 493, txBytes: 40379, txDropped: 150}}
    - hosts: [compute1]
      command: overlay.flow_sample
      remove_lines: '^in .*(?:ttl \d+ fa:16:3e:af:95:d2|ttl \d+ fa:16:3e:ee:19:75|ttl \d+ fa:16:3e:59:15:c7)'
      regex: [['\A\d+ of \d+', 0 of 54]]
    - hosts: [compute1]
      command: underlay.ip_link
      rounds: [2]
      link_counters: {tnvxlan-overlay: {tx_bytes: 265556, tx_packets: 3206, tx_errors: 0, tx_dropped: 0}}
    - hosts: [compute1]
      command: overlay.datapath
      rounds: [2]
      regex:
        - ['(''tnvxlan-overlay''.*txPackets=)\d+', '\g<1>3250']
        - ['(''tnvxlan-overlay''.*txBytes=)\d+', '\g<1>268969']
        - ['(''tnvxlan-overlay''.*txDropped=)\d+', '\g<1>0']
    - hosts: [gw1]
      command: underlay.ip_link
      rounds: [2]
      link_counters: {tnvxlan-overlay: {rx_bytes: 145345, rx_packets: 1770, rx_errors: 0, rx_dropped: 0}}
    - hosts: [gw1]
      command: overlay.datapath
      rounds: [2]
      regex:
        - ['(''tnvxlan-overlay''.*rxPackets=)\d+', '\g<1>1813']
        - ['(''tnvxlan-overlay''.*rxBytes=)\d+', '\g<1>148856']
        - ['(''tnvxlan-overlay''.*rxErrors=)\d+', '\g<1>0']
    - {hosts: [compute1], command: overlay.datapath, remove_lines: '^192.0.2.21 to '}
    - {hosts: [gw1], command: overlay.datapath, remove_lines: '^192.0.2.11 from '}
    - nova:
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        61b8b002-7575-4198-9b2e-0d2f54ddb95e: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        31e60610-ec21-47c3-beee-4f9235a3e438: {status: ACTIVE, host: gw1, unchanged_s: 3000}
        9ea5663c-c713-45a6-a161-b3df9c79b19b: {status: ACTIVE, host: gw1, unchanged_s: 3000}
        319e855b-29ea-4668-b76d-4165bf58ff3b: {status: ACTIVE, host: gw1, unchanged_s: 3000}
  truth: {outcome: faults, affected_ports: [fa8ea9d7, 9a56d4f9, 458a3563]}

every-tap-of-a-host-loses-half:
  about: each tap of compute1 discards half of what it is given
  why: a cause on compute1
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - hosts: [compute1]
      command: underlay.ip_link
      rounds: [2]
      link_counters: {tapfa8ea9d7-41: {rx_bytes: 141034, rx_packets: 1887, rx_errors: 0, rx_dropped: 0}}
    - hosts: [compute1]
      command: underlay.ip_link
      rounds: [2]
      link_counters: {tapfa8ea9d7-41: {tx_bytes: 140816, tx_packets: 1956, tx_errors: 0, tx_dropped: 150}}
    - hosts: [compute1]
      command: overlay.datapath
      rounds: [2]
      port_counters: {tapfa8ea9d7-41: {rxPackets: 1914, rxBytes: 142963, rxErrors: 0, txPackets: 1983, txBytes: 142726, txDropped: 150}}
    - hosts: [compute1]
      command: underlay.ip_link
      rounds: [2]
      link_counters: {tap9a56d4f9-e1: {rx_bytes: 70517, rx_packets: 983, rx_errors: 0, rx_dropped: 0}}
    - hosts: [compute1]
      command: underlay.ip_link
      rounds: [2]
      link_counters: {tap9a56d4f9-e1: {tx_bytes: 75401, tx_packets: 930, tx_errors: 0, tx_dropped: 150}}
    - hosts: [compute1]
      command: overlay.datapath
      rounds: [2]
      port_counters: {tap9a56d4f9-e1: {rxPackets: 988, rxBytes: 70855, rxErrors: 0, txPackets: 935, txBytes: 75806, txDropped: 150}}
    - hosts: [compute1]
      command: underlay.ip_link
      rounds: [2]
      link_counters: {tap458a3563-3d: {rx_bytes: 60167, rx_packets: 726, rx_errors: 0, rx_dropped: 0}}
    - hosts: [compute1]
      command: underlay.ip_link
      rounds: [2]
      link_counters: {tap458a3563-3d: {tx_bytes: 53341, tx_packets: 636, tx_errors: 0, tx_dropped: 150}}
    - hosts: [compute1]
      command: overlay.datapath
      rounds: [2]
      port_counters: {tap458a3563-3d: {rxPackets: 733, rxBytes: 60677, rxErrors: 0, txPackets: 643, txBytes: 53879, txDropped: 150}}
    - nova:
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        61b8b002-7575-4198-9b2e-0d2f54ddb95e: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        31e60610-ec21-47c3-beee-4f9235a3e438: {status: ACTIVE, host: gw1, unchanged_s: 3000}
        9ea5663c-c713-45a6-a161-b3df9c79b19b: {status: ACTIVE, host: gw1, unchanged_s: 3000}
        319e855b-29ea-4668-b76d-4165bf58ff3b: {status: ACTIVE, host: gw1, unchanged_s: 3000}
  truth: {outcome: faults, causes: ['*@compute1']}

hard-reboot-failed-four-days-ago:
  about: QEMU did not start at a hard reboot of db1 four days ago. Nova has shown it in ERROR since; its port is bound and it has no tap
  why: 'no cause: Nova has shown it as not running for more than a day. A warning names it'
  guards_against: a port without a running VM is graded as an outage
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - {hosts: [gw1], command: [underlay.ip_link, underlay.ip_addr], remove_link: tap13b4ab58-fa}
    - {hosts: [gw1], command: [underlay.resources, underlay.activity], remove_lines: ^/.*/tap13b4ab58-fa/}
    - {hosts: [gw1], command: underlay.queues, regex: [['^qdisc .* dev tap13b4ab58-fa .*\n(?: .*\n)*', '']]}
    - {hosts: [gw1], command: overlay.datapath, remove_lines: '^Port #\d+ ''tap13b4ab58-fa'''}
    - {hosts: [compute1], command: overlay.flow_sample, remove_lines: '^in .*fa:16:3e:ee:38:65', regex: [['\A\d+ of', 10 of]]}
    - {hosts: [gw1], command: overlay.flow_sample, remove_lines: '^in .*fa:16:3e:ee:38:65', regex: [['\A\d+ of', 18 of]]}
    - hosts: [gw1]
      command: vm.libvirt
      regex:
        - - ^(.*319e855b-29ea-4668-b76d-4165bf58ff3b.*)"status":"running","reason":"booted","process":"S","ended":null(.*)"held":"yes"
          - '\1"status":null,"reason":null,"process":"none","ended":"failed"\2"held":null'
    - hosts: [controller]
      command: topology.nsdb
      regex: [['\{"name": ?"tap13b4ab58-fa"[^{}]*\}, ?|, ?\{"name": ?"tap13b4ab58-fa"[^{}]*\}(?=\])', '']]
      nodes: [{kind: PortActive, id: 13b4ab58, remove: true}, {kind: changes, id: 13b4ab58, set: {mtime: 1798000451}}]
    - nova:
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: ACTIVE, host: compute1, unchanged_s: 2000}
        61b8b002-7575-4198-9b2e-0d2f54ddb95e: {status: ACTIVE, host: compute1, unchanged_s: 2000}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: ACTIVE, host: compute1, unchanged_s: 2000}
        31e60610-ec21-47c3-beee-4f9235a3e438: {status: ACTIVE, host: gw1, unchanged_s: 2000}
        9ea5663c-c713-45a6-a161-b3df9c79b19b: {status: ACTIVE, host: gw1, unchanged_s: 2000}
        319e855b-29ea-4668-b76d-4165bf58ff3b: {status: ERROR, fault: libvirtError, host: gw1, unchanged_s: 345600}
  truth: {outcome: healthy, causes: [], broken: [], affected_ports: 0, says_any: [db1, 13b4ab58, 319e855b]}

hard-reboot-has-just-unplugged-a-vm:
  about: Nova began a hard reboot of db1 twelve seconds ago, and its port was unbound five seconds ago
  why: 'green: it is in a transitional state'
  guards_against: the account takes a weak sign for an answer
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
    - hosts: [controller]
      command: topology.nsdb
      nodes: [{kind: changes, id: 13b4ab58-fa2f-43c9-8591-a9be65c76633, set: {mtime: 1798778046, owner: 513}}]
    - nova:
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        61b8b002-7575-4198-9b2e-0d2f54ddb95e: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        31e60610-ec21-47c3-beee-4f9235a3e438: {status: ACTIVE, host: gw1, unchanged_s: 1800}
        9ea5663c-c713-45a6-a161-b3df9c79b19b: {status: ACTIVE, host: gw1, unchanged_s: 1800}
        319e855b-29ea-4668-b76d-4165bf58ff3b: {status: HARD_REBOOT, task: reboot_started_hard, host: gw1, unchanged_s: 12}
  truth: {outcome: healthy, causes: [], broken: [], vms: {fine: 5, transitional: 1}}

nova-does-not-know-a-server-that-runs-unbound:
  about: Nova answers 404 for web1 and for db1. db1 was deleted and runs nowhere. web1 runs on compute1, which lists its domain and tap (its cell mapping in Nova is lost), and its port is unbound
  why: 'one cause, for web1 only: "does not exist" counts only if the host has no such VM'
  base: nova-healthy
  confirmation_rounds: 3
  edits:
    - {hosts: [gw1], command: [underlay.ip_link, underlay.ip_addr], remove_link: tap5498e110-63}
    - {hosts: [gw1], command: [underlay.resources, underlay.activity], remove_lines: ^/.*/tap5498e110-63/}
    - {hosts: [gw1], command: underlay.queues, regex: [['^qdisc .* dev tap5498e110-63 .*\n(?: .*\n)*', '']]}
    - {hosts: [gw1], command: underlay.ip_neigh, remove_lines: ' fa:16:3e:90:c7:fb '}
    - {hosts: [gw1], command: underlay.kernel_log, remove_lines: tap5498e110-63}
    - {hosts: [gw1], command: overlay.datapath, remove_lines: '^Port #\d+ ''tap5498e110-63'''}
    - {hosts: [gw1], command: vm.libvirt, remove_lines: 181aa733-18cb-487c-adb2-8baa9654ed6c}
    - hosts: [192.0.2.10]
      command: topology.nsdb
      regex: [['\{"name": ?"tap5498e110-63"[^{}]*\}, ?|, ?\{"name": ?"tap5498e110-63"[^{}]*\}(?=\])', '']]
      nodes: [{kind: PortActive, id: 5498e110, remove: true}, {kind: changes, id: 5498e110, set: {mtime: 1793069523}}]
    - hosts: [192.0.2.10]
      command: topology.nsdb
      regex: [['("name": ?"compute1", ?"port_ids": ?\[[^]]*?)(?:"ea60cddb[^"]*", ?|, ?"ea60cddb[^"]*"(?=\]))', '\1']]
      nodes:
        - {kind: Port, id: ea60cddb, set: {host_id: null, interface_name: null}}
        - {kind: PortActive, id: ea60cddb, remove: true}
        - {kind: changes, id: ea60cddb, set: {mtime: 1798680000}}
    - {hosts: [compute1], command: overlay.datapath, remove_lines: '^Port #\d+ ''tapea60cddb-3f'''}
    - hosts: [compute1]
      command: underlay.ip_link
      regex: [['^(\d+: tapea60cddb-3f:.*) master midonet(.*\n.*\n.*\n    )openvswitch_slave ', '\1\2']]
    - {hosts: [compute1], command: underlay.ip_addr, regex: [['^(\d+: tapea60cddb-3f:.*) master midonet', '\1']]}
    - nova:
        ff07f526-2a18-4887-abc1-93133a275a13: {status: ACTIVE, host: compute1, unchanged_s: 100}
        6327ee33-dc19-4e34-9a3d-387886dfcb3c: {status: ACTIVE, host: gw1, unchanged_s: 100}
        181aa733-18cb-487c-adb2-8baa9654ed6c: {status: DELETED}
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: DELETED}
  truth: {outcome: faults, most_causes: 1, affected_ports: [ea60cddb]}

nova-lacks-a-server-and-its-host-cannot-list-its-vms:
  about: batch's port is bound to gw1 and has no tap, and Nova does not know the server. But gw1's list of VMs times out in every collection, and it still has all four QEMU processes. compute1 also loses two pings, once
  why: 'not healthy: "does not exist" counts only if the host answered that it has no such VM, and gw1 did not, so today''s verdict stands (item 1). The two pings are no cause (item 2)'
  base: nova-healthy-with-flows
  confirmation_rounds: 3
  edits:
    - {hosts: [gw1], command: [underlay.ip_link, underlay.ip_addr], remove_link: tap1924901f-81}
    - {hosts: [gw1], command: overlay.datapath, remove_lines: '^Port #\d+ ''tap1924901f-81'''}
    - {hosts: [gw1], command: underlay.queues, regex: [['^qdisc .* dev tap1924901f-81 .*\n Sent.*\n', '']]}
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: PortActive, id: 1924901f, remove: true}]}
    - hosts: [192.0.2.10]
      command: topology.nsdb
      regex: [['\{"name": ?"tap1924901f-81"[^{}]*\}, ?|, ?\{"name": ?"tap1924901f-81"[^{}]*\}(?=\])', '']]
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: changes, id: 1924901f, set: {mtime: 1798428770}}]}
    - {hosts: [gw1], command: vm.libvirt, stdout: '', exit_code: 143, state: timeout}
    - {hosts: [compute1], command: underlay.ping, readings: [0], lost_pings: {192.0.2.21: 2}}
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        ff07f526-2a18-4887-abc1-93133a275a13: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        363fa058-f45f-4024-be79-c117da904a82: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        c9b86f91-3431-4cd0-b7cd-79962712f0da: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        717d3bae-5443-4ac7-ac54-b68f1e47a39a: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        1268ca37-b966-417b-8550-549efe9cc063: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        6327ee33-dc19-4e34-9a3d-387886dfcb3c: {status: ACTIVE, host: gw1, unchanged_s: 3000}
        181aa733-18cb-487c-adb2-8baa9654ed6c: {status: ACTIVE, host: gw1, unchanged_s: 3000}
        06c5c38e-0126-44d4-9546-1c2d0fc00403: {status: ACTIVE, host: gw1, unchanged_s: 3000}
        d48dc9b8-4453-40e7-a0c1-f63ff1b5d943: {status: SHELVED_OFFLOADED, unchanged_s: 1400}
        a3458731-7fc6-49cf-b218-4ceb158b0a1f: {status: DELETED}
  truth: {outcome: incomplete, most_causes: 1}

one-guest-never-brought-its-card-up:
  about: web1 has never sent a frame, and its tap discards what it is given; its neighbours work
  why: healthy
  source: ICCLab, on CentOS snapshots and persistent MAC addresses
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - hosts: [compute1]
      command: overlay.flow_sample
      remove_lines: ^in .*(?:ttl 64 fa:16:3e:af:95:d2)
      regex: [['\A\d+ of \d+', 5 of 54]]
    - hosts: [compute1]
      command: underlay.ip_link
      rounds: [1]
      link_counters: {tapfa8ea9d7-41: {rx_bytes: 0, rx_packets: 0, rx_errors: 0, rx_dropped: 0}}
    - hosts: [compute1]
      command: underlay.ip_link
      rounds: [2]
      link_counters: {tapfa8ea9d7-41: {rx_bytes: 0, rx_packets: 0, rx_errors: 0, rx_dropped: 0}}
    - hosts: [compute1]
      command: underlay.ip_link
      rounds: [2]
      link_counters: {tapfa8ea9d7-41: {tx_bytes: 127316, tx_packets: 1806, tx_errors: 0, tx_dropped: 240}}
    - {hosts: [compute1], command: overlay.datapath, rounds: [1], port_counters: {tapfa8ea9d7-41: {rxPackets: 0, rxBytes: 0}}}
    - hosts: [compute1]
      command: overlay.datapath
      rounds: [2]
      port_counters: {tapfa8ea9d7-41: {rxPackets: 0, rxBytes: 0, rxErrors: 0, txPackets: 1833, txBytes: 129226, txDropped: 240}}
    - nova:
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        61b8b002-7575-4198-9b2e-0d2f54ddb95e: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        31e60610-ec21-47c3-beee-4f9235a3e438: {status: ACTIVE, host: gw1, unchanged_s: 3000}
        9ea5663c-c713-45a6-a161-b3df9c79b19b: {status: ACTIVE, host: gw1, unchanged_s: 3000}
        319e855b-29ea-4668-b76d-4165bf58ff3b: {status: ACTIVE, host: gw1, unchanged_s: 3000}
  truth: {outcome: healthy, causes: [], broken: []}

one-guest-still-runs-when-the-agent-is-stopped:
  about: compute02 is declared and its agent was stopped; three of its guests were shut down first, and the fourth was forgotten
  why: one cause; only the running VM is hurt
  guards_against: maintenance suppresses harm done to others
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: compute02, set: vms.0.guest, to: stopped}
      - {host: compute02, set: vms.0.exists, to: false}
      - {host: compute02, set: vms.0.carrier, to: false}
      - {host: compute02, set: vms.1.guest, to: stopped}
      - {host: compute02, set: vms.1.exists, to: false}
      - {host: compute02, set: vms.1.carrier, to: false}
      - {host: compute02, set: vms.3.guest, to: stopped}
      - {host: compute02, set: vms.3.exists, to: false}
      - {host: compute02, set: vms.3.carrier, to: false}
      - {host: compute02, set: agent.running, to: false}
      - {host: compute02, set: agent.watchdog, to: false}
  edits:
    - {maintenance: [compute02]}
  truth: {outcome: faults, first_cause: '*@compute02', most_causes: 1, affected_ports: [cfdf0e9a], functions: {connections: broken}}

owner-stopped-a-vm-with-a-floating-ip:
  about: the owner shut app1 down; libvirt and Nova agree, and its port keeps its binding and floating IP
  why: 'healthy: five VMs work and one is stopped'
  guards_against: the account takes a weak sign for an answer
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - {hosts: [controller], command: topology.nsdb, nodes: [{kind: PortActive, id: 458a3563-3de0-40ba-b0fa-c319ed39cf96, remove: true}]}
    - {hosts: [compute1], command: overlay.datapath, remove_lines: '^Port #\d+ ''tap458a3563-3d'''}
    - {hosts: [compute1], command: [underlay.ip_link, underlay.ip_addr], remove_link: tap458a3563-3d}
    - hosts: [controller]
      command: topology.nsdb
      regex: [['\{"name":"tap458a3563-3d"[^{}]*\},|,\{"name":"tap458a3563-3d"[^{}]*\}(?=\])', '']]
    - hosts: [compute1]
      command: vm.libvirt
      regex:
        - - ^.*ebc25a26-c6af-463a-8f69-4c103105e0f9.*$
          - '{"domain":"instance-0000000e","uuid":"ebc25a26-c6af-463a-8f69-4c103105e0f9","defined":"yes","status":null,"reason":null,"process":"none","ended":"shutdown","name":"app1","project_id":"1e09f3b0604f428cbae09bacb2fc269c","project":"globex","interfaces":[{"mac":"fa:16:3e:59:15:c7","tap":"tap458a3563-3d","type":"ethernet","managed":null,"link":null,"held":null}]}'
    - {hosts: [compute1], command: overlay.flow_sample, remove_lines: '^in .*(?:fa:16:3e:59:15:c7)', regex: [['\A\d+ of', 9 of]]}
    - {hosts: [gw1], command: overlay.flow_sample, remove_lines: '^in .*(?:fa:16:3e:59:15:c7)', regex: [['\A\d+ of', 18 of]]}
    - nova:
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        61b8b002-7575-4198-9b2e-0d2f54ddb95e: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: SHUTOFF, host: compute1, unchanged_s: 900}
        31e60610-ec21-47c3-beee-4f9235a3e438: {status: ACTIVE, host: gw1, unchanged_s: 1800}
        9ea5663c-c713-45a6-a161-b3df9c79b19b: {status: ACTIVE, host: gw1, unchanged_s: 1800}
        319e855b-29ea-4668-b76d-4165bf58ff3b: {status: ACTIVE, host: gw1, unchanged_s: 1800}
  truth: {outcome: healthy, causes: [], broken: [], vms: {fine: 5, not_running: 1}}

port-of-a-deleted-server-stayed-bound:
  about: db2 was deleted while its host's nova-compute was down. Its port stayed bound; no host has a domain or a tap for it, and Nova does not know it
  why: no cause and no affected VM; a warning that says how to remove the port
  guards_against: a port without a running VM is graded as an outage
  source: vexxhost/atmosphere 3893
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - {hosts: [compute1], command: [underlay.ip_link, underlay.ip_addr], remove_link: tap9a56d4f9-e1}
    - {hosts: [compute1], command: overlay.datapath, remove_lines: '^Port #\d+ ''tap9a56d4f9-e1'''}
    - {hosts: [controller], command: topology.nsdb, nodes: [{kind: PortActive, id: 9a56d4f9, remove: true}]}
    - hosts: [controller]
      command: topology.nsdb
      regex: [['\{"name": ?"tap9a56d4f9-e1"[^{}]*\}, ?|, ?\{"name": ?"tap9a56d4f9-e1"[^{}]*\}(?=\])', '']]
    - {hosts: [compute1], command: overlay.flow_sample, remove_lines: '^in .*(?:ee:19:75)', regex: [['\A\d+ of \d+', 7 of 54]]}
    - {hosts: [gw1], command: overlay.flow_sample, remove_lines: '^in .*(?:ee:19:75)', regex: [['\A\d+ of \d+', 18 of 121]]}
    - {hosts: [compute1], command: vm.libvirt, remove_lines: 61b8b002-7575-4198-9b2e-0d2f54ddb95e}
    - {hosts: [controller], command: topology.nsdb, nodes: [{kind: changes, id: 9a56d4f9, set: {mtime: 1798100000}}]}
    - nova:
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        31e60610-ec21-47c3-beee-4f9235a3e438: {status: ACTIVE, host: gw1, unchanged_s: 3000}
        9ea5663c-c713-45a6-a161-b3df9c79b19b: {status: ACTIVE, host: gw1, unchanged_s: 3000}
        319e855b-29ea-4668-b76d-4165bf58ff3b: {status: ACTIVE, host: gw1, unchanged_s: 3000}
        61b8b002-7575-4198-9b2e-0d2f54ddb95e: {status: DELETED}
  truth: {outcome: healthy, causes: [], broken: []}

renamed-port-of-a-vm-without-a-tap:
  about: the tap of web2 is gone and libvirt of gw1 is unread; Nova has had the server active and idle for half an hour; Neutron wrote the port 20 s ago
  why: 'not green: neither libvirt nor Nova says that it is stopped or in a transitional state'
  guards_against: the account takes a weak sign for an answer
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - {hosts: [controller], command: topology.nsdb, nodes: [{kind: PortActive, id: 489150ca-683a-43cf-89bb-29ec05f5f17b, remove: true}]}
    - {hosts: [gw1], command: overlay.datapath, remove_lines: '^Port #\d+ ''tap489150ca-68'''}
    - {hosts: [gw1], command: [underlay.ip_link, underlay.ip_addr], remove_link: tap489150ca-68}
    - hosts: [controller]
      command: topology.nsdb
      regex: [['\{"name":"tap489150ca-68"[^{}]*\},|,\{"name":"tap489150ca-68"[^{}]*\}(?=\])', '']]
    - {hosts: [compute1], command: overlay.flow_sample, remove_lines: '^in .*(?:fa:16:3e:76:ce:94)', regex: [['\A\d+ of', 8 of]]}
    - {hosts: [gw1], command: overlay.flow_sample, remove_lines: '^in .*(?:fa:16:3e:76:ce:94)', regex: [['\A\d+ of', 11 of]]}
    - hosts: [controller]
      command: topology.nsdb
      nodes: [{kind: changes, id: 489150ca-683a-43cf-89bb-29ec05f5f17b, set: {mtime: 1798778031, owner: 258}}]
    - hosts: [gw1]
      command: vm.libvirt
      stdout: ''
      stderr: |
        ls: cannot open directory /run/libvirt/qemu: Permission denied
      exit_code: 1
      state: failed
    - nova:
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        61b8b002-7575-4198-9b2e-0d2f54ddb95e: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: ACTIVE, host: compute1, unchanged_s: 1800}
        31e60610-ec21-47c3-beee-4f9235a3e438: {status: ACTIVE, host: gw1, unchanged_s: 1800}
        9ea5663c-c713-45a6-a161-b3df9c79b19b: {status: ACTIVE, host: gw1, unchanged_s: 1800}
        319e855b-29ea-4668-b76d-4165bf58ff3b: {status: ACTIVE, host: gw1, unchanged_s: 1800}
  truth: {outcome: incomplete}

selinux-keeps-qemu-from-tap:
  about: SELinux keeps qemu from its tap
  base: lab
  edits:
    - hosts: [compute2]
      command: underlay.security
      regex: [[^Disabled$, '1']]
      append: |
        type=AVC msg=audit(1795598101.412:911): avc:  denied  { relabelfrom } for  pid=7712 comm="qemu-kvm" scontext=system_u:system_r:svirt_t:s0:c12,c345 tcontext=system_u:system_r:ifconfig_t:s0 tclass=tun_socket
  truth: {outcome: faults, says: [qemu]}

server-crashed-last-week:
  about: db2's QEMU ended a week ago. Nova has shown it as SHUTOFF since, and its owner has not started it
  why: no cause; a warning that names it
  guards_against: a port without a running VM is graded as an outage
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - {hosts: [compute1], command: [underlay.ip_link, underlay.ip_addr], remove_link: tap9a56d4f9-e1}
    - {hosts: [compute1], command: overlay.datapath, remove_lines: '^Port #\d+ ''tap9a56d4f9-e1'''}
    - {hosts: [controller], command: topology.nsdb, nodes: [{kind: PortActive, id: 9a56d4f9, remove: true}]}
    - hosts: [controller]
      command: topology.nsdb
      regex: [['\{"name": ?"tap9a56d4f9-e1"[^{}]*\}, ?|, ?\{"name": ?"tap9a56d4f9-e1"[^{}]*\}(?=\])', '']]
    - {hosts: [compute1], command: overlay.flow_sample, remove_lines: '^in .*(?:ee:19:75)', regex: [['\A\d+ of \d+', 7 of 54]]}
    - {hosts: [gw1], command: overlay.flow_sample, remove_lines: '^in .*(?:ee:19:75)', regex: [['\A\d+ of \d+', 18 of 121]]}
    - hosts: [compute1]
      command: vm.libvirt
      regex:
        - ['^(.*61b8b002-7575-4198-9b2e-0d2f54ddb95e.*?"status":)(?:"[^"]*"|null)', '\1null']
        - ['^(.*61b8b002-7575-4198-9b2e-0d2f54ddb95e.*?"reason":)(?:"[^"]*"|null)', '\1null']
        - ['^(.*61b8b002-7575-4198-9b2e-0d2f54ddb95e.*?"process":)(?:"[^"]*"|null)', '\1"none"']
        - ['^(.*61b8b002-7575-4198-9b2e-0d2f54ddb95e.*?"ended":)(?:"[^"]*"|null)', '\1"crashed"']
        - ['^(.*61b8b002-7575-4198-9b2e-0d2f54ddb95e.*?"held":)(?:"[^"]*"|null)', '\1null']
    - {hosts: [controller], command: topology.nsdb, nodes: [{kind: changes, id: 9a56d4f9, set: {mtime: 1798100000}}]}
    - nova:
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        61b8b002-7575-4198-9b2e-0d2f54ddb95e: {status: SHUTOFF, host: compute1, unchanged_s: 600000}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        31e60610-ec21-47c3-beee-4f9235a3e438: {status: ACTIVE, host: gw1, unchanged_s: 3000}
        9ea5663c-c713-45a6-a161-b3df9c79b19b: {status: ACTIVE, host: gw1, unchanged_s: 3000}
        319e855b-29ea-4668-b76d-4165bf58ff3b: {status: ACTIVE, host: gw1, unchanged_s: 3000}
  truth: {outcome: healthy, causes: [], broken: [], says: [db2]}

server-is-being-deleted:
  about: db2 is being deleted; its port was unbound 10 s ago
  why: healthy
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - {hosts: [controller], command: topology.nsdb, nodes: [{kind: Port, id: 9a56d4f9, set: {host_id: null, interface_name: null}}]}
    - hosts: [controller]
      command: topology.nsdb
      regex:
        - - '("name":"compute1","port_ids":\[[^]]*?)(?:"9a56d4f9-e1b1-4f3c-93df-267e56e16a02",|,"9a56d4f9-e1b1-4f3c-93df-267e56e16a02"(?=\]))(?=[^]]*\],"at":\["[^"]*"\]\}[],])'
          - '\1'
    - {hosts: [controller], command: topology.nsdb, nodes: [{kind: PortActive, id: 9a56d4f9, remove: true}]}
    - {hosts: [compute1], command: overlay.datapath, remove_lines: '^Port #\d+ ''(?:tap9a56d4f9-e1)'''}
    - hosts: [compute1]
      command: underlay.ip_link
      regex: [['^(\d+: (?:tap9a56d4f9-e1):.*) master midonet(.*\n.*\n.*\n    )openvswitch_slave ', '\1\2']]
    - {hosts: [compute1], command: overlay.flow_sample, remove_lines: '^in .*(?:ee:19:75)', regex: [['\A\d+ of', 7 of]]}
    - {hosts: [gw1], command: overlay.flow_sample, remove_lines: '^in .*(?:ee:19:75)', regex: [['\A\d+ of', 18 of]]}
    - {hosts: [controller], command: topology.nsdb, nodes: [{kind: changes, id: 9a56d4f9, set: {mtime: 1798778041, owner: 513}}]}
    - nova:
        61b8b002-7575-4198-9b2e-0d2f54ddb95e: {status: ACTIVE, task: deleting, host: compute1, unchanged_s: 15}
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: DELETED}
        319e855b-29ea-4668-b76d-4165bf58ff3b: {status: DELETED}
        31e60610-ec21-47c3-beee-4f9235a3e438: {status: DELETED}
        9ea5663c-c713-45a6-a161-b3df9c79b19b: {status: DELETED}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: DELETED}
  truth: {outcome: healthy, causes: []}

server-with-a-floating-ip-crashed-27-hours-ago:
  about: the QEMU of web2, on the gateway and with a floating IP, was killed 27 hours ago. Nova has shown it as SHUTOFF since
  why: 'no cause: a day has passed. A warning names it'
  guards_against: a port without a running VM is graded as an outage
  base: nova-healthy
  confirmation_rounds: 3
  edits:
    - {hosts: [gw1], command: [underlay.ip_link, underlay.ip_addr], remove_link: tap4904bb54-19}
    - {hosts: [gw1], command: [underlay.resources, underlay.activity], remove_lines: ^/.*/tap4904bb54-19/}
    - {hosts: [gw1], command: underlay.queues, regex: [['^qdisc .* dev tap4904bb54-19 .*\n(?: .*\n)*', '']]}
    - {hosts: [gw1], command: underlay.ip_neigh, remove_lines: ' fa:16:3e:93:bd:80 '}
    - {hosts: [gw1], command: underlay.kernel_log, remove_lines: tap4904bb54-19}
    - {hosts: [gw1], command: overlay.datapath, remove_lines: '^Port #\d+ ''tap4904bb54-19'''}
    - hosts: [gw1]
      command: vm.libvirt
      regex:
        - - ^(.*6327ee33-dc19-4e34-9a3d-387886dfcb3c.*)"status":"running","reason":"booted","process":"S","ended":null(.*)"held":"yes"
          - '\1"status":null,"reason":null,"process":"none","ended":"crashed"\2"held":null'
    - hosts: [192.0.2.10]
      command: topology.nsdb
      regex: [['\{"name": ?"tap4904bb54-19"[^{}]*\}, ?|, ?\{"name": ?"tap4904bb54-19"[^{}]*\}(?=\])', '']]
      nodes: [{kind: PortActive, id: 4904bb54, remove: true}, {kind: changes, id: 4904bb54, set: {mtime: 1798156323}}]
    - nova:
        93a69c96-95e1-4694-b2df-8776033e6f4e: {status: ACTIVE, host: compute1, unchanged_s: 100}
        ff07f526-2a18-4887-abc1-93133a275a13: {status: ACTIVE, host: compute1, unchanged_s: 100}
        6327ee33-dc19-4e34-9a3d-387886dfcb3c: {status: SHUTOFF, host: gw1, unchanged_s: 97200}
        181aa733-18cb-487c-adb2-8baa9654ed6c: {status: ACTIVE, host: gw1, unchanged_s: 100}
  truth: {outcome: healthy, causes: [], broken: [], affected_ports: 0, says_any: [web2, 4904bb54, 6327ee33]}

snapshot-of-an-unbound-server:
  about: db2 has been unbound for half an hour; its owner is taking a snapshot
  why: one cause; db2 is hurt
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - {hosts: [controller], command: topology.nsdb, nodes: [{kind: Port, id: 9a56d4f9, set: {host_id: null, interface_name: null}}]}
    - hosts: [controller]
      command: topology.nsdb
      regex:
        - - '("name":"compute1","port_ids":\[[^]]*?)(?:"9a56d4f9-e1b1-4f3c-93df-267e56e16a02",|,"9a56d4f9-e1b1-4f3c-93df-267e56e16a02"(?=\]))(?=[^]]*\],"at":\["[^"]*"\]\}[],])'
          - '\1'
    - {hosts: [controller], command: topology.nsdb, nodes: [{kind: PortActive, id: 9a56d4f9, remove: true}]}
    - {hosts: [compute1], command: overlay.datapath, remove_lines: '^Port #\d+ ''(?:tap9a56d4f9-e1)'''}
    - hosts: [compute1]
      command: underlay.ip_link
      regex: [['^(\d+: (?:tap9a56d4f9-e1):.*) master midonet(.*\n.*\n.*\n    )openvswitch_slave ', '\1\2']]
    - {hosts: [compute1], command: overlay.flow_sample, remove_lines: '^in .*(?:ee:19:75)', regex: [['\A\d+ of', 7 of]]}
    - {hosts: [gw1], command: overlay.flow_sample, remove_lines: '^in .*(?:ee:19:75)', regex: [['\A\d+ of', 18 of]]}
    - nova:
        61b8b002-7575-4198-9b2e-0d2f54ddb95e: {status: ACTIVE, task: image_uploading, host: compute1, unchanged_s: 20}
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: DELETED}
        319e855b-29ea-4668-b76d-4165bf58ff3b: {status: DELETED}
        31e60610-ec21-47c3-beee-4f9235a3e438: {status: DELETED}
        9ea5663c-c713-45a6-a161-b3df9c79b19b: {status: DELETED}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: DELETED}
  truth: {outcome: faults, most_causes: 1, affected_ports: [9a56d4f9], functions: {connections: broken}}

stopped-server-has-no-domain:
  about: app2 has been SHUTOFF for a week, and its host no longer has its definition; Nova makes that anew at the next start
  why: 'no cause: Nova says that it is stopped'
  guards_against: a port without a running VM is graded as an outage
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - {hosts: [gw1], command: [underlay.ip_link, underlay.ip_addr], remove_link: tapc9d32325-ac}
    - {hosts: [gw1], command: overlay.datapath, remove_lines: '^Port #\d+ ''tapc9d32325-ac'''}
    - {hosts: [controller], command: topology.nsdb, nodes: [{kind: PortActive, id: c9d32325, remove: true}]}
    - hosts: [controller]
      command: topology.nsdb
      regex: [['\{"name": ?"tapc9d32325-ac"[^{}]*\}, ?|, ?\{"name": ?"tapc9d32325-ac"[^{}]*\}(?=\])', '']]
    - {hosts: [compute1], command: overlay.flow_sample, remove_lines: '^in .*(?:51:df:9e)', regex: [['\A\d+ of \d+', 9 of 54]]}
    - {hosts: [gw1], command: overlay.flow_sample, remove_lines: '^in .*(?:51:df:9e)', regex: [['\A\d+ of \d+', 17 of 121]]}
    - {hosts: [gw1], command: vm.libvirt, remove_lines: 9ea5663c-c713-45a6-a161-b3df9c79b19b}
    - {hosts: [controller], command: topology.nsdb, nodes: [{kind: changes, id: c9d32325, set: {mtime: 1798100000}}]}
    - nova:
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        61b8b002-7575-4198-9b2e-0d2f54ddb95e: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        31e60610-ec21-47c3-beee-4f9235a3e438: {status: ACTIVE, host: gw1, unchanged_s: 3000}
        9ea5663c-c713-45a6-a161-b3df9c79b19b: {status: SHUTOFF, host: gw1, unchanged_s: 600000}
        319e855b-29ea-4668-b76d-4165bf58ff3b: {status: ACTIVE, host: gw1, unchanged_s: 3000}
  truth: {outcome: healthy, causes: [], broken: []}

stuck-migration-of-an-edited-port:
  about: the migration of a1 has cut it off for six minutes; Neutron wrote its port 40 s ago
  why: one cause, whose fix binds nothing
  guards_against: the account takes a weak sign for an answer
  base: nova-migration-stuck
  edits:
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: changes, id: 0b803ea5, set: {mtime: 1798698635, owner: 258}}]}
  truth: {outcome: faults, most_causes: 1, affected_ports: [0b803ea5], no_fix_says: [--bind-port]}

two-fresh-crashes-beside-an-old-one:
  about: app2 crashed 12 days ago and db1 five hours ago; Nova shows both as SHUTOFF. app1 on compute1 has just crashed, and Nova still shows it as ACTIVE, unchanged for 40 days
  why: 'db1 and app1 are affected: one crash is recent, and Nova means the other VM to run. app2 is not'
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - {hosts: [gw1], command: [underlay.ip_link, underlay.ip_addr], remove_link: tapc9d32325-ac}
    - {hosts: [gw1], command: [underlay.resources, underlay.activity], remove_lines: ^/.*/tapc9d32325-ac/}
    - {hosts: [gw1], command: underlay.queues, regex: [['^qdisc .* dev tapc9d32325-ac .*\n(?: .*\n)*', '']]}
    - {hosts: [gw1], command: underlay.ip_neigh, remove_lines: ' fa:16:3e:51:df:9e '}
    - {hosts: [gw1], command: overlay.datapath, remove_lines: '^Port #\d+ ''tapc9d32325-ac''', regex: [['^port 11 drops.*\n', '']]}
    - {hosts: [compute1], command: overlay.flow_sample, remove_lines: '^in .*fa:16:3e:51:df:9e', regex: [['\A\d+ of', 9 of]]}
    - {hosts: [gw1], command: overlay.flow_sample, remove_lines: '^in .*fa:16:3e:51:df:9e', regex: [['\A\d+ of', 17 of]]}
    - hosts: [gw1]
      command: vm.libvirt
      regex:
        - - ^(.*9ea5663c-c713-45a6-a161-b3df9c79b19b.*)"status":"running","reason":"booted","process":"S","ended":null(.*)"held":"yes"
          - '\1"status":null,"reason":null,"process":"none","ended":"crashed"\2"held":null'
    - hosts: [controller]
      command: topology.nsdb
      regex: [['\{"name": ?"tapc9d32325-ac"[^{}]*\}, ?|, ?\{"name": ?"tapc9d32325-ac"[^{}]*\}(?=\])', '']]
      nodes: [{kind: PortActive, id: c9d32325, remove: true}, {kind: changes, id: c9d32325, set: {mtime: 1797309251}}]
    - {hosts: [gw1], command: [underlay.ip_link, underlay.ip_addr], remove_link: tap13b4ab58-fa}
    - {hosts: [gw1], command: [underlay.resources, underlay.activity], remove_lines: ^/.*/tap13b4ab58-fa/}
    - {hosts: [gw1], command: underlay.queues, regex: [['^qdisc .* dev tap13b4ab58-fa .*\n(?: .*\n)*', '']]}
    - {hosts: [gw1], command: overlay.datapath, remove_lines: '^Port #\d+ ''tap13b4ab58-fa'''}
    - {hosts: [compute1], command: overlay.flow_sample, remove_lines: '^in .*fa:16:3e:ee:38:65', regex: [['\A\d+ of', 8 of]]}
    - {hosts: [gw1], command: overlay.flow_sample, remove_lines: '^in .*fa:16:3e:ee:38:65', regex: [['\A\d+ of', 14 of]]}
    - hosts: [gw1]
      command: vm.libvirt
      regex:
        - - ^(.*319e855b-29ea-4668-b76d-4165bf58ff3b.*)"status":"running","reason":"booted","process":"S","ended":null(.*)"held":"yes"
          - '\1"status":null,"reason":null,"process":"none","ended":"crashed"\2"held":null'
    - hosts: [controller]
      command: topology.nsdb
      regex: [['\{"name": ?"tap13b4ab58-fa"[^{}]*\}, ?|, ?\{"name": ?"tap13b4ab58-fa"[^{}]*\}(?=\])', '']]
      nodes: [{kind: PortActive, id: 13b4ab58, remove: true}, {kind: changes, id: 13b4ab58, set: {mtime: 1798328051}}]
    - {hosts: [compute1], command: [underlay.ip_link, underlay.ip_addr], remove_link: tap458a3563-3d}
    - {hosts: [compute1], command: [underlay.resources, underlay.activity], remove_lines: ^/.*/tap458a3563-3d/}
    - {hosts: [compute1], command: underlay.queues, regex: [['^qdisc .* dev tap458a3563-3d .*\n(?: .*\n)*', '']]}
    - {hosts: [compute1], command: underlay.ip_neigh, remove_lines: ' fa:16:3e:59:15:c7 '}
    - {hosts: [compute1], command: overlay.datapath, remove_lines: '^Port #\d+ ''tap458a3563-3d'''}
    - {hosts: [compute1], command: overlay.flow_sample, remove_lines: '^in .*fa:16:3e:59:15:c7', regex: [['\A\d+ of', 7 of]]}
    - {hosts: [gw1], command: overlay.flow_sample, remove_lines: '^in .*fa:16:3e:59:15:c7', regex: [['\A\d+ of', 13 of]]}
    - hosts: [compute1]
      command: vm.libvirt
      regex:
        - - ^(.*ebc25a26-c6af-463a-8f69-4c103105e0f9.*)"status":"running","reason":"booted","process":"S","ended":null(.*)"held":"yes"
          - '\1"status":null,"reason":null,"process":"none","ended":"crashed"\2"held":null'
    - hosts: [controller]
      command: topology.nsdb
      regex: [['\{"name": ?"tap458a3563-3d"[^{}]*\}, ?|, ?\{"name": ?"tap458a3563-3d"[^{}]*\}(?=\])', '']]
      nodes: [{kind: PortActive, id: 458a3563, remove: true}, {kind: changes, id: 458a3563, set: {mtime: 1794890051}}]
    - nova:
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: ACTIVE, host: compute1, unchanged_s: 2000}
        61b8b002-7575-4198-9b2e-0d2f54ddb95e: {status: ACTIVE, host: compute1, unchanged_s: 2000}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: ACTIVE, host: compute1, unchanged_s: 3456000}
        31e60610-ec21-47c3-beee-4f9235a3e438: {status: ACTIVE, host: gw1, unchanged_s: 2000}
        9ea5663c-c713-45a6-a161-b3df9c79b19b: {status: SHUTOFF, host: gw1, unchanged_s: 1036800}
        319e855b-29ea-4668-b76d-4165bf58ff3b: {status: SHUTOFF, host: gw1, unchanged_s: 18000}
  truth: {outcome: faults, affected_ports: [13b4ab58, 458a3563]}

two-taps-discard-everything-and-the-third-half:
  about: all three guests of gw1 run. The taps of web2 and db1 have stopped in both directions and discard all that they are given; app2's discards half. The uplink works
  why: a cause on gw1 for its three VMs, as when all three lose half
  guards_against: total loss is graded below partial loss
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [0]
      rounds: [1]
      link_counters: {tap489150ca-68: {rx_bytes: 145719, rx_packets: 1938}}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [0]
      rounds: [1]
      link_counters: {tap489150ca-68: {tx_bytes: 154528, tx_packets: 2248, tx_dropped: 630}}
    - hosts: [gw1]
      command: overlay.datapath
      readings: [0]
      rounds: [1]
      port_counters: {tap489150ca-68: {rxPackets: 1938, txPackets: 2248, rxBytes: 145719, txBytes: 154528, txDropped: 630}}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [0]
      rounds: [2]
      link_counters: {tap489150ca-68: {rx_bytes: 145719, rx_packets: 1938}}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [0]
      rounds: [2]
      link_counters: {tap489150ca-68: {tx_bytes: 154528, tx_packets: 2248, tx_dropped: 840}}
    - hosts: [gw1]
      command: overlay.datapath
      readings: [0]
      rounds: [2]
      port_counters: {tap489150ca-68: {rxPackets: 1938, txPackets: 2248, rxBytes: 145719, txBytes: 154528, txDropped: 840}}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [1]
      rounds: [1]
      link_counters: {tap489150ca-68: {rx_bytes: 145719, rx_packets: 1938}}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [1]
      rounds: [1]
      link_counters: {tap489150ca-68: {tx_bytes: 154528, tx_packets: 2248, tx_dropped: 1050}}
    - hosts: [gw1]
      command: overlay.datapath
      readings: [1]
      rounds: [1]
      port_counters: {tap489150ca-68: {rxPackets: 1938, txPackets: 2248, rxBytes: 145719, txBytes: 154528, txDropped: 1050}}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [1]
      rounds: [2]
      link_counters: {tap489150ca-68: {rx_bytes: 145719, rx_packets: 1938}}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [1]
      rounds: [2]
      link_counters: {tap489150ca-68: {tx_bytes: 154528, tx_packets: 2248, tx_dropped: 1260}}
    - hosts: [gw1]
      command: overlay.datapath
      readings: [1]
      rounds: [2]
      port_counters: {tap489150ca-68: {rxPackets: 1938, txPackets: 2248, rxBytes: 145719, txBytes: 154528, txDropped: 1260}}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [2]
      rounds: [1]
      link_counters: {tap489150ca-68: {rx_bytes: 145719, rx_packets: 1938}}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [2]
      rounds: [1]
      link_counters: {tap489150ca-68: {tx_bytes: 154528, tx_packets: 2248, tx_dropped: 1470}}
    - hosts: [gw1]
      command: overlay.datapath
      readings: [2]
      rounds: [1]
      port_counters: {tap489150ca-68: {rxPackets: 1938, txPackets: 2248, rxBytes: 145719, txBytes: 154528, txDropped: 1470}}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [2]
      rounds: [2]
      link_counters: {tap489150ca-68: {rx_bytes: 145719, rx_packets: 1938}}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [2]
      rounds: [2]
      link_counters: {tap489150ca-68: {tx_bytes: 154528, tx_packets: 2248, tx_dropped: 1680}}
    - hosts: [gw1]
      command: overlay.datapath
      readings: [2]
      rounds: [2]
      port_counters: {tap489150ca-68: {rxPackets: 1938, txPackets: 2248, rxBytes: 145719, txBytes: 154528, txDropped: 1680}}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [3]
      rounds: [1]
      link_counters: {tap489150ca-68: {rx_bytes: 145719, rx_packets: 1938}}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [3]
      rounds: [1]
      link_counters: {tap489150ca-68: {tx_bytes: 154528, tx_packets: 2248, tx_dropped: 1890}}
    - hosts: [gw1]
      command: overlay.datapath
      readings: [3]
      rounds: [1]
      port_counters: {tap489150ca-68: {rxPackets: 1938, txPackets: 2248, rxBytes: 145719, txBytes: 154528, txDropped: 1890}}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [3]
      rounds: [2]
      link_counters: {tap489150ca-68: {rx_bytes: 145719, rx_packets: 1938}}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [3]
      rounds: [2]
      link_counters: {tap489150ca-68: {tx_bytes: 154528, tx_packets: 2248, tx_dropped: 2100}}
    - hosts: [gw1]
      command: overlay.datapath
      readings: [3]
      rounds: [2]
      port_counters: {tap489150ca-68: {rxPackets: 1938, txPackets: 2248, rxBytes: 145719, txBytes: 154528, txDropped: 2100}}
    - {hosts: [gw1], command: overlay.flow_sample, remove_lines: '^in 10 ', regex: [['\A\d+ of', 14 of]]}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [0]
      rounds: [1]
      link_counters: {tap13b4ab58-fa: {rx_bytes: 55803, rx_packets: 694}}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [0]
      rounds: [1]
      link_counters: {tap13b4ab58-fa: {tx_bytes: 56449, tx_packets: 751, tx_dropped: 360}}
    - hosts: [gw1]
      command: overlay.datapath
      readings: [0]
      rounds: [1]
      port_counters: {tap13b4ab58-fa: {rxPackets: 694, txPackets: 751, rxBytes: 55803, txBytes: 56449, txDropped: 360}}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [0]
      rounds: [2]
      link_counters: {tap13b4ab58-fa: {rx_bytes: 55803, rx_packets: 694}}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [0]
      rounds: [2]
      link_counters: {tap13b4ab58-fa: {tx_bytes: 56449, tx_packets: 751, tx_dropped: 480}}
    - hosts: [gw1]
      command: overlay.datapath
      readings: [0]
      rounds: [2]
      port_counters: {tap13b4ab58-fa: {rxPackets: 694, txPackets: 751, rxBytes: 55803, txBytes: 56449, txDropped: 480}}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [1]
      rounds: [1]
      link_counters: {tap13b4ab58-fa: {rx_bytes: 55803, rx_packets: 694}}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [1]
      rounds: [1]
      link_counters: {tap13b4ab58-fa: {tx_bytes: 56449, tx_packets: 751, tx_dropped: 600}}
    - hosts: [gw1]
      command: overlay.datapath
      readings: [1]
      rounds: [1]
      port_counters: {tap13b4ab58-fa: {rxPackets: 694, txPackets: 751, rxBytes: 55803, txBytes: 56449, txDropped: 600}}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [1]
      rounds: [2]
      link_counters: {tap13b4ab58-fa: {rx_bytes: 55803, rx_packets: 694}}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [1]
      rounds: [2]
      link_counters: {tap13b4ab58-fa: {tx_bytes: 56449, tx_packets: 751, tx_dropped: 720}}
    - hosts: [gw1]
      command: overlay.datapath
      readings: [1]
      rounds: [2]
      port_counters: {tap13b4ab58-fa: {rxPackets: 694, txPackets: 751, rxBytes: 55803, txBytes: 56449, txDropped: 720}}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [2]
      rounds: [1]
      link_counters: {tap13b4ab58-fa: {rx_bytes: 55803, rx_packets: 694}}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [2]
      rounds: [1]
      link_counters: {tap13b4ab58-fa: {tx_bytes: 56449, tx_packets: 751, tx_dropped: 840}}
    - hosts: [gw1]
      command: overlay.datapath
      readings: [2]
      rounds: [1]
      port_counters: {tap13b4ab58-fa: {rxPackets: 694, txPackets: 751, rxBytes: 55803, txBytes: 56449, txDropped: 840}}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [2]
      rounds: [2]
      link_counters: {tap13b4ab58-fa: {rx_bytes: 55803, rx_packets: 694}}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [2]
      rounds: [2]
      link_counters: {tap13b4ab58-fa: {tx_bytes: 56449, tx_packets: 751, tx_dropped: 960}}
    - hosts: [gw1]
      command: overlay.datapath
      readings: [2]
      rounds: [2]
      port_counters: {tap13b4ab58-fa: {rxPackets: 694, txPackets: 751, rxBytes: 55803, txBytes: 56449, txDropped: 960}}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [3]
      rounds: [1]
      link_counters: {tap13b4ab58-fa: {rx_bytes: 55803, rx_packets: 694}}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [3]
      rounds: [1]
      link_counters: {tap13b4ab58-fa: {tx_bytes: 56449, tx_packets: 751, tx_dropped: 1080}}
    - hosts: [gw1]
      command: overlay.datapath
      readings: [3]
      rounds: [1]
      port_counters: {tap13b4ab58-fa: {rxPackets: 694, txPackets: 751, rxBytes: 55803, txBytes: 56449, txDropped: 1080}}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [3]
      rounds: [2]
      link_counters: {tap13b4ab58-fa: {rx_bytes: 55803, rx_packets: 694}}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [3]
      rounds: [2]
      link_counters: {tap13b4ab58-fa: {tx_bytes: 56449, tx_packets: 751, tx_dropped: 1200}}
    - hosts: [gw1]
      command: overlay.datapath
      readings: [3]
      rounds: [2]
      port_counters: {tap13b4ab58-fa: {rxPackets: 694, txPackets: 751, rxBytes: 55803, txBytes: 56449, txDropped: 1200}}
    - {hosts: [gw1], command: overlay.flow_sample, remove_lines: '^in 8 ', regex: [['\A\d+ of', 12 of]]}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [0]
      rounds: [1]
      link_counters: {tapc9d32325-ac: {rx_bytes: 78036, rx_packets: 514}}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [0]
      rounds: [1]
      link_counters: {tapc9d32325-ac: {tx_bytes: 21306, tx_packets: 257, tx_dropped: 330}}
    - hosts: [gw1]
      command: overlay.datapath
      readings: [0]
      rounds: [1]
      port_counters: {tapc9d32325-ac: {rxPackets: 514, txPackets: 257, rxBytes: 78036, txBytes: 21306, txDropped: 330}}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [0]
      rounds: [2]
      link_counters: {tapc9d32325-ac: {rx_bytes: 86836, rx_packets: 624}}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [0]
      rounds: [2]
      link_counters: {tapc9d32325-ac: {tx_bytes: 30106, tx_packets: 367, tx_dropped: 440}}
    - hosts: [gw1]
      command: overlay.datapath
      readings: [0]
      rounds: [2]
      port_counters: {tapc9d32325-ac: {rxPackets: 624, txPackets: 367, rxBytes: 86836, txBytes: 30106, txDropped: 440}}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [1]
      rounds: [1]
      link_counters: {tapc9d32325-ac: {rx_bytes: 95636, rx_packets: 734}}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [1]
      rounds: [1]
      link_counters: {tapc9d32325-ac: {tx_bytes: 38906, tx_packets: 477, tx_dropped: 550}}
    - hosts: [gw1]
      command: overlay.datapath
      readings: [1]
      rounds: [1]
      port_counters: {tapc9d32325-ac: {rxPackets: 734, txPackets: 477, rxBytes: 95636, txBytes: 38906, txDropped: 550}}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [1]
      rounds: [2]
      link_counters: {tapc9d32325-ac: {rx_bytes: 104436, rx_packets: 844}}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [1]
      rounds: [2]
      link_counters: {tapc9d32325-ac: {tx_bytes: 47706, tx_packets: 587, tx_dropped: 660}}
    - hosts: [gw1]
      command: overlay.datapath
      readings: [1]
      rounds: [2]
      port_counters: {tapc9d32325-ac: {rxPackets: 844, txPackets: 587, rxBytes: 104436, txBytes: 47706, txDropped: 660}}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [2]
      rounds: [1]
      link_counters: {tapc9d32325-ac: {rx_bytes: 113236, rx_packets: 954}}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [2]
      rounds: [1]
      link_counters: {tapc9d32325-ac: {tx_bytes: 56506, tx_packets: 697, tx_dropped: 770}}
    - hosts: [gw1]
      command: overlay.datapath
      readings: [2]
      rounds: [1]
      port_counters: {tapc9d32325-ac: {rxPackets: 954, txPackets: 697, rxBytes: 113236, txBytes: 56506, txDropped: 770}}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [2]
      rounds: [2]
      link_counters: {tapc9d32325-ac: {rx_bytes: 122036, rx_packets: 1064}}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [2]
      rounds: [2]
      link_counters: {tapc9d32325-ac: {tx_bytes: 65306, tx_packets: 807, tx_dropped: 880}}
    - hosts: [gw1]
      command: overlay.datapath
      readings: [2]
      rounds: [2]
      port_counters: {tapc9d32325-ac: {rxPackets: 1064, txPackets: 807, rxBytes: 122036, txBytes: 65306, txDropped: 880}}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [3]
      rounds: [1]
      link_counters: {tapc9d32325-ac: {rx_bytes: 130836, rx_packets: 1174}}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [3]
      rounds: [1]
      link_counters: {tapc9d32325-ac: {tx_bytes: 74106, tx_packets: 917, tx_dropped: 990}}
    - hosts: [gw1]
      command: overlay.datapath
      readings: [3]
      rounds: [1]
      port_counters: {tapc9d32325-ac: {rxPackets: 1174, txPackets: 917, rxBytes: 130836, txBytes: 74106, txDropped: 990}}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [3]
      rounds: [2]
      link_counters: {tapc9d32325-ac: {rx_bytes: 139636, rx_packets: 1284}}
    - hosts: [gw1]
      command: underlay.ip_link
      readings: [3]
      rounds: [2]
      link_counters: {tapc9d32325-ac: {tx_bytes: 82906, tx_packets: 1027, tx_dropped: 1100}}
    - hosts: [gw1]
      command: overlay.datapath
      readings: [3]
      rounds: [2]
      port_counters: {tapc9d32325-ac: {rxPackets: 1284, txPackets: 1027, rxBytes: 139636, txBytes: 82906, txDropped: 1100}}
    - nova:
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: ACTIVE, host: compute1, unchanged_s: 2000}
        61b8b002-7575-4198-9b2e-0d2f54ddb95e: {status: ACTIVE, host: compute1, unchanged_s: 2000}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: ACTIVE, host: compute1, unchanged_s: 2000}
        31e60610-ec21-47c3-beee-4f9235a3e438: {status: ACTIVE, host: gw1, unchanged_s: 2000}
        9ea5663c-c713-45a6-a161-b3df9c79b19b: {status: ACTIVE, host: gw1, unchanged_s: 2000}
        319e855b-29ea-4668-b76d-4165bf58ff3b: {status: ACTIVE, host: gw1, unchanged_s: 2000}
  truth: {outcome: faults, causes: ['*@gw1'], affected_ports: [489150ca, 13b4ab58, c9d32325]}

two-vms-cut-off-beside-a-stopped-one:
  about: after a restart of compute04, one running VM is unbound, one is not in the datapath, and one server stays stopped
  why: the two running VMs are affected, and the stopped one is not
  guards_against: nothing asks of each running VM whether it has its network
  base:
    hosts: 14
    decoys: false
    confirms: false
    changes:
      - {host: compute04, set: vms.1.bound, to: false}
      - {host: compute04, set: vms.3.in_datapath, to: false}
      - {host: compute04, set: vms.5.guest, to: stopped}
      - {host: compute04, set: vms.5.exists, to: false}
      - {host: compute04, set: vms.5.carrier, to: false}
  truth: {outcome: faults, causes: ['*@compute04'], most_causes: 2, affected_ports: 2, says: [1df40663-9e, 35a3d8b1-3e]}

unbound-server-beside-a-leftover-port:
  about: web1 runs unbound; the port of db2, which was deleted, is still bound
  why: one cause, for web1 only
  guards_against: a port without a running VM is graded as an outage
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - {hosts: [compute1], command: [underlay.ip_link, underlay.ip_addr], remove_link: tap9a56d4f9-e1}
    - {hosts: [compute1], command: overlay.datapath, remove_lines: '^Port #\d+ ''tap9a56d4f9-e1'''}
    - {hosts: [controller], command: topology.nsdb, nodes: [{kind: PortActive, id: 9a56d4f9, remove: true}]}
    - hosts: [controller]
      command: topology.nsdb
      regex: [['\{"name": ?"tap9a56d4f9-e1"[^{}]*\}, ?|, ?\{"name": ?"tap9a56d4f9-e1"[^{}]*\}(?=\])', '']]
    - {hosts: [compute1], command: overlay.flow_sample, remove_lines: '^in .*(?:ee:19:75)', regex: [['\A\d+ of \d+', 7 of 54]]}
    - {hosts: [gw1], command: overlay.flow_sample, remove_lines: '^in .*(?:ee:19:75)', regex: [['\A\d+ of \d+', 18 of 121]]}
    - {hosts: [compute1], command: vm.libvirt, remove_lines: 61b8b002-7575-4198-9b2e-0d2f54ddb95e}
    - {hosts: [controller], command: topology.nsdb, nodes: [{kind: changes, id: 9a56d4f9, set: {mtime: 1798100000}}]}
    - {hosts: [controller], command: topology.nsdb, nodes: [{kind: Port, id: fa8ea9d7, set: {host_id: null, interface_name: null}}]}
    - hosts: [controller]
      command: topology.nsdb
      regex: [['("name": ?"compute1", ?"port_ids": ?\[[^]]*?)(?:"fa8ea9d7[^"]*", ?|, ?"fa8ea9d7[^"]*"(?=\]))', '\1']]
    - {hosts: [controller], command: topology.nsdb, nodes: [{kind: PortActive, id: fa8ea9d7, remove: true}]}
    - {hosts: [compute1], command: overlay.datapath, remove_lines: '^Port #\d+ ''tapfa8ea9d7-41'''}
    - hosts: [compute1]
      command: underlay.ip_link
      regex: [['^(\d+: tapfa8ea9d7-41:.*) master midonet(.*\n.*\n.*\n    )openvswitch_slave ', '\1\2']]
    - {hosts: [compute1], command: overlay.flow_sample, remove_lines: '^in .*af:95:d2', regex: [['\A\d+ of', 2 of]]}
    - {hosts: [gw1], command: overlay.flow_sample, remove_lines: '^in .*af:95:d2', regex: [['\A\d+ of', 13 of]]}
    - nova:
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        31e60610-ec21-47c3-beee-4f9235a3e438: {status: ACTIVE, host: gw1, unchanged_s: 3000}
        9ea5663c-c713-45a6-a161-b3df9c79b19b: {status: ACTIVE, host: gw1, unchanged_s: 3000}
        319e855b-29ea-4668-b76d-4165bf58ff3b: {status: ACTIVE, host: gw1, unchanged_s: 3000}
        61b8b002-7575-4198-9b2e-0d2f54ddb95e: {status: DELETED}
  truth: {outcome: faults, most_causes: 1, affected_ports: [fa8ea9d7]}

unproven-vm-has-a-warning:
  about: libvirt of compute1 is unread, and the tap of db2 is gone; Neutron has its port in ERROR, which is a warning
  why: not green, as without that warning
  guards_against: the account takes a weak sign for an answer
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - hosts: [compute1]
      command: vm.libvirt
      stdout: ''
      stderr: |
        ls: cannot open directory /run/libvirt/qemu: Permission denied
      exit_code: 1
      state: failed
    - {hosts: [compute1], command: [underlay.ip_link, underlay.ip_addr], remove_link: tap9a56d4f9-e1}
    - {hosts: [compute1], command: overlay.datapath, remove_lines: '^Port #\d+ ''tap9a56d4f9-e1'''}
    - {hosts: [controller], command: topology.nsdb, nodes: [{kind: PortActive, id: 9a56d4f9, remove: true}]}
    - {hosts: [compute1], command: overlay.flow_sample, remove_lines: '^in .*(?:ee:19:75)', regex: [['\A\d+ of', 7 of]]}
    - {hosts: [gw1], command: overlay.flow_sample, remove_lines: '^in .*(?:ee:19:75)', regex: [['\A\d+ of', 18 of]]}
    - hosts: [controller]
      command: topology.neutron
      regex: [['"status":"ACTIVE"(,"binding:host_id":"compute1"[^{]*"mac_address":"fa:16:3e:ee:19:75")', '"status":"ERROR"\1']]
    - nova:
        61b8b002-7575-4198-9b2e-0d2f54ddb95e: {status: ACTIVE, host: compute1, unchanged_s: 3000}
        1e5d8624-edb6-4552-b108-b60b2b50dc71: {status: DELETED}
        319e855b-29ea-4668-b76d-4165bf58ff3b: {status: DELETED}
        31e60610-ec21-47c3-beee-4f9235a3e438: {status: DELETED}
        9ea5663c-c713-45a6-a161-b3df9c79b19b: {status: DELETED}
        ebc25a26-c6af-463a-8f69-4c103105e0f9: {status: DELETED}
  truth: {outcome: incomplete}

two-taps-discard-everything-and-the-third-is-idle:
  about: no tap of compute1 passes a packet, and two discard all that they are given
  base: demo-healthy
  edits:
    - hosts: [compute1]
      command: underlay.ip_link
      link_counters:
        tapfa8ea9d7-41: {rx_packets: 2000, tx_packets: 2000}
        tap458a3563-3d: {rx_packets: 2000, tx_packets: 2000}
        tap9a56d4f9-e1: {rx_packets: 2000, tx_packets: 2000}
    - hosts: [compute1]
      command: underlay.ip_link
      rounds: [2]
      link_counters: {tapfa8ea9d7-41: {tx_dropped: 150}, tap458a3563-3d: {tx_dropped: 120}}
  truth: {outcome: faults, causes: [underlay.packets.discarded@compute1]}

two-guests-hang-beside-a-working-one:
  about: two taps of compute1 discard all that they are given, and the third passes packets
  base: demo-healthy
  edits:
    - hosts: [compute1]
      command: underlay.ip_link
      link_counters:
        tapfa8ea9d7-41: {rx_packets: 2000, tx_packets: 2000}
        tap458a3563-3d: {rx_packets: 2000, tx_packets: 2000}
    - hosts: [compute1]
      command: underlay.ip_link
      rounds: [2]
      link_counters: {tapfa8ea9d7-41: {tx_dropped: 150}, tap458a3563-3d: {tx_dropped: 120}}
  truth: {outcome: healthy, causes: []}
