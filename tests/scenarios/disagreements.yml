---
# Hosts, NSDB and Neutron are read at different times, so a disagreement counts only if it persists. Each false alarm is paired with a
# real fault. The VM is web1 on compute1, and its port is ea60cddb. The host 192.0.2.10 reads NSDB and Neutron.

vm-boots-after-collection:
  about: a VM has a port but no tap yet, and has booted by the confirmation round
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - {hosts: [compute1], command: underlay.ip_link, readings: [0], remove_link: tapea60cddb-3f}
    - {hosts: [compute1], command: vm.libvirt, readings: [0], remove_lines: 93a69c96}  # libvirt does not have the VM
  truth: {outcome: healthy, causes: []}

tap-stays-missing:
  about: a VM's tap is still missing in the confirmation round
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - {hosts: [compute1], command: underlay.ip_link, remove_link: tapea60cddb-3f}
    - {hosts: [compute1], command: vm.libvirt, remove_lines: 93a69c96}  # libvirt does not have the VM
  truth: {outcome: faults, causes: [vm.tap.name@*]}

new-vm-stays-out-of-the-datapath:
  about: a VM boots during the run, and its tap is never added to the datapath
  base: nova-healthy
  confirmation_rounds: 2
  edits:
    - {hosts: [compute1], command: underlay.ip_link, readings: [0], remove_link: tapea60cddb-3f}
    - {hosts: [compute1], command: vm.libvirt, readings: [0], remove_lines: 93a69c96}  # libvirt does not have the VM
    - {hosts: [compute1], command: overlay.datapath, readings: [1, 2], remove_lines: tapea60cddb-3f}
  truth: {outcome: faults, causes: [overlay.datapath.bound_ports@*]}

port-keeps-changing:
  about: a port alternates between inactive and unbound, so no round confirms the previous one
  base: nova-healthy
  confirmation_rounds: 3
  edits:
    - {hosts: [192.0.2.10], command: topology.nsdb, readings: [0, 2], nodes: [{kind: PortActive, id: ea60cddb, remove: true}]}
    - hosts: [192.0.2.10]
      command: topology.nsdb
      readings: [1, 3]
      nodes: [{kind: Port, id: ea60cddb, set: {host_id: null, interface_name: null}}]
  truth: {outcome: incomplete, causes: []}

port-was-rewritten-between-two-sightings:
  about: a port is inactive twice, but was written in between, and is active in the end
  base: nova-healthy
  confirmation_rounds: 2
  edits:
    - {hosts: [192.0.2.10], command: topology.nsdb, readings: [0, 1], nodes: [{kind: PortActive, id: ea60cddb, remove: true}]}
    # the port was written 1 s ago
    - hosts: [192.0.2.10]
      command: topology.nsdb
      readings: [1]
      nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798685522, owner: 513}}]
  truth: {outcome: healthy, causes: []}

inactive-port-is-written-all-the-time:
  about: a port is written before every round, and is inactive in all of them
  base: nova-healthy
  confirmation_rounds: 3
  edits:
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: PortActive, id: ea60cddb, remove: true}]}
    # the port was written 4 s ago
    - hosts: [192.0.2.10]
      command: topology.nsdb
      readings: [0]
      nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798685519, owner: 513}}]
    # the port was written 3 s ago
    - hosts: [192.0.2.10]
      command: topology.nsdb
      readings: [1]
      nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798685520, owner: 513}}]
    # the port was written 2 s ago
    - hosts: [192.0.2.10]
      command: topology.nsdb
      readings: [2]
      nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798685521, owner: 513}}]
    # the port was written 1 s ago
    - hosts: [192.0.2.10]
      command: topology.nsdb
      readings: [3]
      nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798685522, owner: 513}}]
  truth: {outcome: faults, causes: [agent.bindings.port_active@*]}

host-does-not-respond-again:
  about: a port is inactive, and its host does not respond in the confirmation round
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - {hosts: [192.0.2.10], command: topology.nsdb, readings: [0], nodes: [{kind: PortActive, id: ea60cddb, remove: true}]}
    - {unreachable: [compute1], readings: [1]}
  truth: {outcome: incomplete, causes: []}

nsdb-cannot-be-read-again:
  about: a port is inactive, and the host that reads NSDB does not respond in the confirmation round
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - {hosts: [192.0.2.10], command: topology.nsdb, readings: [0], nodes: [{kind: PortActive, id: ea60cddb, remove: true}]}
    - {unreachable: [192.0.2.10], readings: [1]}
  truth: {outcome: incomplete, causes: []}

datapath-cannot-be-read-again:
  about: a tap is missing from the datapath, which cannot be listed in the confirmation round
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - {hosts: [compute1], command: overlay.datapath, readings: [0], remove_lines: tapea60cddb-3f}
    - {hosts: [compute1], command: overlay.datapath, readings: [1], stdout: ''}
  truth: {outcome: incomplete, causes: []}

port-fails-during-the-confirmation:
  about: a torn snapshot causes confirmation rounds, and a port is unbound in all of them
  base: nova-healthy
  confirmation_rounds: 3
  edits:
    # NSDB was written while it was read
    - {hosts: [192.0.2.10], command: topology.nsdb, readings: [0], regex: [['"changing":', '"overlaps_writes": true, "changing":']]}
    # a wrong NAT rule
    - {hosts: [192.0.2.10], command: topology.nsdb, readings: [0], regex: [['"nw_(start|end)":"10.0.1.11"', '"nw_\1":"10.0.1.99"']]}
    - hosts: [192.0.2.10]
      command: topology.nsdb
      readings: [1, 2, 3]
      nodes: [{kind: Port, id: ea60cddb, set: {host_id: null, interface_name: null}}]
  truth: {outcome: faults, causes: [topology.port.bound@*]}

vm-stops-twice-during-the-confirmation:
  about: a port is inactive in two rounds while its tap is still in the datapath, and is active in the last
  base: nova-healthy
  confirmation_rounds: 3
  edits:
    # NSDB was written while it was read
    - {hosts: [192.0.2.10], command: topology.nsdb, readings: [0], regex: [['"changing":', '"overlaps_writes": true, "changing":']]}
    # a wrong NAT rule
    - {hosts: [192.0.2.10], command: topology.nsdb, readings: [0], regex: [['"nw_(start|end)":"10.0.1.11"', '"nw_\1":"10.0.1.99"']]}
    - {hosts: [192.0.2.10], command: topology.nsdb, readings: [1, 2], nodes: [{kind: PortActive, id: ea60cddb, remove: true}]}
  truth: {outcome: healthy, causes: []}

rewritten-port-fails-in-the-last-two-rounds:
  about: a tap is out of the datapath in the last two rounds, but its port was written between them
  base: nova-healthy
  confirmation_rounds: 3
  edits:
    # NSDB was written while it was read
    - {hosts: [192.0.2.10], command: topology.nsdb, readings: [0], regex: [['"changing":', '"overlaps_writes": true, "changing":']]}
    # a wrong NAT rule
    - {hosts: [192.0.2.10], command: topology.nsdb, readings: [0], regex: [['"nw_(start|end)":"10.0.1.11"', '"nw_\1":"10.0.1.99"']]}
    - {hosts: [compute1], command: overlay.datapath, readings: [2, 3], remove_lines: tapea60cddb-3f}
    # the port was written 900 s ago
    - hosts: [192.0.2.10]
      command: topology.nsdb
      readings: [2]
      nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798684623, owner: 513}}]
    # the port was written 800 s ago
    - hosts: [192.0.2.10]
      command: topology.nsdb
      readings: [3]
      nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798684723, owner: 513}}]
  truth: {outcome: incomplete, causes: []}

port-fails-in-the-last-round:
  about: a port of a stable cloud becomes unbound in the last round, so no round is left to confirm that
  base: nova-healthy
  confirmation_rounds: 3
  edits:
    # NSDB was written while it was read
    - {hosts: [192.0.2.10], command: topology.nsdb, readings: [0], regex: [['"changing":', '"overlaps_writes": true, "changing":']]}
    # a wrong NAT rule
    - {hosts: [192.0.2.10], command: topology.nsdb, readings: [0], regex: [['"nw_(start|end)":"10.0.1.11"', '"nw_\1":"10.0.1.99"']]}
    - hosts: [192.0.2.10]
      command: topology.nsdb
      readings: [3]
      nodes: [{kind: Port, id: ea60cddb, set: {host_id: null, interface_name: null}}]
  truth: {outcome: incomplete, causes: []}

vms-keep-stopping-after-their-host-was-read:
  about: in two separate rounds a port is inactive while its tap is still in the datapath, as when a VM has just stopped
  base: nova-healthy
  confirmation_rounds: 3
  edits:
    # NSDB was written while it was read
    - {hosts: [192.0.2.10], command: topology.nsdb, readings: [0], regex: [['"changing":', '"overlaps_writes": true, "changing":']]}
    # a wrong NAT rule
    - {hosts: [192.0.2.10], command: topology.nsdb, readings: [0], regex: [['"nw_(start|end)":"10.0.1.11"', '"nw_\1":"10.0.1.99"']]}
    - {hosts: [192.0.2.10], command: topology.nsdb, readings: [1, 3], nodes: [{kind: PortActive, id: ea60cddb, remove: true}]}
  truth: {outcome: healthy, causes: []}

host-and-nsdb-agree-in-the-last-round:
  about: in the last round a port is inactive and its tap is out of the datapath too, which timing does not explain
  base: nova-healthy
  confirmation_rounds: 3
  edits:
    # NSDB was written while it was read
    - {hosts: [192.0.2.10], command: topology.nsdb, readings: [0], regex: [['"changing":', '"overlaps_writes": true, "changing":']]}
    # a wrong NAT rule
    - {hosts: [192.0.2.10], command: topology.nsdb, readings: [0], regex: [['"nw_(start|end)":"10.0.1.11"', '"nw_\1":"10.0.1.99"']]}
    - {hosts: [192.0.2.10], command: topology.nsdb, readings: [1, 3], nodes: [{kind: PortActive, id: ea60cddb, remove: true}]}
    - {hosts: [compute1], command: overlay.datapath, readings: [3], remove_lines: tapea60cddb-3f}
  truth: {outcome: incomplete, causes: []}

torn-snapshot:
  about: a snapshot that overlapped writes has a wrong NAT rule, and the next one does not
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    # NSDB was written while it was read
    - {hosts: [192.0.2.10], command: topology.nsdb, readings: [0], regex: [['"changing":', '"overlaps_writes": true, "changing":']]}
    # a wrong NAT rule
    - {hosts: [192.0.2.10], command: topology.nsdb, readings: [0], regex: [['"nw_(start|end)":"10.0.1.11"', '"nw_\1":"10.0.1.99"']]}
  truth: {outcome: healthy, causes: []}

wrong-nat-rule-in-a-busy-cloud:
  about: two snapshots overlapped writes, and both have the same wrong NAT rule
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    # NSDB was written while it was read
    - {hosts: [192.0.2.10], command: topology.nsdb, regex: [['"changing":', '"overlaps_writes": true, "changing":']]}
    - {hosts: [192.0.2.10], command: topology.nsdb, regex: [['"nw_(start|end)":"10.0.1.11"', '"nw_\1":"10.0.1.99"']]}  # a wrong NAT rule
  truth: {outcome: faults, causes: [topology.translation@*]}

next-snapshot-fills-a-gap:
  about: a rule that was being changed is missing from the first snapshot only
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - {hosts: [192.0.2.10], command: topology.nsdb, readings: [0], nodes: [{kind: Rule, id: 019d0892, remove: true}]}
    # that rule was being changed
    - hosts: [192.0.2.10]
      command: topology.nsdb
      readings: [0]
      regex: [['"changing": ?\[', '"changing":["019d0892-d0b2-4ac1-9859-56f018569200"']]
  truth: {outcome: healthy, causes: []}

two-snapshots-have-a-gap:
  about: a rule that was being changed is missing from two snapshots, and is in the third
  base: nova-healthy
  confirmation_rounds: 2
  edits:
    - {hosts: [192.0.2.10], command: topology.nsdb, readings: [0, 1], nodes: [{kind: Rule, id: 019d0892, remove: true}]}
    # that rule was being changed
    - hosts: [192.0.2.10]
      command: topology.nsdb
      readings: [0, 1]
      regex: [['"changing": ?\[', '"changing":["019d0892-d0b2-4ac1-9859-56f018569200"']]
  truth: {outcome: healthy, causes: []}

mac-table-is-newer-than-the-ports:
  about: a torn snapshot has a MAC entry for a port that it lacks
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    # NSDB was written while it was read
    - {hosts: [192.0.2.10], command: topology.nsdb, readings: [0], regex: [['"changing":', '"overlaps_writes": true, "changing":']]}
    # web1's MAC address points to an ID that is no port
    - hosts: [192.0.2.10]
      command: topology.nsdb
      readings: [0]
      regex: [['(:46:92:64",)"ea60cddb-3f65-48ee-88a0-77fe7e407cdc"', \1"019d0892-d0b2-4ac1-9859-56f018569200"]]
  truth: {outcome: healthy, causes: []}

fault-behind-a-gap:
  about: the first snapshot lacks a rule, and the complete ones after it have a wrong NAT rule
  base: nova-healthy
  confirmation_rounds: 2
  edits:
    - {hosts: [192.0.2.10], command: topology.nsdb, readings: [0], nodes: [{kind: Rule, id: 019d0892, remove: true}]}
    # that rule was being changed
    - hosts: [192.0.2.10]
      command: topology.nsdb
      readings: [0]
      regex: [['"changing": ?\[', '"changing":["019d0892-d0b2-4ac1-9859-56f018569200"']]
    # a wrong NAT rule
    - {hosts: [192.0.2.10], command: topology.nsdb, readings: [1, 2], regex: [['"nw_(start|end)":"10.0.1.11"', '"nw_\1":"10.0.1.99"']]}
  truth: {outcome: faults, causes: [topology.translation@*]}

snapshot-with-a-gap-clears-nothing:
  about: a torn snapshot has a wrong NAT rule, and the next one is incomplete
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    # NSDB was written while it was read
    - {hosts: [192.0.2.10], command: topology.nsdb, readings: [0], regex: [['"changing":', '"overlaps_writes": true, "changing":']]}
    # a wrong NAT rule
    - {hosts: [192.0.2.10], command: topology.nsdb, readings: [0], regex: [['"nw_(start|end)":"10.0.1.11"', '"nw_\1":"10.0.1.99"']]}
    - {hosts: [192.0.2.10], command: topology.nsdb, readings: [1], nodes: [{kind: Rule, id: 019d0892, remove: true}]}
    # that rule was being changed
    - hosts: [192.0.2.10]
      command: topology.nsdb
      readings: [1]
      regex: [['"changing": ?\[', '"changing":["019d0892-d0b2-4ac1-9859-56f018569200"']]
  truth: {outcome: incomplete, causes: []}

packets-were-misdirected-during-a-change:
  about: tunnel packets went to a wrong address just after ports had changed, and no longer do
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    # 900 packets go to an unknown address
    - hosts: [compute1]
      command: overlay.datapath
      readings: [0]
      rounds: [2]
      regex: [[192.0.2.21 to 8 .*, 192.0.2.99 to 8 925 92330 0 114 0 1096052]]
  truth: {outcome: healthy, causes: []}

misdirected-packets-pause:
  about: tunnel packets went to a wrong address and no longer do, but no change explains them
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    # 900 packets go to an unknown address
    - hosts: [compute1]
      command: overlay.datapath
      readings: [0]
      rounds: [2]
      regex: [[192.0.2.21 to 8 .*, 192.0.2.99 to 8 925 92330 0 114 0 1096052]]
    # nothing was written for years
    - {hosts: [192.0.2.10], command: topology.nsdb, readings: [1], nodes: [{kind: changes, set: {mtime: 1}}]}
  truth: {outcome: faults, causes: [overlay.tunnel.destination@*]}

neutron-was-ahead:
  about: Neutron has another MAC address than MidoNet, but they agree in the confirmation round
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - {hosts: [192.0.2.10], command: topology.neutron, readings: [0], replace: [['fa:16:3e:46:92:64', 'fa:16:3e:46:92:65']]}
  truth: {outcome: healthy, causes: []}

midonet-has-missed-an-update:
  about: Neutron has another MAC address than MidoNet, also in the confirmation round
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - {hosts: [192.0.2.10], command: topology.neutron, replace: [['fa:16:3e:46:92:64', 'fa:16:3e:46:92:65']]}
  truth: {outcome: faults, causes: [topology.sync@*]}

neutron-cannot-be-queried-again:
  about: Neutron has another MAC address than MidoNet, and gives no answer in the confirmation round
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - {hosts: [192.0.2.10], command: topology.neutron, readings: [0], replace: [['fa:16:3e:46:92:64', 'fa:16:3e:46:92:65']]}
    - {hosts: [192.0.2.10], command: topology.neutron, readings: [1], stdout: ''}
  truth: {outcome: incomplete, causes: []}

warning-hides-no-unconfirmed-failure:
  about: Neutron has another MAC address and then gives no answer, while the port only has a warning about an idle tap
  base: nova-healthy
  confirmation_rounds: 2
  edits:
    - {hosts: [192.0.2.10], command: topology.neutron, readings: [0], replace: [['fa:16:3e:46:92:64', 'fa:16:3e:46:92:65']]}
    - {hosts: [192.0.2.10], command: topology.neutron, readings: [1, 2], stdout: ''}
    - {hosts: [compute1], command: vm.libvirt, readings: [1, 2], remove_lines: 93a69c96}  # libvirt does not have the VM
    - hosts: [compute1]
      command: underlay.ip_link
      readings: [1, 2]
      regex: [['tapea60cddb-3f: <[^>]*>', 'tapea60cddb-3f: <NO-CARRIER,BROADCAST,MULTICAST,UP>']]
    # the port was written 400 s ago
    - hosts: [192.0.2.10]
      command: topology.nsdb
      readings: [1, 2]
      nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798685123, owner: 513}}]
  truth: {outcome: incomplete, causes: []}

links-cannot-be-read-again:
  about: Neutron binds the ports to another host, and their host lists no links in the confirmation round
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - hosts: [192.0.2.10]
      command: topology.neutron
      readings: [0]
      replace: [['"binding:host_id":"compute1"', '"binding:host_id":"gw1"']]
    - {hosts: [compute1], command: underlay.ip_link, readings: [1], stdout: ''}
  truth: {outcome: incomplete, causes: []}

nova-migrates-the-vm:
  about: a port is bound to another host than its VM's, and Nova is migrating the VM
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    # the port is bound to gw1
    - hosts: [192.0.2.10]
      command: topology.nsdb
      nodes: [{kind: Port, id: ea60cddb, set: {host_id: 23beae8b-1de1-42f1-81ff-51001d85cead}}]
    # the port was written 20 s ago
    - hosts: [192.0.2.10]
      command: topology.nsdb
      readings: [1]
      nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798685503, owner: 513}}]
    - {nova: {93a69c96-95e1-4694-b2df-8776033e6f4e: {status: MIGRATING, task: migrating, host: compute1, unchanged_s: 5}}}
  truth: {outcome: healthy, causes: []}

migration-takes-too-long:
  about: the port was moved 400 s ago and the VM has not followed, although Nova keeps updating it
  base: nova-healthy
  confirmation_rounds: 2
  edits:
    # the port is bound to gw1
    - hosts: [192.0.2.10]
      command: topology.nsdb
      nodes: [{kind: Port, id: ea60cddb, set: {host_id: 23beae8b-1de1-42f1-81ff-51001d85cead}}]
    # the port was written 400 s ago
    - hosts: [192.0.2.10]
      command: topology.nsdb
      readings: [1, 2]
      nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798685123, owner: 513}}]
    - {nova: {93a69c96-95e1-4694-b2df-8776033e6f4e: {status: MIGRATING, task: migrating, host: compute1, unchanged_s: 5}}}
  truth: {outcome: faults, causes: [vm.transit@*]}

migration-has-failed:
  about: a port stays unbound, and Nova shows its VM as active without a task
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: Port, id: ea60cddb, set: {host_id: null, interface_name: null}}]}
    - {nova: {93a69c96-95e1-4694-b2df-8776033e6f4e: {status: ACTIVE, host: compute1, unchanged_s: 5}}}
  truth: {outcome: faults, causes: [topology.port.bound@*]}

image-upload-excuses-nothing:
  about: a port stays unbound while Nova uploads an image of its VM, which does not touch ports
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: Port, id: ea60cddb, set: {host_id: null, interface_name: null}}]}
    - {nova: {93a69c96-95e1-4694-b2df-8776033e6f4e: {status: ACTIVE, task: image_uploading, host: compute1, unchanged_s: 5}}}
  truth: {outcome: faults, causes: [topology.port.bound@*]}

tap-waits-for-its-vm:
  about: a port was bound 100 s ago, and its tap has no VM yet
  base: nova-healthy
  edits:
    - {hosts: [compute1], command: vm.libvirt, remove_lines: 93a69c96}  # libvirt does not have the VM
    - hosts: [compute1]
      command: underlay.ip_link
      regex: [['tapea60cddb-3f: <[^>]*>', 'tapea60cddb-3f: <NO-CARRIER,BROADCAST,MULTICAST,UP>']]
    - {hosts: [compute1], command: overlay.datapath, remove_lines: tapea60cddb-3f}
    # the port was written 100 s ago
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798685423, owner: 513}}]}
  truth: {outcome: healthy, causes: []}

vm-never-came-for-its-tap:
  about: a port was bound 400 s ago, and its tap still has no VM
  base: nova-healthy
  edits:
    - {hosts: [compute1], command: vm.libvirt, remove_lines: 93a69c96}  # libvirt does not have the VM
    - hosts: [compute1]
      command: underlay.ip_link
      regex: [['tapea60cddb-3f: <[^>]*>', 'tapea60cddb-3f: <NO-CARRIER,BROADCAST,MULTICAST,UP>']]
    - {hosts: [compute1], command: overlay.datapath, remove_lines: tapea60cddb-3f}
    # the port was written 400 s ago
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798685123, owner: 513}}]}
  truth: {outcome: faults, causes: [overlay.datapath.bound_ports@*]}

new-vm-has-crashed:
  about: a port was bound only 100 s ago, but its VM has crashed
  base: nova-healthy
  edits:
    - {hosts: [compute1], command: vm.libvirt, regex: [['"name":"web1"', '"status":null,"process":"none","ended":"crashed","name":"web1"']]}
    - hosts: [compute1]
      command: underlay.ip_link
      regex: [['tapea60cddb-3f: <[^>]*>', 'tapea60cddb-3f: <NO-CARRIER,BROADCAST,MULTICAST,UP>']]
    # the port was written 100 s ago
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798685423, owner: 513}}]}
  truth: {outcome: faults, causes: [vm.guest.state@*]}

target-waits-for-the-vm:
  about: a port was moved to gw1 99 s ago, where a tap waits for the VM
  base: nova-healthy
  edits:
    # the port is bound to gw1
    - hosts: [192.0.2.10]
      command: topology.nsdb
      nodes: [{kind: Port, id: ea60cddb, set: {host_id: 23beae8b-1de1-42f1-81ff-51001d85cead}}]
    - {hosts: [gw1], command: underlay.ip_link, append: "99: tapea60cddb-3f: <NO-CARRIER,UP> mtu 1500 state DOWN\n"}
    # the port was written 99 s ago
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798685424, owner: 513}}]}
  truth: {outcome: healthy, causes: []}

nova-has-given-up-the-migration:
  about: a tap on gw1 waits for the VM, but Nova shows no migration
  base: nova-healthy
  confirmation_rounds: 2
  edits:
    # the port is bound to gw1
    - hosts: [192.0.2.10]
      command: topology.nsdb
      nodes: [{kind: Port, id: ea60cddb, set: {host_id: 23beae8b-1de1-42f1-81ff-51001d85cead}}]
    - {hosts: [gw1], command: underlay.ip_link, append: "99: tapea60cddb-3f: <NO-CARRIER,UP> mtu 1500 state DOWN\n"}
    # the port was written 99 s ago
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798685424, owner: 513}}]}
    - {nova: {93a69c96-95e1-4694-b2df-8776033e6f4e: {status: ACTIVE, host: compute1, unchanged_s: 5}}}
  truth: {outcome: faults, causes: [overlay.datapath.bound_ports@*, topology.port.bound@*]}

libvirt-migrates-the-vm:
  about: a VM has been paused for an incoming migration for just under five minutes
  base: nova-healthy
  edits:
    - {hosts: [compute1], command: vm.libvirt, regex: [['"name":"web1"', '"status":"paused","reason":"migration","name":"web1"']]}
    # the port was written 290 s ago
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798685233, owner: 513}}]}
  truth: {outcome: healthy, causes: []}

libvirt-migration-is-stuck:
  about: a VM has been paused for an incoming migration for just over five minutes
  base: nova-healthy
  edits:
    - {hosts: [compute1], command: vm.libvirt, regex: [['"name":"web1"', '"status":"paused","reason":"migration","name":"web1"']]}
    # the port was written 310 s ago
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798685213, owner: 513}}]}
  truth: {outcome: faults, causes: [vm.transit@*]}

no-rounds-tap-appears-in-round-2:
  about: in a record without confirmation rounds, a tap that round 1 lacks exists in round 2
  base: nova-healthy
  edits:
    - {hosts: [compute1], command: underlay.ip_link, rounds: [1], remove_link: tapea60cddb-3f}
    - {hosts: [compute1], command: vm.libvirt, remove_lines: 93a69c96}  # libvirt does not have the VM
  truth: {outcome: healthy, causes: []}

no-rounds-tap-appears-outside-the-datapath:
  about: in a record without confirmation rounds, a tap appears in round 2, but not in the datapath
  base: nova-healthy
  edits:
    - {hosts: [compute1], command: underlay.ip_link, rounds: [1], remove_link: tapea60cddb-3f}
    - {hosts: [compute1], command: vm.libvirt, remove_lines: 93a69c96}  # libvirt does not have the VM
    # the tap is not attached to the datapath
    - {hosts: [compute1], command: underlay.ip_link, regex: [['(tapea60cddb-3f: .*) master midonet', \1]]}
    # the port was written 1 s ago
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798685522, owner: 513}}]}
  truth: {outcome: faults, causes: [vm.tap.name@*]}

no-rounds-vm-stops-after-round-1:
  about: in a record without confirmation rounds, a port is inactive, and its tap is gone in round 2
  base: nova-healthy
  edits:
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: PortActive, id: ea60cddb, remove: true}]}
    - {hosts: [compute1], command: underlay.ip_link, rounds: [2], remove_link: tapea60cddb-3f}
  truth: {outcome: healthy, causes: []}

no-rounds-write-by-neutron-excuses-nothing:
  about: in a record without confirmation rounds, an inactive port has just been written, but not to bind it
  base: nova-healthy
  edits:
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: PortActive, id: ea60cddb, remove: true}]}
    # Neutron wrote the port 1 s ago
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798685522, owner: 258}}]}
  truth: {outcome: faults, causes: [agent.bindings.port_active@*]}

no-rounds-port-of-a-running-vm-is-unbound:
  about: in a record without confirmation rounds, a port has just been unbound while its VM runs
  base: nova-healthy
  edits:
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: Port, id: ea60cddb, set: {host_id: null, interface_name: null}}]}
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: PortActive, id: ea60cddb, remove: true}]}
    # the tap is not attached to the datapath
    - {hosts: [compute1], command: underlay.ip_link, regex: [['(tapea60cddb-3f: .*) master midonet', \1]]}
    # the port was written 1 s ago
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798685522, owner: 513}}]}
  truth: {outcome: faults, causes: [topology.port.bound@*]}
