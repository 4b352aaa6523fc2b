---
# A port whose VM runs nowhere is a leftover, and only a warning, if Nova does not mean to run the VM. Otherwise the VM is affected.
# The VM is web1 on compute1, and its port is ea60cddb. The host 192.0.2.10 reads NSDB and Neutron.

deleted:
  about: Nova has deleted the VM, but not its port
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - {hosts: [compute1], command: underlay.ip_link, remove_link: tapea60cddb-3f}
    - {hosts: [compute1], command: overlay.datapath, remove_lines: tapea60cddb-3f}
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: PortActive, id: ea60cddb, remove: true}]}
    # the port was written 9000 s ago
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798676523, owner: 513}}]}
    - {hosts: [compute1], command: vm.libvirt, remove_lines: 93a69c96}  # libvirt does not have the VM
    - {nova: {93a69c96-95e1-4694-b2df-8776033e6f4e: {status: DELETED, unchanged_s: 5}}}
  truth: {outcome: healthy, causes: [], says: [vm.port.leftover, openstack port delete ea60cddb-3f65-48ee-88a0-77fe7e407cdc]}

deleted-but-its-tap-is-left:
  about: Nova has deleted the VM, but neither its port nor its tap
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - {hosts: [compute1], command: vm.libvirt, remove_lines: 93a69c96}  # libvirt does not have the VM
    - hosts: [compute1]
      command: underlay.ip_link
      regex: [['tapea60cddb-3f: <[^>]*>', 'tapea60cddb-3f: <NO-CARRIER,BROADCAST,MULTICAST,UP>']]
    - {hosts: [compute1], command: overlay.datapath, remove_lines: tapea60cddb-3f}
    # the port was written 9000 s ago
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798676523, owner: 513}}]}
    - {nova: {93a69c96-95e1-4694-b2df-8776033e6f4e: {status: DELETED, unchanged_s: 5}}}
  truth: {outcome: healthy, causes: [], says: [vm.port.leftover, port delete]}

deleted-in-another-availability-zone:
  about: Nova has deleted a VM outside the default availability zone
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - {hosts: [compute1], command: underlay.ip_link, remove_link: tapea60cddb-3f}
    - {hosts: [compute1], command: overlay.datapath, remove_lines: tapea60cddb-3f}
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: PortActive, id: ea60cddb, remove: true}]}
    # the port was written 9000 s ago
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798676523, owner: 513}}]}
    - {hosts: [compute1], command: vm.libvirt, remove_lines: 93a69c96}  # libvirt does not have the VM
    - {hosts: [192.0.2.10], command: topology.neutron, replace: [['compute:nova', 'compute:east']]}  # the port's device_owner
    - {nova: {93a69c96-95e1-4694-b2df-8776033e6f4e: {status: DELETED, unchanged_s: 5}}}
  truth: {outcome: healthy, causes: [], says: [vm.port.leftover, port delete]}

stopped:
  about: the VM is shut off
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - {hosts: [compute1], command: underlay.ip_link, remove_link: tapea60cddb-3f}
    - {hosts: [compute1], command: overlay.datapath, remove_lines: tapea60cddb-3f}
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: PortActive, id: ea60cddb, remove: true}]}
    # the port was written 9000 s ago
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798676523, owner: 513}}]}
    - {hosts: [compute1], command: vm.libvirt, remove_lines: 93a69c96}  # libvirt does not have the VM
    - {nova: {93a69c96-95e1-4694-b2df-8776033e6f4e: {status: SHUTOFF, host: compute1, unchanged_s: 5}}}
  truth: {outcome: healthy, causes: [], says: [vm.port.leftover, server start], no_fix_says: [port delete]}

stopped-and-libvirt-is-in-a-container:
  about: the VM is shut off, and its host shows no libvirt
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - {hosts: [compute1], command: underlay.ip_link, remove_link: tapea60cddb-3f}
    - {hosts: [compute1], command: overlay.datapath, remove_lines: tapea60cddb-3f}
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: PortActive, id: ea60cddb, remove: true}]}
    # the port was written 9000 s ago
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798676523, owner: 513}}]}
    - {hosts: [compute1], command: vm.libvirt, stdout: "{\"installed\":false}\n"}
    - {nova: {93a69c96-95e1-4694-b2df-8776033e6f4e: {status: SHUTOFF, host: compute1, unchanged_s: 5}}}
  truth: {outcome: healthy, causes: [], says: [vm.port.leftover, server start], no_fix_says: [port delete]}

shelved:
  about: the VM is shelved
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - {hosts: [compute1], command: underlay.ip_link, remove_link: tapea60cddb-3f}
    - {hosts: [compute1], command: overlay.datapath, remove_lines: tapea60cddb-3f}
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: PortActive, id: ea60cddb, remove: true}]}
    # the port was written 9000 s ago
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798676523, owner: 513}}]}
    - {hosts: [compute1], command: vm.libvirt, remove_lines: 93a69c96}  # libvirt does not have the VM
    - {nova: {93a69c96-95e1-4694-b2df-8776033e6f4e: {status: SHELVED_OFFLOADED, unchanged_s: 5}}}
  truth: {outcome: healthy, causes: [], says: [vm.port.leftover, server unshelve], no_fix_says: [port delete]}

soft-deleted-after-a-crash:
  about: the VM has crashed, and was then soft-deleted
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - {hosts: [compute1], command: underlay.ip_link, remove_link: tapea60cddb-3f}
    - {hosts: [compute1], command: overlay.datapath, remove_lines: tapea60cddb-3f}
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: PortActive, id: ea60cddb, remove: true}]}
    # the port was written 9000 s ago
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798676523, owner: 513}}]}
    - {hosts: [compute1], command: vm.libvirt, regex: [['"name":"web1"', '"status":null,"process":"none","ended":"crashed","name":"web1"']]}
    - {nova: {93a69c96-95e1-4694-b2df-8776033e6f4e: {status: SOFT_DELETED, host: compute1, unchanged_s: 5}}}
  truth: {outcome: healthy, causes: [], says: [vm.port.leftover, server restore], no_fix_says: [port delete]}

stuck-deleting:
  about: Nova has been deleting the VM for an hour
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - {hosts: [compute1], command: underlay.ip_link, remove_link: tapea60cddb-3f}
    - {hosts: [compute1], command: overlay.datapath, remove_lines: tapea60cddb-3f}
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: PortActive, id: ea60cddb, remove: true}]}
    # the port was written 9000 s ago
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798676523, owner: 513}}]}
    - {hosts: [compute1], command: vm.libvirt, remove_lines: 93a69c96}  # libvirt does not have the VM
    - {nova: {93a69c96-95e1-4694-b2df-8776033e6f4e: {status: ACTIVE, task: deleting, host: compute1, unchanged_s: 3600}}}
  truth: {outcome: healthy, causes: [], says: [vm.port.leftover, nova-compute], no_fix_says: [port delete]}

stuck-deleting-and-unbound:
  about: Nova has been deleting the VM for an hour, and unbinds its port during the run
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - {hosts: [compute1], command: underlay.ip_link, remove_link: tapea60cddb-3f}
    - {hosts: [compute1], command: overlay.datapath, remove_lines: tapea60cddb-3f}
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: PortActive, id: ea60cddb, remove: true}]}
    # the port was written 9000 s ago
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798676523, owner: 513}}]}
    - {hosts: [compute1], command: vm.libvirt, remove_lines: 93a69c96}  # libvirt does not have the VM
    - hosts: [192.0.2.10]
      command: topology.nsdb
      readings: [1]
      nodes: [{kind: Port, id: ea60cddb, set: {host_id: null, interface_name: null}}]
    - {nova: {93a69c96-95e1-4694-b2df-8776033e6f4e: {status: ERROR, task: deleting, host: compute1, unchanged_s: 3600}}}
  truth: {outcome: healthy, causes: [], says: [vm.port.leftover, nova-compute], no_fix_says: [port delete]}

stuck-powering-off:
  about: Nova has been powering the VM off for an hour
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - {hosts: [compute1], command: underlay.ip_link, remove_link: tapea60cddb-3f}
    - {hosts: [compute1], command: overlay.datapath, remove_lines: tapea60cddb-3f}
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: PortActive, id: ea60cddb, remove: true}]}
    # the port was written 9000 s ago
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798676523, owner: 513}}]}
    - {hosts: [compute1], command: vm.libvirt, readings: [0], remove_lines: 93a69c96}  # libvirt does not have the VM
    - hosts: [compute1]
      command: vm.libvirt
      readings: [1]
      regex: [['"name":"web1"', '"status":null,"process":"none","ended":"shutdown","name":"web1"']]
    - {nova: {93a69c96-95e1-4694-b2df-8776033e6f4e: {status: ACTIVE, task: powering-off, host: compute1, unchanged_s: 3600}}}
  truth: {outcome: healthy, causes: [], says: [vm.port.leftover, nova-compute], no_fix_says: [port delete]}

crashed-a-day-ago:
  about: the VM crashed a day ago, and nobody has started it
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - {hosts: [compute1], command: underlay.ip_link, remove_link: tapea60cddb-3f}
    - {hosts: [compute1], command: overlay.datapath, remove_lines: tapea60cddb-3f}
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: PortActive, id: ea60cddb, remove: true}]}
    # the port was written 9000 s ago
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798676523, owner: 513}}]}
    - {hosts: [compute1], command: vm.libvirt, regex: [['"name":"web1"', '"status":null,"process":"none","ended":"crashed","name":"web1"']]}
    - {nova: {93a69c96-95e1-4694-b2df-8776033e6f4e: {status: SHUTOFF, host: compute1, unchanged_s: 86400}}}
  truth: {outcome: healthy, causes: [], says: [vm.port.leftover, kernel log], no_fix_says: [port delete]}

failed-to-start-a-day-ago:
  about: the VM failed to start a day ago
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - {hosts: [compute1], command: underlay.ip_link, remove_link: tapea60cddb-3f}
    - {hosts: [compute1], command: overlay.datapath, remove_lines: tapea60cddb-3f}
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: PortActive, id: ea60cddb, remove: true}]}
    # the port was written 9000 s ago
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798676523, owner: 513}}]}
    - {hosts: [compute1], command: vm.libvirt, regex: [['"name":"web1"', '"status":null,"process":"none","ended":"failed","name":"web1"']]}
    - {nova: {93a69c96-95e1-4694-b2df-8776033e6f4e: {status: ERROR, host: compute1, unchanged_s: 86400}}}
  truth: {outcome: healthy, causes: [], says: [vm.port.leftover, nova-compute's log], no_fix_says: [port delete]}

in-error-for-a-day:
  about: the VM has been in error for a day
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - {hosts: [compute1], command: underlay.ip_link, remove_link: tapea60cddb-3f}
    - {hosts: [compute1], command: overlay.datapath, remove_lines: tapea60cddb-3f}
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: PortActive, id: ea60cddb, remove: true}]}
    # the port was written 9000 s ago
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798676523, owner: 513}}]}
    - {hosts: [compute1], command: vm.libvirt, remove_lines: 93a69c96}  # libvirt does not have the VM
    - {nova: {93a69c96-95e1-4694-b2df-8776033e6f4e: {status: ERROR, host: compute1, unchanged_s: 86400}}}
  truth: {outcome: healthy, causes: [], says: [vm.port.leftover, server show], no_fix_says: [port delete]}

building-for-a-day:
  about: Nova has been building the VM for a day
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - {hosts: [compute1], command: underlay.ip_link, remove_link: tapea60cddb-3f}
    - {hosts: [compute1], command: overlay.datapath, remove_lines: tapea60cddb-3f}
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: PortActive, id: ea60cddb, remove: true}]}
    # the port was written 9000 s ago
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798676523, owner: 513}}]}
    - {hosts: [compute1], command: vm.libvirt, remove_lines: 93a69c96}  # libvirt does not have the VM
    - {nova: {93a69c96-95e1-4694-b2df-8776033e6f4e: {status: BUILD, task: spawning, host: compute1, unchanged_s: 86400}}}
  truth: {outcome: healthy, causes: [], says: [vm.port.leftover, server delete], no_fix_says: [port delete]}

active-for-a-week:
  about: the VM runs nowhere, but Nova has shown it as active for a week
  base: nova-healthy
  confirmation_rounds: 2
  edits:
    - {hosts: [compute1], command: underlay.ip_link, remove_link: tapea60cddb-3f}
    - {hosts: [compute1], command: overlay.datapath, remove_lines: tapea60cddb-3f}
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: PortActive, id: ea60cddb, remove: true}]}
    # the port was written 9000 s ago
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798676523, owner: 513}}]}
    - {hosts: [compute1], command: vm.libvirt, remove_lines: 93a69c96}  # libvirt does not have the VM
    - {nova: {93a69c96-95e1-4694-b2df-8776033e6f4e: {status: ACTIVE, host: compute1, unchanged_s: 604800}}}
  truth: {outcome: faults, causes: [vm.tap.name@*], most_causes: 1, affected_ports: [ea60cddb], never_says: [vm.port.leftover]}

nova-was-asked-only-about-other-vms:
  about: an older record has Nova's answer only for another VM, which does not mean that this one is deleted
  base: nova-healthy
  confirmation_rounds: 2
  edits:
    - {hosts: [compute1], command: underlay.ip_link, remove_link: tapea60cddb-3f}
    - {hosts: [compute1], command: overlay.datapath, remove_lines: tapea60cddb-3f}
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: PortActive, id: ea60cddb, remove: true}]}
    # the port was written 9000 s ago
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798676523, owner: 513}}]}
    - {hosts: [compute1], command: vm.libvirt, remove_lines: 93a69c96}  # libvirt does not have the VM
    - {nova: {another: {status: ACTIVE, host: compute1, unchanged_s: 5}}}
  truth: {outcome: faults, causes: [vm.tap.name@*], most_causes: 1, affected_ports: [ea60cddb], never_says: [vm.port.leftover]}

nova-cannot-reach-its-cell:
  about: the VM runs nowhere, and Nova does not know its state
  base: nova-healthy
  confirmation_rounds: 2
  edits:
    - {hosts: [compute1], command: underlay.ip_link, remove_link: tapea60cddb-3f}
    - {hosts: [compute1], command: overlay.datapath, remove_lines: tapea60cddb-3f}
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: PortActive, id: ea60cddb, remove: true}]}
    # the port was written 9000 s ago
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798676523, owner: 513}}]}
    - {hosts: [compute1], command: vm.libvirt, remove_lines: 93a69c96}  # libvirt does not have the VM
    - {nova: {93a69c96-95e1-4694-b2df-8776033e6f4e: {status: UNKNOWN, host: compute1, unchanged_s: 604800}}}
  truth: {outcome: faults, causes: [vm.tap.name@*], most_causes: 1, affected_ports: [ea60cddb], never_says: [vm.port.leftover]}

not-found-but-a-containers-port:
  about: Nova does not know the owner of the port, because that is a container
  base: nova-healthy
  confirmation_rounds: 2
  edits:
    - {hosts: [compute1], command: underlay.ip_link, remove_link: tapea60cddb-3f}
    - {hosts: [compute1], command: overlay.datapath, remove_lines: tapea60cddb-3f}
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: PortActive, id: ea60cddb, remove: true}]}
    # the port was written 9000 s ago
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798676523, owner: 513}}]}
    - {hosts: [compute1], command: vm.libvirt, remove_lines: 93a69c96}  # libvirt does not have the VM
    - {hosts: [192.0.2.10], command: topology.neutron, replace: [['compute:nova', 'compute:kuryr']]}  # the port's device_owner
    - {nova: {93a69c96-95e1-4694-b2df-8776033e6f4e: {status: DELETED, unchanged_s: 5}}}
  truth: {outcome: faults, causes: [vm.tap.name@*], most_causes: 1, affected_ports: [ea60cddb], never_says: [vm.port.leftover]}

not-found-but-a-trunks-port:
  about: Nova does not know the owner of the port, because that is a trunk
  base: nova-healthy
  confirmation_rounds: 2
  edits:
    - {hosts: [compute1], command: underlay.ip_link, remove_link: tapea60cddb-3f}
    - {hosts: [compute1], command: overlay.datapath, remove_lines: tapea60cddb-3f}
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: PortActive, id: ea60cddb, remove: true}]}
    # the port was written 9000 s ago
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798676523, owner: 513}}]}
    - {hosts: [compute1], command: vm.libvirt, remove_lines: 93a69c96}  # libvirt does not have the VM
    - {hosts: [192.0.2.10], command: topology.neutron, replace: [['compute:nova', 'trunk:subport']]}  # the port's device_owner
    - {nova: {93a69c96-95e1-4694-b2df-8776033e6f4e: {status: DELETED, unchanged_s: 5}}}
  truth: {outcome: faults, causes: [vm.tap.name@*], most_causes: 1, affected_ports: [ea60cddb], never_says: [vm.port.leftover]}

not-found-but-running:
  about: Nova does not know the VM, but libvirt runs it
  base: nova-healthy
  confirmation_rounds: 2
  edits:
    - {hosts: [compute1], command: underlay.ip_link, remove_link: tapea60cddb-3f}
    - {hosts: [compute1], command: overlay.datapath, remove_lines: tapea60cddb-3f}
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: PortActive, id: ea60cddb, remove: true}]}
    # the port was written 9000 s ago
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798676523, owner: 513}}]}
    - {nova: {93a69c96-95e1-4694-b2df-8776033e6f4e: {status: DELETED, unchanged_s: 5}}}
  truth: {outcome: faults, causes: [vm.tap.name@*], most_causes: 1, affected_ports: [ea60cddb], never_says: [vm.port.leftover]}

not-found-but-defined:
  about: Nova does not know the VM, but libvirt has it as crashed
  base: nova-healthy
  confirmation_rounds: 2
  edits:
    - {hosts: [compute1], command: underlay.ip_link, remove_link: tapea60cddb-3f}
    - {hosts: [compute1], command: overlay.datapath, remove_lines: tapea60cddb-3f}
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: PortActive, id: ea60cddb, remove: true}]}
    # the port was written 9000 s ago
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798676523, owner: 513}}]}
    - {hosts: [compute1], command: vm.libvirt, regex: [['"name":"web1"', '"status":null,"process":"none","ended":"crashed","name":"web1"']]}
    - {nova: {93a69c96-95e1-4694-b2df-8776033e6f4e: {status: DELETED, unchanged_s: 5}}}
  truth: {outcome: faults, causes: [vm.guest.state@*], most_causes: 1, affected_ports: [ea60cddb], never_says: [vm.port.leftover]}

not-found-and-libvirt-is-in-a-container:
  about: Nova does not know the VM, and no libvirt can confirm that it is gone
  base: nova-healthy
  confirmation_rounds: 2
  edits:
    - {hosts: [compute1], command: underlay.ip_link, remove_link: tapea60cddb-3f}
    - {hosts: [compute1], command: overlay.datapath, remove_lines: tapea60cddb-3f}
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: PortActive, id: ea60cddb, remove: true}]}
    # the port was written 9000 s ago
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798676523, owner: 513}}]}
    - {hosts: [compute1], command: vm.libvirt, stdout: "{\"installed\":false}\n"}
    - {nova: {93a69c96-95e1-4694-b2df-8776033e6f4e: {status: DELETED, unchanged_s: 5}}}
  truth: {outcome: faults, causes: [vm.tap.name@*], most_causes: 1, affected_ports: [ea60cddb], never_says: [vm.port.leftover]}

stopped-but-running-on-another-host:
  about: Nova shows the VM as shut off, but its tap on gw1 has a carrier
  base: nova-healthy
  confirmation_rounds: 2
  edits:
    - {hosts: [compute1], command: underlay.ip_link, remove_link: tapea60cddb-3f}
    - {hosts: [compute1], command: overlay.datapath, remove_lines: tapea60cddb-3f}
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: PortActive, id: ea60cddb, remove: true}]}
    # the port was written 9000 s ago
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798676523, owner: 513}}]}
    - {hosts: [compute1], command: vm.libvirt, remove_lines: 93a69c96}  # libvirt does not have the VM
    - {hosts: [gw1], command: underlay.ip_link, append: "99: tapea60cddb-3f: <UP,LOWER_UP> mtu 1500 state UP\n"}
    - {nova: {93a69c96-95e1-4694-b2df-8776033e6f4e: {status: SHUTOFF, host: compute1, unchanged_s: 5}}}
  truth: {outcome: faults, causes: [topology.port.bound@*], most_causes: 1, affected_ports: [ea60cddb], never_says: [vm.port.leftover]}

in-error-for-a-week-but-running:
  about: the VM has been in error for a week, but runs, with an inactive port
  base: nova-healthy
  confirmation_rounds: 2
  edits:
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: PortActive, id: ea60cddb, remove: true}]}
    - {nova: {93a69c96-95e1-4694-b2df-8776033e6f4e: {status: ERROR, host: compute1, unchanged_s: 604800}}}
  truth:
    outcome: faults
    causes: [agent.bindings.port_active@*]
    most_causes: 1
    affected_ports: [ea60cddb]
    never_says: [vm.port.leftover]

stuck-deleting-but-running:
  about: Nova has been deleting the VM for a week, but it runs, with an inactive port
  base: nova-healthy
  confirmation_rounds: 2
  edits:
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: PortActive, id: ea60cddb, remove: true}]}
    - {nova: {93a69c96-95e1-4694-b2df-8776033e6f4e: {status: ACTIVE, task: deleting, host: compute1, unchanged_s: 604800}}}
  truth: {outcome: faults, causes: [vm.transit@*], most_causes: 1, affected_ports: [ea60cddb], never_says: [vm.port.leftover]}

crashed-today:
  about: the VM crashed just under a day ago
  base: nova-healthy
  confirmation_rounds: 2
  edits:
    - {hosts: [compute1], command: underlay.ip_link, remove_link: tapea60cddb-3f}
    - {hosts: [compute1], command: overlay.datapath, remove_lines: tapea60cddb-3f}
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: PortActive, id: ea60cddb, remove: true}]}
    # the port was written 9000 s ago
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798676523, owner: 513}}]}
    - {hosts: [compute1], command: vm.libvirt, regex: [['"name":"web1"', '"status":null,"process":"none","ended":"crashed","name":"web1"']]}
    - {nova: {93a69c96-95e1-4694-b2df-8776033e6f4e: {status: SHUTOFF, host: compute1, unchanged_s: 86399}}}
  truth: {outcome: faults, causes: [vm.guest.state@*], most_causes: 1, affected_ports: [ea60cddb], never_says: [vm.port.leftover]}

crashed-at-an-unknown-time:
  about: the VM has crashed, and Nova does not say when
  base: nova-healthy
  confirmation_rounds: 2
  edits:
    - {hosts: [compute1], command: underlay.ip_link, remove_link: tapea60cddb-3f}
    - {hosts: [compute1], command: overlay.datapath, remove_lines: tapea60cddb-3f}
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: PortActive, id: ea60cddb, remove: true}]}
    # the port was written 9000 s ago
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798676523, owner: 513}}]}
    - {hosts: [compute1], command: vm.libvirt, regex: [['"name":"web1"', '"status":null,"process":"none","ended":"crashed","name":"web1"']]}
    - {nova: {93a69c96-95e1-4694-b2df-8776033e6f4e: {status: SHUTOFF, host: compute1}}}
  truth: {outcome: faults, causes: [vm.guest.state@*], most_causes: 1, affected_ports: [ea60cddb], never_says: [vm.port.leftover]}

crashed-but-active-for-a-week:
  about: the VM has crashed, but Nova has shown it as active for a week
  base: nova-healthy
  confirmation_rounds: 2
  edits:
    - {hosts: [compute1], command: underlay.ip_link, remove_link: tapea60cddb-3f}
    - {hosts: [compute1], command: overlay.datapath, remove_lines: tapea60cddb-3f}
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: PortActive, id: ea60cddb, remove: true}]}
    # the port was written 9000 s ago
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798676523, owner: 513}}]}
    - {hosts: [compute1], command: vm.libvirt, regex: [['"name":"web1"', '"status":null,"process":"none","ended":"crashed","name":"web1"']]}
    - {nova: {93a69c96-95e1-4694-b2df-8776033e6f4e: {status: ACTIVE, host: compute1, unchanged_s: 604800}}}
  truth: {outcome: faults, causes: [vm.guest.state@*], most_causes: 1, affected_ports: [ea60cddb], never_says: [vm.port.leftover]}

in-error-for-an-hour:
  about: the VM has been in error for only an hour
  base: nova-healthy
  confirmation_rounds: 2
  edits:
    - {hosts: [compute1], command: underlay.ip_link, remove_link: tapea60cddb-3f}
    - {hosts: [compute1], command: overlay.datapath, remove_lines: tapea60cddb-3f}
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: PortActive, id: ea60cddb, remove: true}]}
    # the port was written 9000 s ago
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798676523, owner: 513}}]}
    - {hosts: [compute1], command: vm.libvirt, remove_lines: 93a69c96}  # libvirt does not have the VM
    - {nova: {93a69c96-95e1-4694-b2df-8776033e6f4e: {status: ERROR, host: compute1, unchanged_s: 3600}}}
  truth: {outcome: faults, causes: [vm.tap.name@*], most_causes: 1, affected_ports: [ea60cddb], never_says: [vm.port.leftover]}

powering-on-for-an-hour:
  about: Nova has been powering the VM on for an hour
  base: nova-healthy
  confirmation_rounds: 2
  edits:
    - {hosts: [compute1], command: underlay.ip_link, remove_link: tapea60cddb-3f}
    - {hosts: [compute1], command: overlay.datapath, remove_lines: tapea60cddb-3f}
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: PortActive, id: ea60cddb, remove: true}]}
    # the port was written 9000 s ago
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798676523, owner: 513}}]}
    - {hosts: [compute1], command: vm.libvirt, remove_lines: 93a69c96}  # libvirt does not have the VM
    - {nova: {93a69c96-95e1-4694-b2df-8776033e6f4e: {status: SHUTOFF, task: powering-on, host: compute1, unchanged_s: 3600}}}
  truth: {outcome: faults, causes: [vm.transit@*], most_causes: 1, affected_ports: [ea60cddb], never_says: [vm.port.leftover]}

host-does-not-list-its-vms:
  about: Nova does not know the VM, and its host no longer lists its VMs, so nothing confirms the deletion
  base: nova-healthy
  confirmation_rounds: 1
  edits:
    - {hosts: [compute1], command: underlay.ip_link, remove_link: tapea60cddb-3f}
    - {hosts: [compute1], command: overlay.datapath, remove_lines: tapea60cddb-3f}
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: PortActive, id: ea60cddb, remove: true}]}
    # the port was written 9000 s ago
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798676523, owner: 513}}]}
    - {hosts: [compute1], command: vm.libvirt, readings: [0], remove_lines: 93a69c96}  # libvirt does not have the VM
    - {hosts: [compute1], command: vm.libvirt, readings: [1], stdout: ''}
    - {nova: {93a69c96-95e1-4694-b2df-8776033e6f4e: {status: DELETED, unchanged_s: 5}}}
  truth: {outcome: incomplete, never_says: [vm.port.leftover]}

later-rounds-do-not-forget-a-leftover:
  about: only the first confirmation round has Nova's answer that the VM is deleted
  base: nova-healthy
  confirmation_rounds: 3
  edits:
    - {hosts: [compute1], command: underlay.ip_link, remove_link: tapea60cddb-3f}
    - {hosts: [compute1], command: overlay.datapath, remove_lines: tapea60cddb-3f}
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: PortActive, id: ea60cddb, remove: true}]}
    # the port was written 9000 s ago
    - {hosts: [192.0.2.10], command: topology.nsdb, nodes: [{kind: changes, id: ea60cddb, set: {mtime: 1798676523, owner: 513}}]}
    - {hosts: [compute1], command: vm.libvirt, remove_lines: 93a69c96}  # libvirt does not have the VM
    # NSDB was written while it was read
    - {hosts: [192.0.2.10], command: topology.nsdb, readings: [0], regex: [['"changing":', '"overlaps_writes": true, "changing":']]}
    # a wrong NAT rule
    - {hosts: [192.0.2.10], command: topology.nsdb, readings: [0], regex: [['"nw_(start|end)":"10.0.1.11"', '"nw_\1":"10.0.1.99"']]}
    - {nova: {93a69c96-95e1-4694-b2df-8776033e6f4e: {status: DELETED, unchanged_s: 5}}, readings: [1]}
  truth: {outcome: healthy}
