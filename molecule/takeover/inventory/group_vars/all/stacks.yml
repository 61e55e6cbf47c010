---
stacks: [monsterstack, edge]
