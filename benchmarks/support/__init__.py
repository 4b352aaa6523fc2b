"""Helpers of the benchmarks: copies of the collection, measurements, and the flow reducer's inputs and baselines."""
