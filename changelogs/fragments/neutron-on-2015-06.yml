---
bugfixes:
  - On MidoNet 2015.06, a working floating IP is no longer said to lack its DNAT rule.
  - On MidoNet 2015.06, a router's route to its own Neutron subnet is no longer said to lead nowhere.
