---
id: S29
title: A tap is bound and up, but not in the datapath
hosts: {A: compute}
expect: {outcome: faults, causes: [overlay.datapath.bound_ports@A], never: [vm.tap.datapath, agent.bindings.port_active]}
simulator:
  - {host: A, set: vms.0.in_datapath, to: false}
lab:
  hosts: {A: compute1}
  inject:
    - {on: compute1, run: "for tap in /sys/class/net/tap*; do /opt/lab/plug out ${tap##*/}; done"}
  undo:
    - {on: compute1, run: "for tap in /sys/class/net/tap*; do /opt/lab/plug in ${tap##*/}; done"}
  evidence:
    - on: compute1
      item: overlay.datapath
      healthy: '\btap[0-9a-f-]{11}\b'
      broken: 'tnvxlan-overlay(?![\s\S]*\btap[0-9a-f])'
  proof_shows: '\A(?![\s\S]*\btap[0-9a-f])[\s\S]*tnvxlan-overlay'
