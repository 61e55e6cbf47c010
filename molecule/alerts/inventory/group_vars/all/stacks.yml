---
stacks: [monsterstack, monitoring, map]
