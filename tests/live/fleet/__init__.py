"""Tests against a fleet of local hosts over real SSH. Start with ssh_fleet.py."""
