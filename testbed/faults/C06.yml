---
id: C06
title: A wrong time zone and a stopped agent
hosts: {A: compute}
expect:
  outcome: faults
  causes: [agent.process.midolman@A]
  warnings: [underlay.time.timezone@A]
  never: [underlay.time.timezone, overlay.host.alive]
  cards: 1
simulator:
  - {fault: S20, with: {A: A}}
  - {fault: S25, with: {A: A}}
lab:
  hosts: {A: compute2}
  parts: [S25]
  inject:
    - {on: compute2, run: ln -sf /usr/share/zoneinfo/Asia/Tokyo /etc/localtime}
  undo:
    - {on: compute2, run: ln -sf /usr/share/zoneinfo/Etc/UTC /etc/localtime}
  evidence:
    - on: compute2
      item: underlay.clock
      healthy: ' \+0000 '
      broken: ' \+0900 JST'
