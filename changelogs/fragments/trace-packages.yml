---
trivial:
  - The code for a packet's path is grouped into ``network``, ``topology`` and ``trace``. No result has changed.
  - "``make same BASE=COMMIT`` compares the facts, diagnoses and traces of two commits."
