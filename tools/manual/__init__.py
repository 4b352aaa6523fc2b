"""The offline manual. `make docs` runs build.py."""
