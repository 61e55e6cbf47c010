# ruff: noqa: SIM115
print(open("site.css").read())
