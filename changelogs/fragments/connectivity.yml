---
major_changes:
  - The playbook and role ``connectivity`` send real packets through every agent and tunnel, without VMs, and name the cause of a loss.
    ``midonet_connectivity=true`` adds the test to ``smoke``, ``troubleshoot`` and ``watch``, and the CI examples use it.
minor_changes:
  - A run says if tunnels were tested with real packets, or if none was tested.
  - A check that fails between all pairs of hosts is one cause.
  - The title of a cause begins with the host that its failed pairs have in common.
  - A check can take over the causes of another with ``explained_like``.
