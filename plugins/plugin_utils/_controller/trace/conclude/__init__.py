# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""From a Localization to the answer of a trace. This package decides the outcome and the hosts to look at.

conclusion  conclude(): the result of the measurements; loss describes a loss, and finds the hosts behind it
comparison  compares that with the virtual topology
causes      adds the causes of the diagnosis that explain it; firewall adds the rule that stops the tunnel
result      the result, whose sentences stay phrases until render_result() puts them into English
"""
