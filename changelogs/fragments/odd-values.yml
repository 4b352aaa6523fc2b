---
bugfixes:
  - A non-numeric carrier change counter in the second sample no longer causes an internal error.
  - Archives are rejected if they expand excessively or would fill the disk.
  - Output that cannot be scrubbed within ``midonet_host_deadline`` is discarded instead of holding up the run.
