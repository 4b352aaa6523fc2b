---
# Alert rules for the metrics of midonet.diagnostics. `promtool test rules midonet.rules.test.yml` tests them.
#
# While the controller cannot be scraped, every alert keeps its last state, for up to seven days. Silence must not read as "resolved".
groups:
  - name: midonet-diagnostics
    rules:
      # An incident has a series with the severity warning, and one with critical once it has broken a function. Let the second inhibit
      # the first, as in midonet.alertmanager.yml. There is no `for`, because the run has already confirmed the fault.
      - alert: MidoNetIncident
        expr: >-
          max without (alertname, alertstate) (
            midonet_diagnosis_incident_start_timestamp_seconds
            or (
              ALERTS{alertname="MidoNetIncident"}
              and on (instance) last_over_time(midonet_diagnosis_evidence_timestamp_seconds[7d])
              unless on (instance) midonet_diagnosis_evidence_timestamp_seconds
            )
          )
        annotations:
          summary: >-
            {{ $info := printf "midonet_diagnosis_incident_info{instance=%q, incident=%q}" $labels.instance $labels.incident -}}
            {{ with printf "%s or last_over_time(%s[7d])" $info $info | query }}{{ first . | label "title" }}{{ end }}
          description: >-
            {{ $info := printf "midonet_diagnosis_incident_info{instance=%q, incident=%q}" $labels.instance $labels.incident -}}
            {{ with printf "%s or last_over_time(%s[7d])" $info $info | query }}{{ with (first .).Labels -}}
            Incident {{ .incident }}: {{ .impact }}.{{ with .fix }} Fix: {{ . }}{{ end }}
            {{- with .unchecked }} Last update: {{ . }}.{{ end }}
            Evidence: {{ .record }} on {{ .instance }}.{{ end }}{{ end }}

      # Rules for other metrics stay silent in an outage, so this is critical. It also fires for metrics without a version.
      - alert: MidoNetRulesMismatch
        expr: >-
          max without (alertname, alertstate, severity, source) (
            midonet_diagnosis_evidence_timestamp_seconds unless on (instance) midonet_diagnosis_contract_version == 1
            or (
              ALERTS{alertname="MidoNetRulesMismatch", alertstate="firing"}
              and on (instance) last_over_time(midonet_diagnosis_evidence_timestamp_seconds[7d])
              unless on (instance) midonet_diagnosis_evidence_timestamp_seconds
            )
          )
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: The alert rules for the MidoNet cloud do not fit its metrics, so an outage may raise no alert.
          description: >-
            Replace midonet.rules.yml with that of the collection on {{ $labels.instance }}, and reload Prometheus. If you have just done
            so, run `systemctl start midonet-diagnostics` there.

      # With midonet_fail_on=warn, a run can have this outcome without a root cause.
      - alert: MidoNetFaultWithoutCause
        expr: >-
          last_over_time(midonet_diagnosis_outcome{outcome="faults"}[7d]) == 1
          unless ignoring (outcome) last_over_time(midonet_diagnosis_causes[7d]) > 0
        labels:
          severity: warning
        annotations:
          summary: The MidoNet cloud has a fault.
          description: The run found faults, but no root cause. The latest record on {{ $labels.instance }} lists them.

      # One incomplete run is common, for example while a host reboots. This leaves time for the next one. A fault often explains its own
      # gaps, so those do not start the alert, but they keep it.
      - alert: MidoNetDiagnosisIncomplete
        expr: >-
          last_over_time(midonet_diagnosis_gaps[7d]) > 0
          and on (instance) (
            last_over_time(midonet_diagnosis_outcome{outcome="incomplete"}[7d]) == 1
            or ALERTS{alertname="MidoNetDiagnosisIncomplete", alertstate="firing"}
          )
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: Part of the MidoNet cloud cannot be checked, which can hide an outage.
          description: >-
            {{ range printf "midonet_diagnosis_gap_info{instance=%q}" $labels.instance | query }}{{ with .Labels -}}
            Reason: {{ .text }}.{{ with .fix }} Fix: {{ . }}.{{ end }} {{ end }}{{ end -}}
            The latest record on {{ $labels.instance }} has the details.

      - alert: MidoNetDiagnosisFailed
        expr: last_over_time(midonet_diagnosis_outcome{outcome="error"}[7d]) == 1
        labels:
          severity: warning
        annotations:
          summary: The diagnosis of the MidoNet cloud had an internal error.
          description: Its result may lack faults. See `journalctl -u midonet-diagnostics` on {{ $labels.instance }}.

      # A run that ends before its verdict writes no metrics. The limit suits the timer's pause of 15 minutes and time limit of 20.
      - alert: MidoNetDiagnosisOverdue
        expr: time() - last_over_time(midonet_diagnosis_evidence_timestamp_seconds[7d]) > 3600
        labels:
          severity: warning
        annotations:
          summary: The runs that diagnose the MidoNet cloud have stopped, or fail.
          description: >-
            The last evidence is {{ $value | humanizeDuration }} old. See `journalctl -u midonet-diagnostics` on {{ $labels.instance }}.

      - alert: MidoNetControllerSilent
        expr: last_over_time(midonet_diagnosis_evidence_timestamp_seconds[7d]) unless midonet_diagnosis_evidence_timestamp_seconds
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The controller that diagnoses the MidoNet cloud has gone silent.
          description: >-
            {{ $labels.instance }} or its node_exporter is down, or cannot read midonet.prom. Until it is back, new faults go unnoticed
            and open alerts stay as they are.

      - alert: MidoNetDiagnosisAbsent
        expr: absent_over_time(midonet_diagnosis_evidence_timestamp_seconds[7d])
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: Prometheus has no diagnosis of the MidoNet cloud.
          description: No run has written midonet.prom, or node_exporter on the controller is down or cannot read it.

      - alert: MidoNetRecordDirectoryFull
        expr: last_over_time(midonet_diagnosis_record_dir_full[7d]) == 1
        labels:
          severity: warning
        annotations:
          summary: The directory for the records of the MidoNet diagnosis is full or read-only.
          description: Runs and alerts go on, but only the last record is kept. Free some space on {{ $labels.instance }}.

      - alert: MidoNetIncidentFileDamaged
        expr: time() - last_over_time(midonet_diagnosis_incident_file_damaged_timestamp_seconds[7d]) < 3600
        labels:
          severity: warning
        annotations:
          summary: The file of the MidoNet cloud's incidents was missing or damaged.
          description: >-
            Unless it could be restored from a copy, alerts that end now may not be fixed. The playbook incidents on
            {{ $labels.instance }} says which it was.
