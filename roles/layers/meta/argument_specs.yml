---
# The role's first task validates the options, and so they have the type raw.
argument_specs:
  main:
    short_description: Several layers, checked from one collection
    description:
      - Collects once, writes one record, and evaluates the checks of several layers' roles. It changes nothing on hosts.
      - Sets C(midonet_verdict), C(midonet_host_verdict) and each layer's C(<role>_findings).
    author:
      - the MidoNet diagnostics authors
    version_added: 1.0.0
    options:
      midonet_layers:
        type: raw
        description: The layers to check. The default is all but V(connectivity), which has a role of its own.
      layers_fail_on:
        type: raw
        description: The lowest severity that makes the role fail for a host. One of V(fail), V(warn) or V(never). A layer's own
          C(<role>_fail_on) wins. The default is C(midonet_fail_on) if that is set, and otherwise V(never).
