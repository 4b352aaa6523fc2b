---
minor_changes:
  - The modules read only what they return from NSDB, also with ``query`` and ``id``. The hosts of a task share one read of the whole topology.
  - A guard, and a run with ``--limit``, read only the part of the topology around their hosts while that is enough. The last line says so.
  - A run on only the layers ``bgp``, ``api`` or ``cassandra`` collects from at most 24 compute hosts.
  - The modules print their progress on standard error.
  - Anonymising a record is faster.
bugfixes:
  - A role no longer refuses ``-e midonet_wait`` or ``-e midonet_textfile_dir``, which a playbook may need for ``smoke``.
  - Large pings that are lost because of a duplicate address are no longer reported as a low MTU.
  - An incident that goes on after its first cause was fixed says so in its title.
breaking_changes:
  - With ``project``, ``reachability_info`` writes only ``expectations.yml``, and returns its path instead of ``matrix``. For the matrix, run it
    again without ``project``.
