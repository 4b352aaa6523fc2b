---
# As in the record ha-uplink-not-in-group of tests/recorded/gateways.
id: G05
title: One uplink is outside the edge router's stateful port group
# The lab's VMs have floating IPs and no filters, so only the test's own port needs flow state.
expect: {causes: [connectivity.gateway.replies@gw1>gw2, connectivity.gateway.replies@gw2>gw1], cards: 1}
lab:
  tunnels: kernel
  connectivity: true
  inject:
    - {on: rtr1, run: /opt/lab/service target start}
    - on: api1
      run: |
        /opt/lab/nsdb change uplinks address=203.0.113.32 group=none
  undo:
    - {on: api1, run: /opt/lab/nsdb restore}
    - {on: rtr1, run: /opt/lab/service target stop}
  evidence:
    - {on: api1, run: /opt/lab/nsdb get, broken: '"group": "none"'}
