---
major_changes:
  - The playbook ``repair`` replaces the shell programs in fixes. It acts only if it finds the fault again, and supports ``--check --diff``.
minor_changes:
  - Lost SNAT rules are restored by the playbook ``repair``, in a form that Neutron can manage. Before MidoNet 5.0 they get a ``midonet-cli`` command.
  - The module ``topology_info`` shows one object on both sides (``id``), or the state of a ``port``. Proofs use it in place of ``midonet-cli``.
breaking_changes:
  - A check's ``proof`` has no ``query``, and takes no lists as values. Give its ``module`` an argument instead, which may have placeholders.
