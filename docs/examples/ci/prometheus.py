"""Print the newest diagnosis for the textfile collector: prometheus.py records/*/diagnosis.json > midonet.prom"""

import json
import sys
from datetime import datetime
from pathlib import Path

diagnosis = json.loads(Path(max(sys.argv[1:])).read_text("utf-8"))
hosts = diagnosis["coverage"]["hosts"]
print("# TYPE midonet_diagnosis_outcome gauge")
for outcome in ("healthy", "unexplained", "incomplete", "faults"):
    print(f'midonet_diagnosis_outcome{{outcome="{outcome}"}} {int(diagnosis["verdict"]["outcome"] == outcome)}')
print("# TYPE midonet_diagnosis_function gauge")
for function in diagnosis["functions"]:
    print(f'midonet_diagnosis_function{{name="{function["name"]}",state="{function["state"]}"}} 1')
print("# TYPE midonet_diagnosis_causes gauge")
print("midonet_diagnosis_causes", len(diagnosis["causes"]))
print("# TYPE midonet_diagnosis_unexplained_messages gauge")
print("midonet_diagnosis_unexplained_messages", len(diagnosis["unexplained"]))
print("# TYPE midonet_diagnosis_hosts gauge")
for state in ("complete", "partial", "not_reached", "failed"):
    print(f'midonet_diagnosis_hosts{{state="{state}"}} {hosts[state]}')
print("# TYPE midonet_diagnosis_checks_failed gauge")
for check, counts in diagnosis["counts"]["by_check"].items():
    if counts["fail"]:
        print(f'midonet_diagnosis_checks_failed{{check="{check}"}} {counts["fail"]}')
print("# TYPE midonet_diagnosis_started_seconds gauge")
print("midonet_diagnosis_started_seconds", datetime.fromisoformat(diagnosis["times"]["started"]).timestamp())
