---
# A waiver hides an affected VM only if it names that VM's port.

last-gateway:
  about: the agent of the only gateway was killed, and a waiver covers all checks of all gateways
  base: gateway-agent-killed
  edits:
    - {waivers: [{check: '*', host: g*, reason: known, until: '2999-01-01'}]}
  truth: {outcome: faults}

port-by-its-id:
  about: a tap is out of the datapath, and a waiver names its port
  base: nova-healthy
  edits:
    - {hosts: [compute1], command: overlay.datapath, remove_lines: tapea60cddb-3f}
    - {waivers: [{check: '*', subject: ea60cddb-3f65-48ee-88a0-77fe7e407cdc, reason: known, until: '2999-01-01'}]}
  truth: {outcome: healthy}

port-by-its-tap:
  about: a tap is out of the datapath, and a waiver names that tap
  base: nova-healthy
  edits:
    - {hosts: [compute1], command: overlay.datapath, remove_lines: tapea60cddb-3f}
    - {waivers: [{check: '*', subject: tapea60cddb-3f, reason: known, until: '2999-01-01'}]}
  truth: {outcome: healthy}

all-taps:
  about: a tap is out of the datapath, and a waiver covers all taps without naming it
  base: nova-healthy
  edits:
    - {hosts: [compute1], command: overlay.datapath, remove_lines: tapea60cddb-3f}
    - {waivers: [{check: '*', subject: tap*, reason: known, until: '2999-01-01'}]}
  truth: {outcome: faults}
