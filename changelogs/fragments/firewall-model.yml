---
bugfixes:
  - A native nftables table that is named like one of iptables, such as ``ip filter``, is no longer left out. A dormant table is no cause.
  - The chains of iptables' two back ends are no longer merged, and a fix calls ``iptables-legacy`` where that holds the rule.
  - Inline chains, connection marks, the bridge family and the place of connection tracking among the hooks are evaluated. An unknown
    statement or target makes the verdict undecidable, and no longer counts as harmless.
  - A firewall that stops a server's answers is a cause, and so is DNAT away from a server that listens on the host.
  - A firewall rule or route that stops the agents' connections to Nova's metadata API is their cause.
  - A firewall that may block traffic which was not seen is a warning, unless its counter shows that it stops nothing.
  - A firewall fix covers every chain that blocks the traffic, in both directions, and names the peers of outgoing traffic too.
  - Routes are looked up with the packet's mark and with the source that the kernel selects. Dead routes are skipped, and the table
    ``default`` is read.
  - A local route that covers a peer is a warning while a longer prefix in the main table may still win.
  - A peer's address on a dummy, on ``lo`` or on an empty bridge of another host is a cause.
  - In a check, a list field equals a literal list with the same values.
breaking_changes:
  - A host with legacy iptables tables, and only the ``iptables`` of nf_tables, makes the run incomplete unless the listed rules drop the
    traffic. Install ``iptables-legacy-save``, unload the legacy modules, or set ``midonet_skip_evidence=underlay.firewall`` for that host.
  - In the firewall's facts, the chains and rules of iptables may repeat a name, once for each ``backend``, and ``nftables`` also has the bridge
    family. A condition on ``ct mark`` has the field ``connection_mark``, and one on ``ct status`` has ``status``. Select by ``backend`` where you
    look a chain up by its name.
