---
id: S78
title: The datapath is deleted under a running agent
hosts: {A: compute}
expect: {outcome: faults, causes: [overlay.datapath.exists@A], never: [underlay.kernel.ovs_loaded, agent.process.midolman, vm.tap.datapath], cards: 1}
simulator:
  - {host: A, set: datapath.exists, to: false}
lab:
  hosts: {A: compute1}
  tunnels: kernel
  inject:
    - {on: compute1, run: /opt/lab/service datapath delete}
  undo:
    - {on: compute1, run: /opt/lab/service midolman stop; /opt/lab/service midolman start}
  evidence:
    - on: compute1
      item: overlay.datapath
      healthy: 'tnvxlan-overlay'
      broken: 'No such device|Could not find datapath'
    - on: compute1
      run: ip netns exec vm0 ping -n -q -c 2 -W 1 10.0.0.43
      healthy: ' 0% packet loss'
      broken: ' 100% packet loss'
  proof_shows: 'does not exist'
