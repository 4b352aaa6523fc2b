---
bugfixes:
  - A firewall rule that blocks GRE is reported as one cause, together with the tunnel packets that it drops.
  - API servers are pinged at their address towards ZooKeeper, instead of their first address.
  - A failed API login quotes the latest error in the API's log, and a fatal PCIe error explains a network card's lost link.
