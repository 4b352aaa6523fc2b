---
# What ansible-builder puts into an execution environment for this collection.
version: 1
dependencies:
  python: meta/requirements.txt
  system: meta/ee-bindep.txt
