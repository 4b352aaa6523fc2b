---
id: S79
title: An uplink is outside the edge router's stateful port group
# H keeps a second gateway free of other faults: one gateway alone needs no group.
hosts: {G: gateway, H: gateway}
expect: {outcome: faults, causes: [topology.promises@*], never: [overlay.tunnel, bgp.session], cards: 1}
simulator:
  - {host: G, leave_port_group: true}
lab: {impossible: it needs the connectivity test there; see G05}
