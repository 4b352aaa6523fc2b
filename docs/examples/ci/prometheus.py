"""Print the newest diagnosis for the textfile collector.

Usage: prometheus.py records/2*/diagnosis.json > midonet.prom
"""

import json
import sys
from datetime import datetime
from pathlib import Path


def gauge(name: str, meaning: str, values_by_labels: dict[str, float]) -> None:
    print(f"# HELP midonet_diagnosis_{name} {meaning}")
    print(f"# TYPE midonet_diagnosis_{name} gauge")
    for labels, value in values_by_labels.items():
        print(f"midonet_diagnosis_{name}{labels} {value}")


diagnosis = json.loads(Path(max(sys.argv[1:])).read_text("utf-8"))
verdict = diagnosis["verdict"]["outcome"]
if "selection" in diagnosis and verdict != "faults":  # a few checks cannot show that the cloud is healthy
    verdict = "incomplete"
outcomes = ("healthy", "unexplained", "incomplete", "faults")
gauge("outcome", "1 for the verdict of the run.", {f'{{outcome="{outcome}"}}': int(outcome == verdict) for outcome in outcomes})

functions = (f'{{name="{function["name"]}",state="{function["state"]}"}}' for function in diagnosis["functions"])
gauge("function", "1 for the state of each function of the cloud.", dict.fromkeys(functions, 1))
gauge("causes", "Root causes.", {"": len(diagnosis["causes"])})
gauge("unexplained_messages", "Log messages whose effect is unknown.", {"": len(diagnosis["unexplained"])})

hosts = diagnosis["coverage"]["hosts"]
states = ("complete", "partial", "not_reached", "failed")
gauge("hosts", "Hosts by collection state.", {f'{{state="{state}"}}': hosts[state] for state in states})

failures = {f'{{check="{check}"}}': counts["fail"] for check, counts in diagnosis["counts"]["by_check"].items() if counts["fail"]}
gauge("checks_failed", "Failed findings of each check.", failures)

started = datetime.fromisoformat(diagnosis["times"]["started"])
gauge("started_seconds", "When the run began, in seconds since 1970.", {"": started.timestamp()})
