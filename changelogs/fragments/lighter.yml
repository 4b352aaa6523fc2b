---
breaking_changes:
  - The controller needs the Python packages in ``meta/requirements.txt``. Hosts still need none.
  - Some facts of the fleet hold their source, such as ``interface.carrier`` in ``fleet.used_links``. An own check with an old name is told the new one.
removed_features:
  - Remarks on how a suspected host stands out are gone, except for the firewall rules that only it has.
bugfixes:
  - A role that guards a restart no longer passes after an internal error in building the facts.
minor_changes:
  - In check files, traits go under ``causes`` and the keys of reports under ``report``. Files without these sections still load.
