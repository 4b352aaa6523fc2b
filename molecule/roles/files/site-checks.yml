---
checks:
  - id: site.mtu
    asserts: The tunnel interface supports jumbo frames.
    layer: underlay
    subjects: facts.links
    subject: {kind: link, name: name}
    where: name == 'eth1'
    none_reason: the host has no eth1
    fails_when: mtu < 9000
    message: "{name} has an MTU of {mtu}"
    remedy: Raise it.

  - id: site.lo
    role: underlay
    asserts: The loopback interface has its usual MTU.
    layer: underlay
    subjects: facts.links
    subject: {kind: link, name: name}
    where: name == 'lo'
    none_reason: the host has no loopback interface
    fails_when: mtu != 65536
    message: "{name} has an MTU of {mtu}"
    remedy: Reset it.
