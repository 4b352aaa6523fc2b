---
minor_changes:
  - Commands run at low CPU and I/O priority, and no JVM is started if less than 300 MB of memory is free.
  - If standard input cannot be used, the script is passed as plain text that security tools can inspect.
bugfixes:
  - Shell configuration files on hosts are now parsed instead of executed.
