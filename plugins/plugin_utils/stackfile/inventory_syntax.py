# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Name the line and the cause in an inventory's file that Ansible cannot parse.

The command imports this file too, so it does not import Ansible.
"""

import codecs
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path

import yaml

from ...module_utils.stackfile import yaml_parser

ENDINGS = (".yml", ".yaml")


def encoding_error(file: object, content: bytes) -> str:
    """Return the message for a file that is not UTF-8, or ""."""
    try:
        content.decode()
    except UnicodeDecodeError as problem:
        is_wide = content.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))
        line = "" if is_wide else f", line {content.count(b'\n', 0, problem.start) + 1}"
        return f"{file}{line}: it is not saved as UTF-8. Save it as UTF-8."
    return ""


def syntax_error(file: object, text: str) -> str:
    """Return the message for a text that Ansible has rejected, or "" if its syntax is valid."""
    try:
        yaml_parser.parse(text)
    except yaml_parser.YamlError as problem:
        return f"{file}, {problem}. Correct it."
    return ""


def in_hosts_files(sources: Iterable[Path]) -> str:
    """Return the message for the first invalid YAML file among an inventory's sources, or "".

    Ansible reads these before any playbook, and buries the cause under other formats' errors.
    """
    for source in sources:
        files = sorted(source.glob("[!.]*")) if source.is_dir() else [source]
        for file in (one for one in files if one.suffix in ENDINGS and one.is_file()):
            with suppress(OSError):  # Ansible reports it
                content = file.read_bytes()
                if message := encoding_error(file, content):
                    return message
                try:
                    list(yaml.parse(content, getattr(yaml, "CSafeLoader", yaml.SafeLoader)))
                except yaml.YAMLError:
                    return syntax_error(file, content.decode("utf-8-sig"))
    return ""
