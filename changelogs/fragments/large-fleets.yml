---
minor_changes:
  - troubleshoot - large fleets are analysed in less time and memory, and most of the parsing is done while hosts are still answering.
  - record - ``findings/*.json`` shows the first 10 findings of each check and compresses the rest. Scripts should read ``diagnosis.json``.
bugfixes:
  - troubleshoot - with MidoNet up to 2015.06 and more than 1,000 hosts, ports were reported as missing from binding lists that had not been read.
