---
minor_changes:
  - Each cause says how many VMs, networks and floating IPs lie behind it, and causes are ordered by that. The report and ``diagnosis.json``
    list the VMs.
  - The screen no longer shortens a fix or leaves out a proof when there are many causes. Most proofs are now one command, with what to
    look for.
