---
minor_changes:
  - The manual is shorter, and has new pages on how the collection works and on its limits. Many pages have moved, so start from
    ``docs/README.md``.
  - An installed collection has the whole reference of checks, playbooks, modules and facts, without ``make docs``.
  - The example ``required-bgp.yml`` shows checks that require a BGP peer and an announced prefix.
  - The screens use plainer words, such as "network service" for "function" and "creating ports" for "making changes". Keys in JSON, options,
    metrics and check IDs are unchanged.
  - The timeline of incidents tells open from fixed, and an outage from lost redundancy.
bugfixes:
  - A variable overrides a threshold under ``limits`` in your own checks. It was ignored.
