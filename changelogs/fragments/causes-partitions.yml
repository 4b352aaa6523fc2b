---
bugfixes:
  - An isolated rack is reported as one cause at any fleet size, even if only a sample of host pairs is pinged.
  - A hung ZooKeeper server is reported as the cause of a lost quorum, not as a separate fault.
  - A missing route also explains lost pings from hosts that the affected host does not probe.
  - If the API is unavailable, the tunnel interface is identified from the datapath's traffic.
minor_changes:
  - A warning that leads to a failure, such as debug logging that fills a disk, is reported as its cause.
