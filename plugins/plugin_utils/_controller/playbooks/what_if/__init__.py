# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The playbook what_if: what would be lost if some hosts or services went down (docs/tasks/maintenance.md).

- outage: what the operator assumes to be down.
- duty, exits, placement: what hosts do for VMs elsewhere, and which other hosts can take over.
- fitness: the hosts and paths that are broken already.
- cloud: those duties, with the servers and their clients as they are in the record.
- prediction: the effects of one outage. It simulates no packet, so the list of all hosts is as quick as one question.
- expectations: those that the effects break.

stages.py turns the predictions into an answer (answer.py), which screen.py and page.py show.
"""
