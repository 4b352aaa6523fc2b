"""Random firewalls and routes, and the real kernel's verdict on them.

Nothing here imports the collection or follows its model. The grammars come from the tools' manuals, so that they do not share the
model's blind spots.
"""
