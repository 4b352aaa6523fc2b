# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read and write records: the directories that hold the collected output and the results of a run.

Start with record.py, which describes the layout and has the Record class. manifest.py, text.py, findings.py and diagnosis.py define the
file formats, and cache.py stores computed results. A record may come from a stranger, so files.py, names.py and untrusted.py guard every
access. merge.py, archive.py and anonymous.py combine, pack and anonymise records, and leaks.py checks an anonymised copy.
playbooks.py lists the properties of each kind of run. upgrade.py converts the content of older records as it is read.
compression.py shrinks a finished record in place.
"""
