"""The commands that list and change a stack's values."""
