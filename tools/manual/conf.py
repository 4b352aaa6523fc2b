"""Sphinx's settings for the manual. Neither building nor reading it uses the network."""

from __future__ import annotations

from pathlib import Path

from docutils import nodes
from sphinx.application import Sphinx

project = "midonet.diagnostics"
extensions = ["myst_parser", "sphinx_antsibull_ext"]
myst_heading_anchors = 3
smartquotes = False  # they would turn --become into a dash

html_theme = "furo"
html_title = "MidoNet diagnostics"
html_static_path = ["static"]
html_css_files = ["manual.css"]
html_js_files = ["checks.js"]
html_copy_source = False
html_show_copyright = False
html_use_index = False
html_search_scorer = str(Path(__file__).with_name("scorer.js"))
html_show_search_summary = False  # summaries are fetched, which browsers refuse under file://

# These are in Ansible's own documentation, and stay plain text.
nitpick_ignore_regex = [
    ("std:ref", r"ansible_collections\.ansible\.builtin\..*"),
    ("std:ref", "action_plugins|ansible_configuration_settings|callback_plugins"),
    ("std:envvar", "ANSIBLE_CACHE_PLUGIN.*"),
]


def anchor_checks(app: Sphinx, doctree: nodes.document) -> None:
    """Make each check's exact ID its anchor on its role's page. Docutils would replace its dots and underscores."""
    if app.env.docname.rpartition("/")[0].endswith("checks"):
        for section in doctree.findall(nodes.section):
            if isinstance(section.parent, nodes.section):
                section["ids"].insert(0, section[0].astext())


def setup(app: Sphinx) -> None:
    """Set the anchors before Sphinx collects the table of contents."""
    app.connect("doctree-read", anchor_checks, priority=100)
