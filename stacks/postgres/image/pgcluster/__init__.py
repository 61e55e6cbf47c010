"""Starts and administers the members of the stack postgres."""
