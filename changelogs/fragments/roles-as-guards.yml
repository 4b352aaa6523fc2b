---
bugfixes:
  - A role no longer takes "unknown" for a pass. Under ``serial`` it also asks the play's other servers and gateways. With ``<role>_fail_on``,
    a host fails if a check that a function needs is unknown, or if another member of its group fails or does not answer.
  - A role runs the operator's own checks, or says that they belong to another role.
  - In a role, a mistake in an option or a file fails the task, instead of marking the host as unreachable.
  - In ``<role>_findings``, the ``message`` of an unknown finding is the reason.
  - The check ``zookeeper.quorum`` is unknown if a voter is not in the run, unless the leader reports it as in sync.
minor_changes:
  - A generated page lists the ``fleet.*`` facts that checks can read.
