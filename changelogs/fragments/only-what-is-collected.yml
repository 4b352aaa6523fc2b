---
removed_features:
  - flows_info - ``path`` no longer reads dumps in the format of Open vSwitch, and fails with an explanation. Dump with ``mm-dpctl`` instead.
  - >-
    Output that no command asks for is no longer parsed: the JSON of ``ip``, ``nft`` and ``vtysh``, ``ip -o``, ``nstat`` and ``aa-status``.
    If an old record holds such output, it is reported as not understood.
