---
minor_changes:
  - Analysing a healthy fleet writes 98% less data. Records no longer store facts, and ``findings/`` only has details of checks that did not pass.
  - In ``diagnosis.json``, only the first 300 symptoms of each check list their evidence.
