# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plan a connectivity test, which sends real packets through the tunnels (docs/tasks/test-tunnels.md).

Start with plan_test() and choose_peers() in plan.py. The package fleet/connectivity evaluates the results.
"""
