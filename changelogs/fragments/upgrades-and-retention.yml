---
breaking_changes:
  - Replace ``midonet.rules.yml`` in Prometheus after the first run of this version. Its new critical alert ``MidoNetRulesMismatch`` fires
    unless the new metric ``midonet_diagnosis_contract_version`` is that of the rules.
  - Records have format 2, which earlier versions refuse. An older record gets it when it is analysed or compressed, so copy those that you
    may need after a downgrade.
  - The file ``diagnosis.json`` has format 6, because its outcome may be ``degraded``. Let scripts accept that number, and validate with the
    new schema.
  - An archive of a record may unpack to at most 8 GB, and one with a file that is too large to be read is refused instead of cut short.
    Unpack such an archive, and name the directory.
bugfixes:
  - A record opens again if its own checks have ``host`` under ``proof``, or use the threshold ``underlay_link_error_least``. The record's
    value of that threshold applies to ``underlay_loss_least``.
  - A record opens again if one of its own checks reads a fact that has been removed. That check is reported as not checked.
  - A version that cannot read compressed evidence refuses such a record, and no longer replaces its diagnosis with an incomplete one.
  - Retention, ``latest`` and the last healthy record follow the order of the runs, whatever the time zone or the clock. The order is kept
    in ``.record-order`` in the directory of records.
  - A renamed or anonymised healthy record no longer lets retention delete the last healthy one.
  - The next run with ``midonet_keep_records`` finishes a deletion that was killed, and removes the temporary files of killed runs.
  - A run with expectations no longer aborts under ``ulimit -v`` of 3 GiB. If the limit leaves too little to compute reachability, the run
    says so and is incomplete.
