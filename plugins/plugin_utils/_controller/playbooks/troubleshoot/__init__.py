# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The playbook troubleshoot. It collects with the stages in run/stages, and ends with stages.diagnose().

smoke, watch, connectivity, merge and analyse end in the same way.
"""
