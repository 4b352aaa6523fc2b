---
minor_changes:
  - Suggested commands are ready to paste, with the run's inventory, ``--limit``, ``--become`` and options filled in.
  - >-
    ``midonet_record`` also accepts the name of a record in ``midonet_record_dir``.
