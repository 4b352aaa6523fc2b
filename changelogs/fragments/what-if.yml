---
major_changes:
  - what_if - the new playbook predicts what the loss of a host, a rack or a service would cost, from a record or the live cloud. Without
    ``midonet_down``, it lists the single points of failure.
minor_changes:
  - topology_info - hosts have ``container_weight`` and ``container_limit``.
