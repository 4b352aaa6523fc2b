# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Fleet facts that summarise the results of the connectivity test.

Start with endpoints.py, which covers each host's own test ports. paths.py compares the packets sent and received between hosts, and
gateways.py follows external connections through the uplinks.
"""
