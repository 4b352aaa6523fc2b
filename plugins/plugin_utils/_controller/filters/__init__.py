# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter plugins, which parse text that a user has registered or pasted.

Start with parsers.py, which has a function for each filter. pasted.py removes what a terminal or an editor has added to the text, and
refusals.py says why a text is not accepted.
"""
