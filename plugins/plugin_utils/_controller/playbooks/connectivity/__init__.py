# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The playbook connectivity, which sends real packets through the tunnels (docs/tasks/test-tunnels.md).

stages.py runs the test that plan.py has planned. The package fleet/connectivity evaluates the results.
"""
