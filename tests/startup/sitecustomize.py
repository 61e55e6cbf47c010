"""Cache the work that every ansible-playbook of the unit tests would repeat.

Ansible keeps no bytecode for collections, nor for the modules that it runs from a zip file. At each
start it parses two large YAML files of its own, and compiles the methods of all dataclasses.
tests/unit/conftest.py puts this directory on PYTHONPATH, so Python loads this file first. An entry
is named by the hash of its source and cannot be outdated. bin/test uses the cache for ansible-lint
too. The suites on machines and the benchmarks run without it.
"""

import _imp
import builtins
import gc
import hashlib
import io
import marshal
import os
import sys
from contextlib import suppress

CACHE = os.environ.get("STARTUP_CACHE")
LARGE_YAML = 50_000  # bytes
uncached_compile = builtins.compile


def cached(kind, source, compute):
    """Return the stored result of compute() for this source, and store it if there is none."""
    content = source.encode(errors="surrogatepass") if isinstance(source, str) else source
    variant = f"{kind} {type(source)} {sys.version} {sys.flags.optimize}\n"
    path = os.path.join(CACHE, hashlib.sha256(variant.encode() + content).hexdigest())
    with suppress(OSError, EOFError, ValueError), open(path, "rb") as file:
        return marshal.loads(file.read())
    result = compute()
    # Renaming keeps other processes from reading half an entry.
    unfinished = f"{path}.{os.urandom(8).hex()}"
    with suppress(OSError, ValueError):
        entry = marshal.dumps(result)
        with open(unfinished, "wb") as file:
            file.write(entry)
        os.replace(unfinished, path)
    return result


def cached_compile(source, filename, mode, flags=0, dont_inherit=False, *more, **options):
    """Replace compile(), with a cache for the calls that import a file."""

    def compute():
        return uncached_compile(source, filename, mode, flags, dont_inherit, *more, **options)

    is_import = mode == "exec" and dont_inherit and not (flags or more or options)
    if not (is_import and isinstance(source, (str, bytes))):
        return compute()
    code = cached("code", source, compute)
    _imp._fix_co_filename(code, os.fsdecode(filename))  # as Python does for a moved .pyc file
    return code


def cache_dataclasses() -> None:
    """Cache the methods that `dataclasses` writes as text for each class, and runs with exec()."""
    import dataclasses

    def run(source: str, *namespaces: dict[str, object]) -> None:
        exec(cached_compile(source, "<string>", "exec", dont_inherit=True), *namespaces)

    vars(dataclasses)["exec"] = run


def cache_large_yaml():
    import yaml

    uncached_load = yaml.load

    def load(stream, Loader):  # noqa: N803  PyYAML's name
        if Loader.__name__ in ("CBaseLoader", "CSafeLoader"):
            source = stream
            if isinstance(stream, io.BufferedReader) and stream.seekable():
                source = stream.read()
                stream.seek(-len(source), io.SEEK_CUR)
            if isinstance(source, (str, bytes)) and len(source) > LARGE_YAML:
                kind = f"yaml {yaml.__version__} {Loader.__name__}"
                return cached(kind, source, lambda: uncached_load(stream, Loader))
        return uncached_load(stream, Loader)

    yaml.load = load


PROGRAM = os.path.basename(sys.argv[0])
# A pipelined module arrives on standard input, so its program has no name.
if CACHE and (PROGRAM in ("ansible-playbook", "") or PROGRAM.startswith("AnsiballZ_")):
    builtins.compile = cached_compile
    gc.set_threshold(100_000)  # these processes are short-lived, and keep most of what they load
    if PROGRAM == "ansible-playbook":
        cache_dataclasses()
        cache_large_yaml()
