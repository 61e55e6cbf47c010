"""A stand-in for restic's snapshots and retention, in memory, for histories of many months."""

import argparse
import hashlib
import json
import time

PERIODS = {"daily": "%F", "weekly": "%G-%V", "monthly": "%Y-%m"}
PARSER = argparse.ArgumentParser(allow_abbrev=False, exit_on_error=False)
PARSER.add_argument("--tag", action="append", default=[])
for flag in ("no-lock", "json", "quiet", "dry-run"):
    PARSER.add_argument(f"--{flag}", action="store_true")
for option in ("host", "group-by"):
    PARSER.add_argument(f"--{option}")
for rule in ("last", *PERIODS):
    PARSER.add_argument(f"--keep-{rule}", type=int, default=0)


class MemoryRestic:
    def __init__(self):
        self.snapshots = {}
        self.count = 0

    def run(self, command, _seconds=None, _environment=None, _hopeless=b""):
        """Like system.run."""
        options, (verb, *words) = PARSER.parse_known_args(command[1:])
        verbs = {"backup": self.backup, "snapshots": self.tagged, "forget": self.forget}
        if verb not in (*verbs, "prune") or any(word.startswith("-") for word in words):
            return 1, "", f"unknown command or flag: {command}"
        return 0, json.dumps(verbs[verb](options, words) if verb in verbs else None), ""

    def tagged(self, options, _words=()):
        wanted = [set(tags.split(",")) for tags in options.tag]
        return [s for s in self.snapshots.values() if any(t <= set(s["tags"]) for t in wanted)]

    def backup(self, options, paths):
        self.count += 1
        name = hashlib.sha256(str(self.count).encode()).hexdigest()
        self.snapshots[name] = {
            "id": name,
            "time": time.strftime("%FT%TZ", time.gmtime(time.time())),
            "hostname": options.host,
            "paths": paths,
            "tags": ",".join(options.tag).split(","),
        }

    def forget(self, options, ids):
        groups = {}
        for one in () if ids else reversed(self.tagged(options)):
            paths = str(one["paths"]) if "paths" in options.group_by else ""
            groups.setdefault((one["hostname"], paths), []).append(one)
        surplus = [{"remove": outnumbered(group, options)} for group in groups.values()]
        if not options.dry_run:
            for name in ids or [one["id"] for group in surplus for one in group["remove"]]:
                del self.snapshots[name]
        return surplus


def outnumbered(newest_first, options):
    kept = {one["id"] for one in newest_first[: options.keep_last]}
    for name, pattern in PERIODS.items():
        periods = {}
        for one in newest_first:
            day = time.strptime(one["time"][:10], "%Y-%m-%d")
            periods.setdefault(time.strftime(pattern, day), one["id"])
        kept.update(list(periods.values())[: getattr(options, f"keep_{name}")])
    return [one for one in newest_first if one["id"] not in kept]
