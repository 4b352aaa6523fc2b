# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Render the diagnosis for people and CI systems.

Start with screen.py (the terminal report) or html.py (report.html, from templates/). markdown.py, junit.py, metrics.py and spreadsheet.py
produce the other formats. Screens are built on terminal_page.py. cause_diagram.py, pictures.py, timeline.py and project_drawing.py prepare
the data for drawings, and evidence_quotes.py selects the output to quote. pages.py renders the other playbooks' pages too.
"""
