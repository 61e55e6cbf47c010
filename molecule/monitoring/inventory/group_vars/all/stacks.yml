---
stacks: [monsterstack, edge, monitoring, map, portainer]
