---
minor_changes:
  - Each status under ``about`` in the facts has ``gaps``, which lists the parts of its reason, each with its kind and command.
bugfixes:
  - The names of interfaces, taps, firewall chains and zones are shell-quoted in every command that a fix or a trace suggests.
