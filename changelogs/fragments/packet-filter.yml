---
minor_changes:
  - The firewall check follows every chain on a packet's path, including container port forwarding, and supports sets, ranges, negation, goto and marks.
  - Rules in the ``firewall`` facts have ``matches`` instead of ``protocol``, ``source``, ``ports`` and so on, and chains have a hook.
bugfixes:
  - >-
    Measurements take precedence over firewall rules. A blocking rule is a note if traffic still arrives, a warning if only new connections would fail, and
    a cause if connections time out.
  - Hosts with ufw, firewalld, nftables, Docker or Kubernetes are no longer reported as dropping traffic that they allow.
  - Policy routing rules are followed, and multipath routes are no longer mistaken for conflicting routes.
  - Filtered pings are not a fault if tunnel packets arrive.
  - A rule that cannot be evaluated, such as one that uses an ipset, is only a note unless traffic fails.
  - A missing default route only causes a warning if most other hosts have one.
  - Deliberately shared addresses, such as service addresses and container networks, are not reported as duplicates.
  - Container memory limits and denials, unrelated crashes and empty drives are not reported as host problems.
  - ntpd is reported as unsynchronised if it follows the host's own clock.
  - Dotted AS numbers in JSON, ``shutdown rtt`` and IPv6-only BGP neighbours are handled correctly.
