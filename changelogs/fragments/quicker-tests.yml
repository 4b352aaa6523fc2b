---
trivial:
  - "``make test`` runs the tests that need no root, ``make quick`` those of what changed, and ``make test-all`` everything."
