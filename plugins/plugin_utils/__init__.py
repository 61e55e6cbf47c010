# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Code that runs only on the controller. Its first import turns the bytecode cache on."""

from . import controller_cache

controller_cache.install()
