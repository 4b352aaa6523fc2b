---
id: S72
title: Two compute hosts have the same host name
hosts: {A: compute, B: compute}
expect: {outcome: healthy, warnings: [underlay.identity.unique@A, underlay.identity.unique@B], cards: 0}
simulator:
  - {host: A, command: underlay.system, regex: [['{$A.name}', '{$B.name}']]}
lab:
  hosts: {A: compute1, B: compute2}
  inject:
    - {on: compute1, run: hostname compute2}
  undo:
    - {on: compute1, run: hostname compute1}
  evidence:
    - {on: compute1, item: underlay.system, healthy: '^compute1$', broken: '^compute2$'}
