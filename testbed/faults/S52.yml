---
id: S52
title: A bound tap does not exist
hosts: {A: compute}
expect: {outcome: faults, causes: [vm.tap.name@A], never: [vm.tap.datapath, overlay.datapath.bound_ports]}
simulator:
  - {host: A, set: vms.0.exists, to: false}
lab:
  hosts: {A: compute1}
  # It goes under another name, which nobody looks for.
  inject:
    - on: compute1
      run: for tap in /sys/class/net/tap*; do tap=${tap##*/}; /opt/lab/plug out $tap; ip link set $tap down; ip link set $tap name x${tap#t}; done
  undo:
    - on: compute1
      run: for tap in /sys/class/net/xap*; do tap=${tap##*/}; ip link set $tap name t${tap#x}; ip link set t${tap#x} up; /opt/lab/plug in t${tap#x}; done
  evidence:
    - on: compute1
      item: underlay.ip_link
      healthy: '^\d+: tap[0-9a-f-]{11}[@:]'
  proof_shows: 'does not exist'
