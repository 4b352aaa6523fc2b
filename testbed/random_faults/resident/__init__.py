"""The program that stays on each host and answers requests in JSON lines.

It is sent over the channel and never written to disk. It needs Python 3.9 and only the standard library.
"""
