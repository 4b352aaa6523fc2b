---
# Run with `promtool test rules midonet.rules.test.yml`. Each series has one value a minute.
rule_files: [midonet.rules.yml]
evaluation_interval: 1m

tests:
  - name: an incident fires at once, gains a critical alert and a new title, and is resolved by its fix
    interval: 1m
    input_series:
      - {series: 'midonet_diagnosis_evidence_timestamp_seconds{instance="ctl"}', values: 0x20}
      - series: midonet_diagnosis_incident_start_timestamp_seconds{instance="ctl", incident="1a2b3c4d", check="bgp.session", severity="warning"}
        values: _x5 300x9 stale
      - series: midonet_diagnosis_incident_start_timestamp_seconds{instance="ctl", incident="1a2b3c4d", check="bgp.session", severity="critical"}
        values: _x10 600x4 stale
      - series: >-
          midonet_diagnosis_incident_info{instance="ctl", incident="1a2b3c4d", title="BGP is down on gw1", impact="no VM is affected",
          fix="Check the peer.", record="records/first"}
        values: _x5 1x4 stale
      - series: >-
          midonet_diagnosis_incident_info{instance="ctl", incident="1a2b3c4d", title="BGP is down on gw1 and gw2", impact="6 VMs",
          unchecked="gw1 did not respond", record="records/first"}
        values: _x10 1x4 stale
    alert_rule_test:
      - {alertname: MidoNetIncident, eval_time: 4m}
      - alertname: MidoNetIncident
        eval_time: 5m
        exp_alerts:
          - exp_labels: &warning {instance: ctl, incident: 1a2b3c4d, check: bgp.session, severity: warning}
            exp_annotations:
              summary: BGP is down on gw1
              description: "Incident 1a2b3c4d: no VM is affected. Fix: Check the peer. Evidence: records/first on ctl."
      - alertname: MidoNetIncident
        eval_time: 10m
        exp_alerts:
          - exp_labels: *warning
            exp_annotations: &spread
              summary: BGP is down on gw1 and gw2
              description: "Incident 1a2b3c4d: 6 VMs. Last update: gw1 did not respond. Evidence: records/first on ctl."
          - exp_labels: {instance: ctl, incident: 1a2b3c4d, check: bgp.session, severity: critical}
            exp_annotations: *spread
      - {alertname: MidoNetIncident, eval_time: 15m}

  - name: a silent controller is reported, and its incident stays until it is back with the fix
    interval: 1m
    input_series:
      - {series: 'midonet_diagnosis_evidence_timestamp_seconds{instance="ctl"}', values: 0x4 stale _x594 36000x5}
      - {series: 'midonet_diagnosis_evidence_timestamp_seconds{instance="other"}', values: 0+60x610}
      - series: midonet_diagnosis_incident_start_timestamp_seconds{instance="ctl", incident="1a2b3c4d", check="bgp.session", severity="warning"}
        values: 0x4 stale
      - series: midonet_diagnosis_incident_info{instance="ctl", incident="1a2b3c4d", title="BGP is down", impact="6 VMs", record="records/first"}
        values: 1x4 stale
    alert_rule_test:
      - {alertname: MidoNetControllerSilent, eval_time: 9m}
      - alertname: MidoNetControllerSilent
        eval_time: 10m
        exp_alerts:
          - exp_labels: {instance: ctl, severity: warning}
            exp_annotations:
              summary: The controller that diagnoses the MidoNet cloud has gone silent.
              description: >-
                ctl or its node_exporter is down, or cannot read midonet.prom. Until it is back, new faults go unnoticed and open alerts
                stay as they are.
      - alertname: MidoNetIncident
        eval_time: 599m
        exp_alerts:
          - exp_labels: *warning
            exp_annotations: {summary: BGP is down, description: "Incident 1a2b3c4d: 6 VMs. Evidence: records/first on ctl."}
      - {alertname: MidoNetIncident, eval_time: 600m}
      - {alertname: MidoNetControllerSilent, eval_time: 600m}

  - name: faults without a root cause fire
    interval: 1m
    input_series:
      - {series: 'midonet_diagnosis_outcome{instance="ctl", outcome="faults"}', values: 0 1x5}
      - {series: 'midonet_diagnosis_causes{instance="ctl"}', values: 0x6}
    alert_rule_test:
      - {alertname: MidoNetFaultWithoutCause, eval_time: 0m}
      - alertname: MidoNetFaultWithoutCause
        eval_time: 1m
        exp_alerts:
          - exp_labels: {instance: ctl, outcome: faults, severity: warning}
            exp_annotations:
              summary: The MidoNet cloud has a fault.
              description: The run found faults, but no root cause. The latest record on ctl lists them.

  - name: one incomplete run does not fire, several do, and a fault does not resolve that
    interval: 1m
    input_series:
      - {series: 'midonet_diagnosis_outcome{instance="ctl", outcome="incomplete"}', values: 1x19 0x19 1x39 0x20}
      - {series: 'midonet_diagnosis_gaps{instance="ctl"}', values: 1x19 0x19 1x49 0x10}
      - {series: 'midonet_diagnosis_gap_info{instance="ctl", text="gw1 did not respond", fix="check SSH"}', values: 1x100}
    alert_rule_test:
      - {alertname: MidoNetDiagnosisIncomplete, eval_time: 19m}
      - {alertname: MidoNetDiagnosisIncomplete, eval_time: 69m}
      - alertname: MidoNetDiagnosisIncomplete
        eval_time: 70m
        exp_alerts: &incomplete
          - exp_labels: {instance: ctl, severity: warning}
            exp_annotations:
              summary: Part of the MidoNet cloud cannot be checked, which can hide an outage.
              description: "Reason: gw1 did not respond. Fix: check SSH. The latest record on ctl has the details."
      - {alertname: MidoNetDiagnosisIncomplete, eval_time: 89m, exp_alerts: *incomplete}
      - {alertname: MidoNetDiagnosisIncomplete, eval_time: 90m}

  - name: a full directory of records fires until there is space, and a damaged file for an hour
    interval: 1m
    input_series:
      - {series: 'midonet_diagnosis_record_dir_full{instance="ctl"}', values: 1x9 0x5}
      - {series: 'midonet_diagnosis_incident_file_damaged_timestamp_seconds{instance="ctl"}', values: 0x70}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{instance="ctl"})
        eval_time: 9m
        exp_samples:
          - {labels: '{alertname="MidoNetRecordDirectoryFull"}', value: 1}
          - {labels: '{alertname="MidoNetIncidentFileDamaged"}', value: 1}
      - {expr: 'ALERTS{instance="ctl"}', eval_time: 60m}

  - name: an internal error fires
    interval: 1m
    input_series:
      - {series: 'midonet_diagnosis_outcome{instance="ctl", outcome="error"}', values: 0 1}
    alert_rule_test:
      - {alertname: MidoNetDiagnosisFailed, eval_time: 0m}
      - alertname: MidoNetDiagnosisFailed
        eval_time: 1m
        exp_alerts:
          - exp_labels: {instance: ctl, outcome: error, severity: warning}
            exp_annotations:
              summary: The diagnosis of the MidoNet cloud had an internal error.
              description: Its result may lack faults. See `journalctl -u midonet-diagnostics` on ctl.

  - name: evidence is overdue after an hour, until the next run ends
    interval: 1m
    input_series:
      - {series: 'midonet_diagnosis_evidence_timestamp_seconds{instance="ctl"}', values: 0x69 4100x10}
    alert_rule_test:
      - {alertname: MidoNetDiagnosisOverdue, eval_time: 60m}
      - alertname: MidoNetDiagnosisOverdue
        eval_time: 61m
        exp_alerts:
          - exp_labels: {instance: ctl, severity: warning}
            exp_annotations:
              summary: The runs that diagnose the MidoNet cloud have stopped, or fail.
              description: The last evidence is 1h 1m 0s old. See `journalctl -u midonet-diagnostics` on ctl.
      - {alertname: MidoNetDiagnosisOverdue, eval_time: 70m}
      - {alertname: MidoNetDiagnosisAbsent, eval_time: 70m}

  - name: missing metrics fire after the first run has had its time
    interval: 1m
    alert_rule_test:
      - {alertname: MidoNetDiagnosisAbsent, eval_time: 29m}
      - alertname: MidoNetDiagnosisAbsent
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: Prometheus has no diagnosis of the MidoNet cloud.
              description: No run has written midonet.prom, or node_exporter on the controller is down or cannot read it.

  - name: an incident beyond the first 50 raises a new alert, and the one that they share stays
    interval: 1m
    input_series:
      - {series: 'midonet_diagnosis_incident_start_timestamp_seconds{instance="ctl", incident="more", severity="critical"}', values: 0x9}
      - series: midonet_diagnosis_incident_start_timestamp_seconds{instance="ctl", incident="more", severity="critical", newest="1a2b3c4d"}
        values: 0x4 stale
      - series: midonet_diagnosis_incident_start_timestamp_seconds{instance="ctl", incident="more", severity="critical", newest="5e6f7a8b"}
        values: _x5 300x4
      - {series: 'midonet_diagnosis_evidence_timestamp_seconds{instance="ctl"}', values: 0x9}
    promql_expr_test:
      - expr: count by (incident, newest) (ALERTS{alertname="MidoNetIncident", alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - {labels: '{incident="more"}', value: 1}
          - {labels: '{incident="more", newest="5e6f7a8b"}', value: 1}

  - name: metrics of a newer version, or of none after a downgrade, are reported until they fit again, even through a silence
    interval: 1m
    input_series:
      - {series: 'midonet_diagnosis_evidence_timestamp_seconds{instance="fits", source="live"}', values: 0x4 stale _x14 0x20}
      - {series: 'midonet_diagnosis_contract_version{instance="fits"}', values: 1x4 stale _x14 1x20}
      - {series: 'midonet_diagnosis_evidence_timestamp_seconds{instance="newer", source="live"}', values: 0x14 stale _x14 0x10}
      - {series: 'midonet_diagnosis_contract_version{instance="newer"}', values: 1x4 2x9 stale _x14 1x10}
      - {series: 'midonet_diagnosis_evidence_timestamp_seconds{instance="older", source="live"}', values: 0x40}
      - {series: 'midonet_diagnosis_contract_version{instance="older"}', values: 1x4 stale _x24 1x10}
    alert_rule_test:
      - {alertname: MidoNetRulesMismatch, eval_time: 9m}
      - alertname: MidoNetRulesMismatch
        eval_time: 10m
        exp_alerts: &mismatches
          - exp_labels: {instance: newer, severity: critical}
            exp_annotations:
              summary: &mismatch The alert rules for the MidoNet cloud do not fit its metrics, so an outage may raise no alert.
              description: >-
                Replace midonet.rules.yml with that of the collection on newer, and reload Prometheus. If you have just done so, run
                `systemctl start midonet-diagnostics` there.
          - exp_labels: {instance: older, severity: critical}
            exp_annotations:
              summary: *mismatch
              description: >-
                Replace midonet.rules.yml with that of the collection on older, and reload Prometheus. If you have just done so, run
                `systemctl start midonet-diagnostics` there.
      - {alertname: MidoNetRulesMismatch, eval_time: 29m, exp_alerts: *mismatches}
      - {alertname: MidoNetRulesMismatch, eval_time: 30m}
