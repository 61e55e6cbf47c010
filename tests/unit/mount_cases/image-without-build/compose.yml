---
services:
  web:
    image: timesheet:0.1
    ports: ["4000:4000"]
