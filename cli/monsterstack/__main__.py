"""The entry point of `python -m monsterstack`."""

from .main import main

main()
