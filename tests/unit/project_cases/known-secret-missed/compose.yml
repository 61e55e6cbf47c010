---
services:
  web:
    build: .
    ports: ["8000:8000"]
    environment:
      SECRET_KEY: q7Lw2vXc91mTzR5b
      ENCRYPTION_KEY: "00000000000000000000000000000000"
      SALT: mysalt
