---
major_changes:
  - midonet_facts - works like ``setup``, for example with ``gather_subset=links,clock``. Named subsets are collected regardless of the host's groups.
minor_changes:
  - All modules that return facts accept ``query``, a JMESPath expression that is evaluated on the controller.
  - MidoNet generations are now called ``legacy`` (up to 2015.06) and ``v5``. ``A`` and ``B`` still work in older records and checks.
  - >-
    ``underlay.addr.unique`` reports a device outside the fleet that answers for a host's address, and names its vendor if netaddr is installed.
  - If a host runs out of memory, the kernel kills the collection's commands first.
