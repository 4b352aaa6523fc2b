---
# What ties a virtual machine to the virtual network: its tap.
checks:
  - id: vm.tap.name
    label: missing taps
    asserts: The tap of each bound port exists and has the usual name.
    layer: topology
    guide: [G47]
    subjects: fleet.bindings
    subject: {kind: port, name: interface, key: key}
    where: is_tap
    none_reason: no tap is bound to a virtual port
    fails_when: not link_exists
    info_when: interface != expected_tap
    message:
      fail: "{interface} of virtual port {key} does not exist on {host}"
      info: "{interface} is bound to virtual port {key}; Nova would have named it {expected_tap}"
    remedy:
      fail: Check with `virsh list` whether the VM is running on {host}. If it has moved, bind its port on the new host.
    proof: {run: 'ip link show {name}', output: overlay.bindings, line: '{key}'}

  - id: vm.tap.up
    label: taps down
    asserts: The tap is up and a VM is attached.
    layer: topology
    guide: [G47]
    subjects: fleet.bindings
    subject: {kind: port, name: interface, key: key}
    where: is_tap
    none_reason: no tap is bound to a virtual port
    skip_when: not link_exists
    skip_reason: the tap does not exist
    fails_when: not admin_up
    warns_when: not carrier
    message:
      fail: "{interface} on {host} is administratively down"
      warn: "{interface} on {host} has no carrier: no VM is attached to it"
    remedy:
      fail: Run `ip link set {interface} up` on {host}.
      warn: Check with `virsh list` whether the VM of port {key} is running on {host}.
    proof: {run: 'ip -s link show {name}', output: underlay.ip_link, line: '^\d+: {name}[:@]'}

  - id: vm.tap.datapath
    label: taps not in the datapath
    asserts: The tap is in the datapath.
    layer: topology
    essential: true
    guide: [G17]
    subjects: fleet.bindings
    subject: {kind: port, name: interface, key: key}
    where: is_tap
    none_reason: no tap is bound to a virtual port
    skip_when: not link_exists or not admin_up
    skip_reason: the tap is missing or down
    fails_when: not in_datapath
    message: "{interface} on {host} is not in the datapath: virtual port {key} gets no traffic"
    remedy: Search the agent log on {host} for {interface}.
    proof: {module: datapath_info, output: overlay.datapath}
