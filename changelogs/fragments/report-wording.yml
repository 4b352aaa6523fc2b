---
minor_changes:
  - The screen says when a compute or gateway host has no MidoNet agent, and a title names each missing file.
  - Error messages and module documentation are in plainer English, and a missing command is reported without shell line numbers.
  - Screen readers announce the state of each host in the report, and which command a button copies.
bugfixes:
  - A run in which no check produced a result, such as the analysis of an empty record, is incomplete instead of healthy.
  - After ``analyse``, the suggested ``recheck`` command also finds a record outside the record directory.
  - A rejected API login is no longer blamed on the password if the API has logged an error, and a wrong BGP peer AS shows both numbers.
  - The webhook and Prometheus examples use the newest record, the CI examples work without a system-wide pip, and GitLab verifies host keys.
