---
minor_changes:
  - One file per language now translates reasons, errors and ``junit.xml`` too. ``tools/extract_texts.py`` prints its template.
  - The screen says when a compute or gateway host has no MidoNet agent, and a title names each missing file.
  - Error messages and module documentation are in plainer English, and a missing command is reported without shell line numbers.
