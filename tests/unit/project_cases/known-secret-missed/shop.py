# ruff: noqa: SIM115
print(open(".env").read())
