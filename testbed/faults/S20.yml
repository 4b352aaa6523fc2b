---
id: S20
title: One host uses UTC while the rest use JST
hosts: {A: compute}
expect: {outcome: healthy, warnings: [underlay.time.timezone@A], never: [underlay.time.offset, underlay.time.fleet, underlay.time.timezone]}
simulator:
  - {host: A, set: clock.zone, to: UTC}
  - {host: A, set: clock.zone_offset_s, to: 0}
lab:
  hosts: {A: compute1}
  inject:
    - {on: compute1, run: ln -sf /usr/share/zoneinfo/Asia/Tokyo /etc/localtime}
  undo:
    - {on: compute1, run: ln -sf /usr/share/zoneinfo/Etc/UTC /etc/localtime}
  evidence:
    - on: compute1
      item: underlay.clock
      healthy: ' \+0000 '
      broken: ' \+0900 JST'
