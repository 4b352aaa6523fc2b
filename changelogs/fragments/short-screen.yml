---
minor_changes:
  - The screen is half as long. Counts by layer, symptoms, statistics, unrelated changes and next steps appear with ``-v`` and in the report.
  - Progress is one line that is redrawn on a terminal, and a few lines in a log.
  - The last line counts the functions by state instead of naming them.
