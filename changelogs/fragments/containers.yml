---
minor_changes:
  - The tools and BGP namespaces of a service in a container are reached through its process. Proofs and fixes are printed for that container.
bugfixes:
  - BGP namespaces that cannot be seen are no longer reported as missing.
  - The name of a missing ``vtysh`` is no longer masked.
