---
minor_changes:
  - Messages no longer name facts or NSDB fields. For authors of checks, ``unknown[].missing_fields`` in ``diagnosis.json`` has them.
  - A function that was called ``configured`` on screens and in reports is now ``not tested``.
  - The ``locate`` playbook ends with its reason. If it finds a fault, the working stages share one line unless you add ``-v``.
  - If Nova reported the state of a VM, fixes give that state instead of asking you to look it up.
bugfixes:
  - With ``midonet_replay``, confirmation rounds use the recorded states of VMs in Nova, as ``analyse`` does.
