---
id: S54
title: A network is in Neutron but not in MidoNet
hosts: {P: api}
expect: {outcome: healthy, never: [topology.port.bound, vm.locate], waits: {topology.sync@P: a run over a fleet does not query Neutron for its lists}}
simulator:
  - {host: P, network_elsewhere: forgotten}
lab: {impossible: the API stand-in stores no networks}
