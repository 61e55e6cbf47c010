"""Format 9: a vault file's variables at two revisions, and what the second one's record has."""

import json
import sys
from dataclasses import asdict
from pathlib import Path

from ansible_collections.monsterstack.swarm.plugins.plugin_utils.env import revisions
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.runtime.released_work import Clone
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile.env_files import Notes

vaults, texts, notes = [], {}, Notes()
for key in ("leaked", "replaced"):
    before, texts = (texts, notes), {".env": f"STRIPE_KEY={key}\n"}
    notes = revisions.raised(notes, texts, before)
    vaults.append({"shop_env_files": texts, "shop_env_notes": notes.for_vault()})
work = asdict(Clone(Path.cwd(), skips_vaults=True).work(lambda _file: True))
record = {"revision": asdict(revisions.of(texts, notes)), "code_work": work, "files_work": work}
content = json.dumps({"vaults": vaults, "record": record}, indent=1)
Path(sys.argv[1], "team.json").write_text(content + "\n")
