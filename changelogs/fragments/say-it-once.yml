---
minor_changes:
  - Warnings have a short ``title`` and ``details``, as causes do, and the message of a JUnit failure is the title of its cause.
  - The report links each check to the manual if the environment variable ``MIDONET_MANUAL_URL`` is set.
  - The screen leaves out findings' messages and changes that only repeat a cause, and says so if the affected VMs are not known.
bugfixes:
  - A failed test of external connectivity affects all VMs that use it. It used to say that no VM is affected.
  - A function that fails only on hosts without VMs names them, instead of being shown as working on all hosts.
  - The ``trace`` commands of the matrix page have the inventory and login, or the record.
  - If no security group rule allows a service, ``trace`` no longer cites logged changes of rules for other services.
  - The firewall check reads the port of a server with an IPv6 address, and fixes for ICMPv6 rules use ``--icmp-type``.
  - A single-quoted last setting of ``midolman-env.sh`` needs no final newline.
