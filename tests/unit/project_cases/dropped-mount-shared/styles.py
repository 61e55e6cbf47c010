# ruff: noqa: SIM115
open("site.css", "w").write("p { color: teal }")
