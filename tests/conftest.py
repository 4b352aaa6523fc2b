"""Settings of the property tests."""

from hypothesis import settings

# The same few examples in each run; `--hypothesis-profile=thorough` looks for new ones.
settings.register_profile("quick", max_examples=25, derandomize=True, deadline=None)
settings.register_profile("thorough", max_examples=500, deadline=None)
settings.load_profile("quick")
