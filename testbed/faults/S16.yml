---
id: S16
title: SELinux keeps the BGP daemon of a gateway from starting
hosts: {G: gateway}
expect: {outcome: faults, causes: [underlay.access.selinux@G], never: [bgp.process, bgp.session]}
simulator:
  - {host: G, selinux: {ago_s: 300, command: bgpd, action: read open, subject: zebra_t, target: bgpd.conf}}
  - {host: G, set: speakers.0.daemon, to: false}
  - {host: G, append: agent.log, value: [290, WARN, BgpdProcess, "bgpd died, restarting"]}
lab: {impossible: SELinux cannot be enabled for a single host}
