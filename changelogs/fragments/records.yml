---
minor_changes:
  - The link ``records/latest`` points to the latest record, which is the default for ``analyse`` and for ``midonet_after``.
    A script that lists records should use ``records/2*``.
  - Every option that takes a record takes a tar archive too.
  - The playbook ``analyse`` repeats the question of a record of ``locate`` or ``trace``.
  - The stdout callback ``midonet.diagnostics.json`` prints the result of any playbook as one JSON document.
