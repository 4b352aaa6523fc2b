---
id: S77
title: The port of a running VM is administratively down
hosts: {A: compute}
expect: {outcome: faults, causes: [topology.port.vm_admin@A], never: [agent.bindings.port_active, overlay.datapath.bound_ports]}
simulator:
  - {host: A, set: vms.0.port_admin_up, to: false}
lab:
  hosts: {A: compute1}
  # With Open vSwitch the lab does not enforce the topology.
  tunnels: kernel
  inject:
    - {on: compute1, run: /opt/lab/nsdb change vm_ports address=10.0.0.41 state=down}
  undo:
    - {on: compute1, run: /opt/lab/nsdb restore}
  evidence:
    - on: compute1
      run: ip netns exec vm0 ping -n -q -c 2 -W 1 10.0.0.43
      healthy: ' 0% packet loss'
      broken: ' 100% packet loss'
  proof_shows: '"admin_up": false'
