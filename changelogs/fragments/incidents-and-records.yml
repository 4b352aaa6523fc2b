---
bugfixes:
  - incidents - the incident of a VM lasts until the VM runs, or its owner stops or deletes it.
  - incidents - an incident no longer ends because its finding became a note, because another problem hides its subject, or because there
    were no packets that could be lost.
  - incidents - while a cause cannot be checked again, its symptom neither replaces the incident's title and fix, nor is it called new.
  - incidents - a run that ends after a later one no longer replaces that run's metrics or takes the link ``latest``. It changes no incident
    either, unless it has a watch or a connectivity test.
  - alerts - an outage beyond the 50 incidents with series of their own notifies.
  - analyse - an anonymised record has aliases for public AS numbers.
  - agent - at most 60 kB of the watchdog log are read, so that a log with very long lines, or with a hole, gives its newest entries.
minor_changes:
  - analyse - the live run's reports are kept in the record as ``original-report.html``, ``original-diagnosis.json`` and so on, before they
    are written again. Retention goes by the kept verdict.
  - alerts - the series with ``incident="more"`` are joined by one of each severity with the label ``newest``. Add ``newest`` to ``equal`` in
    Alertmanager's inhibit rule, as in ``midonet.alertmanager.yml``, or else a critical one among them mutes new warnings.
breaking_changes:
  - repair - an address is only deleted from a security group's list if ``midonet_object`` names it, because one that you added looks like a
    deleted port's. ``addresses`` with ``all``, and ``delete`` with the ID of such a group, list the addresses and exit with 4. Pass those
    that may go as ``midonet_object=ADDRESS,ADDRESS``.
  - incidents - a note of one of your own checks no longer ends that check's incident. If the note does show that the fault is over, add
    ``note_clears`` to the check's ``report`` section.
