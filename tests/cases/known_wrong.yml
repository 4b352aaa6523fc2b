# Cases of this directory that are still judged wrongly, and why. A case that comes right has to leave this list.

field/tunnel-checksums-are-wrong: >-
  the record shows packets being lost, by a counter or a kernel message, and the verdict is healthy
