"""The command monsterstack. No module of this package imports Ansible, which is slow to load."""
