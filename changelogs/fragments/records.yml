---
minor_changes:
  - The playbook ``plan`` writes and lists what each host would run, without connecting to any; ``midonet_skip_evidence`` leaves commands out.
  - A record that does not fit on its disk is kept in memory, and the result is shown before anything is written.
security_fixes:
  - >-
    ``analyse``, ``merge`` and ``compare`` use the current thresholds, waivers, checks and layers, not those that came with a record;
    ``midonet_rules=record`` uses them.
