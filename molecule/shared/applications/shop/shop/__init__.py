"""A Django project that takes orders."""
