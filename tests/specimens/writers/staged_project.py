"""Format 8: a project with production's own values and staging, as the command leaves it."""

import os
import subprocess
import sys
import tempfile
from pathlib import Path

TARGET, SHOP, OLD = Path(sys.argv[1]), Path(tempfile.mkdtemp(), "shop"), Path.cwd()
COMPOSE = """\
services:
  web:
    build: .
    ports: ["8000:8000"]
    env_file: .env
    volumes: [".:/app", "./uploads:/app/uploads"]
  db:
    image: postgres:17
    ports: ["5432:5432"]
    environment: {POSTGRES_PASSWORD: "${DB_PASSWORD}"}
    volumes: ["data:/var/lib/postgresql/data"]
volumes:
  data: {}
"""
FILES = {
    "compose.yml": COMPOSE,
    "Dockerfile": 'FROM python:3.14\nWORKDIR /app\nCOPY . .\nCMD ["python", "app.py"]\n',
    "app.py": "print('shop')\n",
    ".env": "DB_PASSWORD=made-up-7f3a91c2\nSTRIPE_KEY=sk_laptop_made_up\nWORKERS=1\nTRACE=1\n",
    ".gitignore": ".env\nuploads\n",
}


def monsterstack(*words):
    environment = {**os.environ, "PYTHONPATH": f"{OLD}/cli:{OLD}/collections"}
    command = [sys.executable, "-P", "-m", "monsterstack", *words]
    subprocess.run(command, cwd=SHOP, env=environment, stdin=subprocess.DEVNULL, check=True)


subprocess.run(["git", "init", "-q", SHOP], check=True)
for name, text in FILES.items():
    (SHOP / name).write_text(text)
site = ("--domain", "shop.example.com", "--email", "ops@example.com")
monsterstack("init", ".", "--host", "root@203.0.113.7", *site)
monsterstack("env", "set", "STRIPE_KEY=sk_production_made_up", "WORKERS=4")
monsterstack("env", "unset", "TRACE")
monsterstack("add-staging", "staging.example.com")
left_out = ("--exclude=.git", "--exclude=artifacts")
subprocess.run(["tar", "-czf", TARGET / "project.tar.gz", *left_out, "-C", SHOP, "."], check=True)
