"""One printer for each output format of MidoNet's tools and REST API, shared by the lab, the simulator and the tests.

The standard library is all they need. What they print is compared with recordings of the real programs (tests/recorded/data).
"""
