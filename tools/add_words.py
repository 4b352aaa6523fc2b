"""Add the words of a program's messages to the vocabulary that logs may keep.

    strings /usr/lib/frr/bgpd | PYTHONPATH=.build .venv/bin/python tools/add_words.py

Only runs of three or more words count. Never feed it the logs of a real cloud: they may hold the secrets that it is meant to hide.
"""

import re
import sys
import textwrap
from pathlib import Path

from ansible_collections.midonet.diagnostics.plugins.module_utils._host.redaction import free_text, vocabulary

if __name__ == "__main__":
    sentences = " ".join(re.findall(r"(?<![\w%\\])[A-Za-z]+(?:[:,.]? [A-Za-z'-]+){2,}\b", sys.stdin.read()))
    stems = {*vocabulary.WORDS.split(), *map(free_text.stem, re.findall(r"\b(?:[A-Za-z][a-z]{2,15}|[A-Z]{3,15})\b", sentences))}
    path = Path(vocabulary.__file__)
    path.write_text(path.read_text().partition("WORDS = ")[0] + f'WORDS = """\n{textwrap.fill(" ".join(sorted(stems)), 140)}\n"""\n')
