"""The manual. generate_reference.py writes its generated pages, and `make docs` runs build.py for the site."""
