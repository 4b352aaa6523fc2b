---
id: S22
title: A compute host is not in a tunnel zone
hosts: {A: compute}
expect: {outcome: faults, causes: [overlay.zone.member@A], never: [overlay.tunnel.traffic, vm.path.trace]}
simulator:
  - {host: A, leave_zones: true}
lab:
  hosts: {A: compute2}
  inject:
    - {on: compute2, run: /opt/lab/nsdb drop members address=172.16.1.42}
  undo:
    - {on: compute2, run: /opt/lab/nsdb restore}
  evidence:
    - on: api1
      run: midonet-cli -e 'list tunnel-zone' | awk '{print "tunnel-zone", $2, "list member"}' | midonet-cli
      healthy: ' address 172\.16\.1\.42$'
  proof_shows: '\A(?![\s\S]*172\.16\.1\.42 )[\s\S]* 172\.16\.1\.41 '
