---
id: S24
title: The tunnel zone has another host's address for a compute host
hosts: {A: compute, B: agent}
expect: {outcome: faults, causes: [overlay.zone.address@A], never: [underlay.addr.tunnel_ip, overlay.flow.tunnel_dst]}
simulator:
  - {host: A, zone_address: $B.address}
lab:
  hosts: {A: compute2}
  inject:
    - on: compute2
      run: /opt/lab/nsdb change members host_id=$(sed -n s/^host_uuid=//p /etc/midonet_host_id.properties) address=172.16.1.41
  undo:
    - {on: compute2, run: /opt/lab/nsdb restore}
  evidence:
    - on: api1
      run: midonet-cli -e 'list tunnel-zone' | awk '{print "tunnel-zone", $2, "list member"}' | midonet-cli
      healthy: ' address 172\.16\.1\.42$'
  proof_shows: ' 172\.16\.1\.41 [\s\S]* 172\.16\.1\.41 '
