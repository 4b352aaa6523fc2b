---
minor_changes:
  - With ``--limit``, Ansible's recap marks an affected host as failed, instead of the first host in the run.
  - A role used alone prints what failed, where, and how to fix it.
  - >-
    ``compare`` writes ``comparison.html``, which shows what changed, starting with the causes.
  - The reports work on phones and pass the axe-core accessibility checks.
