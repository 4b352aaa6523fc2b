---
id: S52b
title: A binding is misspelt, and the right tap exists
hosts: {A: compute}
expect: {causes: [vm.tap.name@A], never: [vm.tap.datapath, overlay.datapath.bound_ports]}
lab:
  hosts: {A: compute1}
  inject:
    - {on: compute1, run: '. /etc/lab.env; tap=${VMS%% *}; /opt/lab/nsdb change bindings interface=$tap interface=${tap%?}'}
  undo:
    - {on: compute1, run: /opt/lab/nsdb restore}
  evidence:
    - on: compute1
      item: overlay.datapath
      healthy: '\btap[0-9a-f-]{11}\b'
      broken: 'tnvxlan-overlay(?![\s\S]*\btap[0-9a-f])'
  proof_shows: 'does not exist[\s\S]*^\d+: tap(?!.* master )'
