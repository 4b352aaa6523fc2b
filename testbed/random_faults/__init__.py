"""Apply random faults to a disposable cloud, and compare the diagnosis with real connections. See testbed/random_faults/README.md."""
