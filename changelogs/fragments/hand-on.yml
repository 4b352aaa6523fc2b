---
minor_changes:
  - With ``midonet_anonymise=true``, ``analyse`` creates a copy of the record without names and addresses, which you can share.
  - Secrets in a record are numbered instead of hashed. ``gather`` keeps keyed hashes until its records are merged.
