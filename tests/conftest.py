"""Settings of all tests."""

import gc

import yaml
from hypothesis import settings

# Ten thousand tests and their cached fleets are millions of objects, which the garbage collector would examine again and again.
gc.set_threshold(100_000, 20, 100)

# The tests read several thousand lines of YAML with safe_load(), which is ten times as fast with libyaml.
yaml.SafeLoader = getattr(yaml, "CSafeLoader", yaml.SafeLoader)

# The same few examples in each run; `--hypothesis-profile=thorough` looks for new ones.
settings.register_profile("quick", max_examples=25, derandomize=True, deadline=None)
settings.register_profile("thorough", max_examples=500, deadline=None)
settings.load_profile("quick")


def pytest_sessionfinish() -> None:
    """pytest ends with five full garbage collections, which would examine every cached fleet."""
    gc.freeze()
