---
security_fixes:
  - Secrets are removed from JSON, firewall rules and listings value by value. A router named ``secret`` no longer damages the list it is in.
  - More forms of secrets are recognized in logs, and ``midonet_host_deadline`` interrupts the scrubbing of a single huge text.
  - A record from elsewhere cannot supply its own findings, put templates into suggested commands, or block the run with a named pipe.
  - The size limit for archives also counts headers and skipped files.
bugfixes:
  - A masked value in nftables or ``iptables -L`` output makes its rule undecidable, instead of being compared as a port or interface name.
  - A round logs in to the REST API once, even if scripts are sent as arguments (``su``, ``requiretty``).
  - Tools written in Python leave no compiled files on hosts.
  - Names that look like URLs are no longer dropped from the topology.
  - Anonymised records no longer keep names with a Turkish dotted capital I.
