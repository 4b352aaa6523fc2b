---
minor_changes:
  - Playbooks and roles set ``midonet_verdict`` and ``midonet_host_verdict``, so that later tasks can act on the result.
  - With ``midonet_defer_failure``, an importing playbook goes on after a failed verdict, until it imports ``midonet.diagnostics.verdict``.
  - The role ``layers`` checks several layers from one collection.
  - With Ansible's default callback, each layer's play is named after its result, and a run that passes prints its verdict.
bugfixes:
  - With too old a Python or ansible-core, playbooks, roles and plugins name the versions that they need, and exit with 4.
  - Our signal handlers and other changes to Ansible's process last only as long as a run, and the modules install none.
  - The report no longer blames a host for a fault in the virtual topology, such as a disabled port.
breaking_changes:
  - A failed verdict marks the hosts at fault, and silent ones, as failed in the recap. It marks ``localhost`` only if there are none.
    Its message no longer repeats the causes. Read them from ``midonet_verdict.causes``, or in AWX from ``midonet_causes``.
  - A role no longer moves ``records/latest``. To analyse or report on its record, pass ``midonet_verdict.record``.
  - The internal module ``check`` is gone, and so is the ``findings`` in the result of ``plan``. Use ``<role>_findings``.
