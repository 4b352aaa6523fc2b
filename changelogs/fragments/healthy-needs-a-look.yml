---
breaking_changes:
  - The playbook ``smoke`` makes all measurements of ``troubleshoot``, and takes as long. It sends pings and, in a routed underlay, path probes.
    With ``midonet_wait``, its last measurement begins when the time is up, so raise a job's timeout by the time of one run.
  - A check that could show a broken function and lacks its evidence makes the run incomplete, also if a program or a log is missing or root
    is refused. Install the package that the screen names, or declare the gap with the ``midonet_skip_evidence`` that it prints.
  - A run in which a load balancer or VPN loses connections has the new outcome ``degraded``, and its JUnit verdict is skipped. The exit code
    stays 0. Scripts that compare the outcome with ``healthy`` should accept ``degraded`` too, or read the exit code.
  - A BGP session that is down in an agent's first two minutes, or while its peer restarts, makes the run incomplete and fails a guard.
    Give ``smoke`` a ``midonet_wait`` of at least 120 after a restart. Guards no longer need ``bgp_session_settle_s=0``.
  - A log message which says that a part of a running process gave up makes the run incomplete. Restart that service, or add a waiver.
    An existing waiver of the message still applies.
  - A stored record of ``smoke`` that has only one round is ``partial`` when it is analysed again, and no longer ``healthy``. Its exit code
    stays 0. Run ``smoke`` again for a whole verdict.
minor_changes:
  - The agent's log is also looked for at the paths in ``logback.xml``, and in the journal.
  - The new check ``agent.metadata.requests`` warns of failed metadata requests with no success after them.
  - The facts of a log message have ``period_s``, and a log's ``messages`` also list known ones from before the last hour.
bugfixes:
  - The playbook ``smoke`` no longer calls a cloud healthy that has a small MTU, dropped tunnels or a hung agent.
  - A guard refuses to restart a gateway whose partners carry no traffic.
  - A known loss that a log repeats every few minutes stays a cause until it is overdue by its own period.
  - A VM that went down with its host less than a day ago is a cause, also without credentials for Nova.
  - A log in an unknown format counts as not read, and no longer as free of errors.
  - An incident keeps its first title while only the numbers in it change.
  - A command that was refused, and ended with 0, no longer passes for an empty list.
  - The last line no longer says that the impact is unknown below a cause that affects no VM. A dead BGP daemon whose gateway can be spared
    is no gap.
