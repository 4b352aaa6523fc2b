---
minor_changes:
  - trace - finds a VM that runs on another host than the one that its port is bound to, and gives that cause with its fix.
  - Screens, reports and ``reachability_info`` call the addresses behind the uplinks "external hosts".
