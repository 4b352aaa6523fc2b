---
release_summary: >-
  The first release finds the root cause of connectivity problems in a MidoNet cloud, on live hosts or from a saved record.
major_changes:
  - The playbooks ``troubleshoot`` and ``smoke`` check a cloud of MidoNet 2015.06 or 5.x without changing it, and name each root cause with
    whom it affects, a proof and a fix.
  - A disagreement between hosts, NSDB and Neutron counts only if a confirmation round shows it again. VMs that boot, stop or migrate are no fault
    until they are stuck.
  - The ports of VMs that Nova shows as deleted, stopped or failed long ago are one warning, and affect no VM.
  - A loss of a few packets is sampled again, and is a fault only if it goes on.
  - Each run saves a redacted record. ``analyse`` and ``compare`` work on records, without access to the hosts.
  - The virtual topology is read from ZooKeeper, with paced requests and progress on the screen. The API stands in if no host can read it.
    A malformed object is a finding about that object.
  - A simulation of the virtual topology says who can reach whom, and where MidoNet differs from Neutron's intent.
  - The playbook ``trace`` finds where packets between two VMs, or a VM and the outside, are lost. ``locate`` tells whether a VM
    works, and who has to act. Both take a project's and a VM's name. On MidoNet 5.x
    they read only the part of the topology that the question needs.
  - The playbook ``connectivity`` sends real packets through the tunnels, over a test network that it removes again.
minor_changes:
  - A run that is limited to some hosts, layers, checks or commands is at best ``partial``, and never ``healthy``.
  - The result of a run is also in ``diagnosis.json``, which has a JSON Schema.
  - Each diagnosis is also written as Prometheus metrics. A systemd timer and alert rules notify you once of each root cause.
  - A run that is interrupted, hangs or runs out of disk space says so, prints the command that analyses its record, and fails its JUnit report.
  - Your own Python programs can open a record with the class ``Analysis``.
  - Each layer is a role, which can guard a playbook of your own. A guard fails for a host that it could not check.
  - The module ``midonet_facts`` and the ``*_info`` modules answer single questions.
  - The inventory plugin ``midonet`` takes the hosts from MidoNet's API.
  - The playbooks ``split``, ``gather`` and ``merge`` collect a large fleet in slices.
  - The playbook ``watch`` looks for faults that come and go. After a fix, ``troubleshoot`` reports which causes are gone.
known_issues:
  - The collection was tested on small real clouds, a lab and generated fleets, but never on a production cloud.
