"""MonsterStack as the scenarios expect it."""

STACK = "monsterstack"
SERVICES = {"frontend": 3, "imagebackend": 2, "redis": 1}  # replicas
LIMITS = {  # memory in bytes, CPU time in microseconds of each 100 ms
    "frontend": (256 << 20, 50000),
    "imagebackend": (128 << 20, 30000),
    "redis": (256 << 20, 30000),
}
