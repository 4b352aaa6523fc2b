---
id: S17
title: AppArmor keeps libvirt from opening a tap
hosts: {A: compute}
expect: {outcome: faults, causes: [underlay.access.apparmor@A], never: [vm.tap.up, vm.tap.datapath]}
simulator:
  - {host: A, apparmor: {ago_s: 200, command: qemu-system-x86, action: open, subject: libvirt-instance, target: /dev/net/tun}}
  - {host: A, set: vms.0.carrier, to: false}
lab: {impossible: AppArmor cannot be enabled for a single host}
