---
minor_changes:
  - Analysing a healthy fleet writes 98% less data. Records no longer store facts, and ``findings/`` only has details of checks that did not pass.
