---
security_fixes:
  - Error messages, the kernel log, routing configurations, firewall options and API responses are now reduced to allowlists.
    Comments and log lines about logging in keep only basic words.
minor_changes:
  - The API's lists may now be 64 MiB instead of 8 MiB (``midonet_api_bytes``), and their timeout grows with ``midonet_host_deadline``.
    Responses are limited by the API host's free memory.
bugfixes:
  - The ``trace`` playbook no longer starts a JVM on a host that is short of memory.
  - Semicolons in ``zookeeper_hosts`` are reported even if no other agent has a correct list.
  - Quoted text in an iptables rule can no longer mask the options that follow it.
  - Expressions in checks are limited in length, nesting and format width, so a record's own checks cannot exhaust time or memory.
