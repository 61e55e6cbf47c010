import sqlite3

sqlite3.connect("db.sqlite3")
