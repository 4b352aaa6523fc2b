---
minor_changes:
  - checks - a check declares its cause edges and traits in its own file (``explains``, ``explained_by``, ``ruled_out_by`` and others), so your
    own checks can explain those of the collection and be explained by them. See ``docs/add-an-edge.md``.
  - checks - ``label``, ``proof``, ``rate`` and ``merges_healthy`` take effect in your own checks. ``diagnosis.json`` has them under ``own_checks``.
  - checks - ``layer`` is optional and follows from the role. Files that have it still work.
