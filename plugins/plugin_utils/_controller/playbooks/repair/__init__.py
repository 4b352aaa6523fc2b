# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The playbook repair: find a repair in a fresh snapshot (api_requests.py), and carry it out (stages.py)."""
