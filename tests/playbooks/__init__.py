"""Tests that run whole playbooks. Start with runner.py and in_process.py."""
