# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The action plugins and their helpers. No other package on the controller imports Ansible.

Start with plan.py and collect.py, which a run alternates between: plan gets the next step from the planner process (planner.py), and
collect runs each host's job (host.py, transport.py). verdict.py sets the exit code.

info.py, reachability_info.py and midonet_facts.py implement the modules for use in other playbooks. base.py has the base classes,
and loader.py loads an action. internals/ has all that goes beyond Ansible's documented interface.
"""
