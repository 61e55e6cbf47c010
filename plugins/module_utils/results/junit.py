# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Render result.json as a JUnit report, which CI systems display."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any
from xml.etree.ElementTree import Element, SubElement, tostring

# XML 1.0 cannot hold these, and applications' logs have them: colour codes, for example.
FORBIDDEN = re.compile(r"[\x00-\x08\x0b\x0c\x0e-\x1f\ud800-\udfff\ufffe\uffff]")


def report(result: Mapping[str, Any]) -> str:
    """Return one test case for the run, and one for each release, service and route.

    A run that succeeded has a skipped case for each unreachable node.
    """
    playbook = result["playbook"]
    unreachable = {host: f"{host} is unreachable" for host in result["unreachable"]}
    skipped = unreachable if result["succeeded"] else {}
    problems = [] if result["succeeded"] else [*result["errors"], *unreachable.values()]
    cases = [(playbook, "run", result["seconds"], problems)]
    for release in result["releases"]:
        stack, verdict = release["stack"], release["verdict"]
        lines = [] if verdict == "converged" else [f"release {release['tag']}: {verdict}"]
        if back := release["put_back"]:
            lines.append(f"rolled back to {back['tag']}: {back['verdict']}")
        cases.append((stack, "release", release["seconds"], lines))
        for name, row in release["services"].items():
            lines = [f"{row['verdict']}: {row['message']}", *filter(None, [row["last_error"]])]
            failed = row["verdict"] != "converged"
            cases.append((stack, f"service {name}", row["seconds"], lines if failed else []))
        for route in release.get("routes", ()):
            lines = route["message"].splitlines() if route["effect"].startswith("fails") else []
            cases.append((stack, f"route {route['url']}", 0, lines))
    failures = sum(bool(case[3]) for case in cases)
    counts = {"tests": str(len(cases) + len(skipped)), "failures": str(failures)}
    root = Element("testsuites", counts)
    suite = SubElement(root, "testsuite", counts, name=playbook, time=str(result["seconds"]))
    suite.set("skipped", str(len(skipped)))
    for group, name, seconds, lines in cases:
        case = SubElement(suite, "testcase", classname=group, name=name, time=str(seconds or 0))
        if lines:
            SubElement(case, "failure", message=lines[0]).text = "\n".join(lines)
    for host, message in skipped.items():
        case = SubElement(suite, "testcase", classname=playbook, name=f"node {host}", time="0")
        SubElement(case, "skipped", message=message)
    text = FORBIDDEN.sub("", tostring(root, encoding="unicode"))
    return f'<?xml version="1.0" encoding="UTF-8"?>\n{text}\n'
