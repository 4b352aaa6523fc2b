---
# Counters of lost packets on the hops inside a host, and the counts that are no loss.

uplink-drops-a-third:
  about: gw1's uplink drops 90 of 285 incoming packets in every sample
  why: a cause on gw1
  guards_against: a loss below 100 packets is never reported, however large its share
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - hosts: [gw1]
      command: underlay.ip_link
      rounds: [2]
      link_counters:
        eth1: {rx_bytes: 220287, rx_packets: 3813, rx_dropped: 90}
    - hosts: [gw1]
      command: overlay.datapath
      rounds: [2]
      port_counters:
        eth1: {rxPackets: 3853, rxBytes: 222586, rxDropped: 90}
  truth:
    outcome: faults
    causes: [underlay.link.drops@gw1]

every-tap-of-a-quiet-host-discards-all:
  about: all three taps of compute1 have stopped, and each discards 60 packets in every sample
  why: a cause on compute1, as with 150 each
  guards_against: a loss below 100 packets is never reported, however large its share
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - hosts: [compute1]
      command: underlay.ip_link
      rounds: [2]
      link_counters:
        tapfa8ea9d7-41: {rx_bytes: 127534, rx_packets: 1737, tx_bytes: 127316, tx_packets: 1806, tx_dropped: 60}
    - hosts: [compute1]
      command: overlay.datapath
      rounds: [2]
      port_counters:
        tapfa8ea9d7-41: {rxPackets: 1764, rxBytes: 129463, txPackets: 1833, txBytes: 129226, txDropped: 60}
    - hosts: [compute1]
      command: underlay.ip_link
      rounds: [2]
      link_counters:
        tap9a56d4f9-e1: {rx_bytes: 57017, rx_packets: 833, tx_bytes: 61901, tx_packets: 780, tx_dropped: 60}
    - hosts: [compute1]
      command: overlay.datapath
      rounds: [2]
      port_counters:
        tap9a56d4f9-e1: {rxPackets: 838, rxBytes: 57355, txPackets: 785, txBytes: 62306, txDropped: 60}
    - hosts: [compute1]
      command: underlay.ip_link
      rounds: [2]
      link_counters:
        tap458a3563-3d: {rx_bytes: 46667, rx_packets: 576, tx_bytes: 39841, tx_packets: 486, tx_dropped: 60}
    - hosts: [compute1]
      command: overlay.datapath
      rounds: [2]
      port_counters:
        tap458a3563-3d: {rxPackets: 583, rxBytes: 47177, txPackets: 493, txBytes: 40379, txDropped: 60}
    - hosts: [compute1]
      command: overlay.flow_sample
      regex:
        - ['^in .*(?:af:95:d2|ee:19:75|59:15:c7).*\n', '']
        - [\A\d+ of, 0 of]
    - hosts: [gw1]
      command: overlay.flow_sample
      regex:
        - ['^in .*(?:af:95:d2|ee:19:75|59:15:c7).*\n', '']
        - [\A\d+ of, 10 of]
  truth:
    outcome: faults
    causes: [underlay.packets.discarded@compute1]

checksums-spoil-a-quarter:
  about: compute1 discards 40 of the 179 tunnel packets from gw1 for a wrong checksum, in every sample; pings pass
  why: a cause
  guards_against: a loss below 100 packets is never reported, however large its share
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - hosts: [compute1]
      command: underlay.activity
      rounds: [2]
      regex:
        - ['Udp: 4636 27 0 1233 0 0 0', 'Udp: 4596 27 40 1233 0 0 40']
    - hosts: [compute1]
      command: underlay.ip_link
      rounds: [2]
      link_counters:
        tnvxlan-overlay: {rx_bytes: 263163, rx_packets: 3353}
    - hosts: [compute1]
      command: overlay.datapath
      rounds: [2]
      port_counters:
        tnvxlan-overlay: {rxPackets: 3397, rxBytes: 266555}
    - hosts: [compute1]
      command: overlay.datapath
      rounds: [2]
      regex:
        - [from 3 470 34941, from 3 436 32400]
  truth:
    outcome: faults
    causes: [underlay.packets.discarded@compute1]

quiet-uplink-drops-announcements:
  about: gw1's uplink counts 22 frames of the switch's own protocols as dropped in every sample, beside 195 that it passes
  why: healthy
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - hosts: [gw1]
      command: underlay.ip_link
      rounds: [2]
      link_counters:
        eth1: {rx_bytes: 220287, rx_packets: 3813, rx_dropped: 22}
    - hosts: [gw1]
      command: overlay.datapath
      rounds: [2]
      port_counters:
        eth1: {rxPackets: 3853, rxBytes: 222586, rxDropped: 22}
  truth:
    outcome: healthy
    causes: []

quiet-link-drops-many-announcements:
  about: compute1's eth0 drops 120 incoming frames in every sample, and counts as many multicast frames
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - hosts: [compute1]
      command: underlay.ip_link
      rounds: [2]
      link_counters:
        eth0: {rx_dropped: 120, rx_mcast: 120}
  truth: {outcome: healthy, causes: []}

quiet-link-drops-unicast:
  about: the same drops, without any multicast
  base: demo-healthy
  confirmation_rounds: 3
  edits:
    - hosts: [compute1]
      command: underlay.ip_link
      rounds: [2]
      link_counters:
        eth0: {rx_dropped: 120, rx_mcast: 0}
  truth: {outcome: faults, causes: [underlay.link.drops@compute1]}

quiet-uplink-misses-a-fifth:
  about: the card of gw1's uplink misses 38 of 195 frames, which is less than one a second
  base: demo-healthy
  edits:
    - hosts: [gw1]
      command: underlay.ip_link
      rounds: [2]
      regex: [['^(\d+: eth1[:@].*\n(?: .*\n)*?    RX: +bytes.*\n) *\d+ +\d+ +\d+ +\d+ +\d+', '\g<1>        215677 3775 0 0 38']]
  truth: {outcome: faults, causes: [underlay.link.drops@gw1]}
