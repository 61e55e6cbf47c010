"""Each order is stored in the Compose file's PostgreSQL, the bundled one, SQLite and a file."""

import contextlib
import os
import sqlite3
from pathlib import Path

import psycopg
from django.http import HttpResponse, JsonResponse

from .models import Order

UPLOADS = Path("/uploads")
TABLE = "CREATE TABLE IF NOT EXISTS orders (text text)"


def page(_request):
    return HttpResponse("shop", content_type="text/plain")


def orders(request):
    with (
        psycopg.connect(os.environ["LEDGER_URL"], autocommit=True) as ledger,
        contextlib.closing(sqlite3.connect("/state/index.db", isolation_level=None)) as index,
    ):
        index.execute("PRAGMA journal_mode=WAL")
        for database in (ledger, index):
            database.execute(TABLE)
        if request.method == "POST":
            text = request.POST["text"]
            (UPLOADS / f"{text}.txt").write_text(text)
            index.execute("INSERT INTO orders VALUES (?)", [text])
            ledger.execute("INSERT INTO orders VALUES (%s)", [text])
            return JsonResponse({"id": Order.objects.create(text=text).id}, status=201)
        return JsonResponse(
            {
                "orders": list(Order.objects.values("id", "text", "receipt")),
                "ledger": [text for (text,) in ledger.execute("SELECT text FROM orders")],
                "index": [text for (text,) in index.execute("SELECT text FROM orders")],
                "uploads": [file.read_text() for file in UPLOADS.glob("*.txt")],
            }
        )
