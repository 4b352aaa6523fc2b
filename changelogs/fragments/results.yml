---
minor_changes:
  - Each run writes ``report.md``, a short report for tickets. Host output is escaped so that it cannot create markup, links or mentions.
  - >-
    ``junit.xml`` has one case per check and host role instead of one per finding, which gives a few hundred cases at any fleet size.
  - AWX receives the verdict, causes and fixes as job artifacts (``midonet_outcome``, ``midonet_causes``).
