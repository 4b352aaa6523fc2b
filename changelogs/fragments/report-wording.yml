---
minor_changes:
  - One file per language lists every text, including reasons, errors, states and the names of facts. To add a language, copy ``texts/en.yml``.
  - The screen says when a compute or gateway host has no MidoNet agent, and a title names each missing file.
  - Error messages and module documentation are in plainer English, and a missing command is reported without shell line numbers.
  - Screen readers announce the state of each host in the report, and which command a button copies.
bugfixes:
  - A run in which no check produced a result, such as the analysis of an empty record, is incomplete instead of healthy.
