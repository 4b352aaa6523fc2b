"""Apply random faults to a disposable cloud, and compare the diagnosis with real connections. See docs/internals/random-faults.md."""
