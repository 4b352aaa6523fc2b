---
security_fixes:
  - >-
    Records keep only the required values from configuration files and command lines; all others become ``***``. Anything else that looks like a secret is
    replaced without damaging the surrounding text.
bugfixes:
  - UUIDs in REST API paths are no longer mistaken for secrets when a name contains the Turkish ``İ`` or a word like ``basic``.
