---
- name: Check the layers in midonet_layers, set their findings, and fail hosts as layers_fail_on says
  ansible.builtin.import_role: {name: midonet.diagnostics._common}
  vars: {_common_layer: layers}
