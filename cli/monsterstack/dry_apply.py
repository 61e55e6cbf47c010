"""Let one `apply --dry-run` name every rejection, although a playbook ends at its first."""

import json
import re
import subprocess
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path

import click

from .collection import SKIPPABLE, junit

RESULT = Path("artifacts/site/result.json")
_CHECK = re.compile(r"\[([a-z-]+)\]$")
_REJECTED = 2  # the exit code of ansible-playbook


def run(command: Sequence[str], environment: Callable[[list[str]], Mapping[str, str]]) -> int:
    """Repeat the dry run without the checks that reject it. Return the first run's exit code.

    `environment` returns the variables of a run that passes the given checks.
    """
    code = subprocess.call(command, env=environment([]))
    if code != _REJECTED or not RESULT.exists():
        return code
    result = json.loads(RESULT.read_bytes())
    errors: list[str] = result["errors"]
    passed: list[str] = []
    try:
        while (checks := _checks(errors).difference(passed)) and checks <= SKIPPABLE:
            passed += sorted(checks)
            click.echo("Looking for further rejections.", err=True)
            quiet = subprocess.DEVNULL
            subprocess.call(
                command, env=environment(passed), stdin=quiet, stdout=quiet, stderr=quiet
            )
            if not RESULT.exists():  # that run was killed, or has crashed
                break
            errors = json.loads(RESULT.read_bytes())["errors"]
            new = [line for line in errors if line not in result["errors"]]
            result["errors"] += new
            click.echo("\n".join(new if errors else ["There are none."]), err=True)
    finally:
        RESULT.write_text(json.dumps(result, indent=2) + "\n", "utf-8")
        RESULT.with_name("junit.xml").write_text(junit.report(result), "utf-8")
    if passed and errors:
        click.echo("More may follow once these are corrected.", err=True)
    return code


def _checks(errors: Sequence[str]) -> set[str]:
    return {found[1] for line in errors if (found := _CHECK.search(line))}
