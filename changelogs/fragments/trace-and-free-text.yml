---
minor_changes:
  - trace - names partial loss in a tunnel, drops at a tap, a stale ARP entry in a VM, and one service that fails while others work.
  - trace - hosts ping each other only with ``midonet_probe=true``, which now also works for outside addresses.
security_fixes:
  - Logs, comments and descriptions keep only known words, so that passwords that look like words no longer reach the record.
  - XML comments, CDATA, trailing comments and lines that follow a needed setting are removed from configuration files.
bugfixes:
  - Reading security groups no longer makes Neutron create a default group. Comparing them now needs ``openstacksdk``.
  - Cassandra's ``data_file_directories`` is no longer lost when secrets are removed.
  - The release tarball no longer depends on the version of ansible-core that builds it.
