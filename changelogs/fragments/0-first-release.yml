---
release_summary: >-
  The first release finds the root cause of connectivity problems in a MidoNet cloud, on live hosts or from a saved record.
