"""The errors that end the experiment with a message instead of a traceback."""


class ExperimentError(Exception):
    """The experiment cannot start or continue."""


class HostLostError(ExperimentError):
    """A host's channel has closed or stopped answering."""
