---
id: S76
title: The port of a running VM is unbound
hosts: {A: compute}
expect: {outcome: faults, causes: [topology.port.bound@A], never: [vm.tap.datapath, overlay.datapath.bound_ports]}
simulator:
  - {host: A, set: vms.0.bound, to: false}
lab:
  hosts: {A: compute1}
  inject:
    - {on: compute1, run: ". /etc/lab.env; /opt/lab/nsdb drop bindings interface=${VMS%% *}"}
  undo:
    - {on: compute1, run: /opt/lab/nsdb restore}
  evidence:
    - on: compute1
      item: overlay.datapath
      healthy: '\btap[0-9a-f-]{11}\b'
      broken: 'tnvxlan-overlay(?![\s\S]*\btap[0-9a-f])'
    - on: compute1
      run: ip netns exec vm0 ping -n -q -c 2 -W 1 10.0.0.43
      healthy: ' 0% packet loss'
      broken: ' 100% packet loss'
  proof_shows: '"bound_to": null'
