---
minor_changes:
  - Runs start sooner, because Python now caches the collection's bytecode where its directory is writable.
