---
trivial:
  - The tarball is reproducible, and comes with checksums and a list of its dependencies.
