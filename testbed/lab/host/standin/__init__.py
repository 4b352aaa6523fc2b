"""Shared code of the stand-ins. tests/unit/lab compares their output with real recordings."""
