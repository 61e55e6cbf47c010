"""Gates over the tree itself: what a reader may rely on without looking.

They read the files that git tracks or would track, so a forgotten file in a working tree counts.
"""

import ast
import graphlib
import re
import stat
import subprocess
import tomllib
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import jinja2
import pytest
import yaml
from ansible.galaxy.dependency_resolution.versioning import meets_requirements
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible.module_utils.secrets import mask_secrets

from ansible_collections.monsterstack.swarm.plugins.module_utils.recovery import code
from ansible_collections.monsterstack.swarm.plugins.module_utils.recovery.plan import CHOOSING

ROOT = Path(__file__).resolve().parents[1]
ROLES = sorted(path.parent.name for path in ROOT.glob("roles/*/tasks"))
PLAYBOOKS = sorted(path.name for path in ROOT.glob("playbooks/*.yml"))


def project_files() -> list[Path]:
    """Tracked files and new ones that git does not ignore, without links, relative to ROOT."""
    command = ["git", "-c", "safe.directory=*", "ls-files", "-z"]
    command += ["--cached", "--others", "--exclude-standard"]
    listed = subprocess.run(command, cwd=ROOT, capture_output=True, check=True, text=True).stdout
    paths = [Path(name) for name in listed.split("\0") if name]
    return [path for path in paths if (ROOT / path).is_file() and not (ROOT / path).is_symlink()]


FILES = project_files()


def text_of(path: Path) -> str:
    """The file's text; bytes that are no UTF-8 (pictures) become replacement characters."""
    return (ROOT / path).read_text(encoding="utf-8", errors="replace")


def load(name: str) -> Any:
    """The YAML document in the file of that name."""
    return yaml.safe_load((ROOT / name).read_text(encoding="utf-8"))


def test_there_is_something_to_check() -> None:
    """A parametrised test without parameters would only be skipped."""
    assert ROLES
    assert PLAYBOOKS
    assert len(FILES) > 50


def test_the_tree_finds_itself_as_a_collection() -> None:
    galaxy = load("galaxy.yml")
    link = ROOT / "collections/ansible_collections" / galaxy["namespace"] / galaxy["name"]
    assert link.is_symlink()
    assert str(link.readlink()) == "../../.."
    assert link.resolve() == ROOT


@pytest.mark.parametrize("role", ROLES)
def test_defaults_agree_with_the_argument_spec(role: str) -> None:
    """Optional inputs have a default, required ones stand there commented out; that is all."""
    source = (ROOT / "roles" / role / "defaults/main.yml").read_text(encoding="utf-8")
    defaults: dict[str, Any] = yaml.safe_load(source) or {}
    spec = load(f"roles/{role}/meta/argument_specs.yml")["argument_specs"]["main"]
    options: dict[str, dict[str, Any]] = spec.get("options", {})
    required = {name for name, option in options.items() if option.get("required")}
    assert set(defaults) == set(options) - required
    shown = set(re.findall(r"^# ?(\w+):", source, flags=re.MULTILINE))
    assert required <= shown, f"not commented out in defaults: {sorted(required - shown)}"
    stated = {name: o["default"] for name, o in options.items() if "default" in o}
    assert stated == {name: defaults[name] for name in stated}
    # Ansible would evaluate it to check the inputs of each host. A description says it in words.
    assert not [name for name, default in stated.items() if "{{" in str(default)]
    assert not [name for name in options if not name.startswith(f"{role}_")]
    assert not [name for name, option in options.items() if not option.get("description")]


@pytest.mark.parametrize("role", ["registry", "scheduled_jobs"])
def test_a_login_has_only_its_password_masked(role):
    name = f"{role}_logins"
    spec = load(f"roles/{role}/meta/argument_specs.yml")["argument_specs"]["main"]["options"][name]
    login = {"address": f"{role}.test", "username": f"{role}-user", "password": f"{role}-password"}
    assert not ArgumentSpecValidator({name: spec}).validate({name: [login]}).error_messages
    assert mask_secrets(" ".join(login.values())) == f"{role}.test {role}-user $REDACTED$"


@pytest.mark.parametrize("role", ROLES)
def test_a_role_explains_itself(role: str) -> None:
    readme = ROOT / "roles" / role / "README.md"
    assert readme.is_file(), f"write {readme.relative_to(ROOT)}"


def test_root_playbooks_are_thin_wrappers_by_path() -> None:
    """An import by collection name may pick up a stale installed copy."""
    for name in ("site.yml", "rolling_update.yml"):
        imports = [play["ansible.builtin.import_playbook"] for play in load(name)]
        assert imports == [f"playbooks/{name}"]


def test_the_version_has_release_notes() -> None:
    """Every version is either released in changelogs/changelog.yaml or has fragments waiting."""
    version = load("galaxy.yml")["version"]
    history = ROOT / "changelogs/changelog.yaml"
    released = load("changelogs/changelog.yaml")["releases"] if history.exists() else {}
    fragments = sorted((ROOT / "changelogs/fragments").glob("*.yml"))
    assert (version in released) != bool(fragments)


def test_dependencies_are_said_once_and_used() -> None:
    dependencies: dict[str, str] = load("galaxy.yml")["dependencies"]
    galaxy_users = load("requirements.yml")["collections"]
    assert {entry["name"]: entry["version"] for entry in galaxy_users} == dependencies
    content = "".join(
        text_of(path)
        for path in FILES
        if path.parts[0] in ("roles", "playbooks", "plugins", "stacks")
    )
    used = set(
        re.findall(r"\b((?:community|ansible|containers)\.(?!builtin\b)[a-z]\w+)\.", content)
    )
    used -= {"ansible.module_utils", "ansible.errors", "ansible.plugins", "ansible.utils"}
    used -= {"ansible.template", "ansible.parsing", "ansible.playbook"}
    assert used == set(dependencies)


@pytest.mark.parametrize("file", ["runtime.py", "healthcheck.py"])
def test_both_services_have_the_same(file: str) -> None:
    """Each service's folder is a build context of its own, so they cannot share a file."""
    copies = [text_of(Path(service, file)) for service in ("app", "imagebackend")]
    assert copies[0] == copies[1]


def test_the_labs_of_all_inventories_can_run_side_by_side() -> None:
    found: dict[str, str] = {}
    for file in sorted(ROOT / path for path in FILES if path.name == "lab.yml"):
        settings = yaml.safe_load(file.read_text(encoding="utf-8"))
        for key in ("lab_name", "lab_subnet", "lab_private_subnet"):
            value = f"{key}: {settings.get(key)}"
            if key in settings:
                assert value not in found, f"{file} and {found[value]} both have {value}"
                found[value] = str(file)
    assert len(found) > 10


BOUNDS = {"4.8.5": False, "4.8.7": True, "5.0.2": False, "5.0.6": True, "5.4.0": True}


@pytest.mark.parametrize(("version", "taken"), BOUNDS.items(), ids=BOUNDS)
def test_galaxy_brings_a_community_docker_for_docker_29(version: str, taken: bool) -> None:
    wanted = load("galaxy.yml")["dependencies"]["community.docker"]
    assert meets_requirements(version, wanted) is taken


def test_only_the_tested_series_of_ansible_is_supported() -> None:
    tested = re.search(r"^ansible-core==(\d+)\.(\d+)\.\d+ ", lock(), re.M)
    assert tested is not None
    series, following = f"{tested[1]}.{tested[2]}", f"{tested[1]}.{int(tested[2]) + 1}"
    assert load("meta/runtime.yml")["requires_ansible"] == f">={series}.0,<{following}.0"
    assert f'"ansible-core>={series},<{following}"' in (ROOT / "pyproject.toml").read_text()
    assert f"'ansible-core=={series}.*'" in (ROOT / "docs/install.md").read_text()


def lock(name: str = "requirements.txt") -> str:
    """The text of a lock file."""
    return (ROOT / name).read_text(encoding="utf-8")


@pytest.mark.parametrize("wanted", sorted(str(path) for path in FILES if path.suffix == ".in"))
def test_locks_hold_what_is_wanted(wanted: str) -> None:
    """Each requirement is in the lock, at its pin where it has one, and all have hashes."""
    locked = lock(str(Path(wanted).with_suffix(".txt")))
    names = {
        canonical(match[1])
        for match in re.finditer(r"^([\w.-]+)(?:\[.*?\])?==", locked, flags=re.MULTILINE)
    }
    for line in lock(wanted).splitlines():
        requirement = line.split("#")[0].strip()
        if not requirement or requirement.startswith("-"):
            continue
        match = re.match(r"([\w.-]+)", requirement)
        assert match is not None, requirement
        assert canonical(match[1]) in names, f"{requirement}: make the lock anew"
        pin = re.match(r"[\w.-]+==([\w.]+)", requirement)
        assert pin is None or pin[0] in locked, f"{requirement}: make the lock anew"
    blocks = re.split(r"^(?=[\w.-]+(?:\[.*?\])?==)", locked, flags=re.MULTILINE)[1:]
    assert blocks
    assert all("--hash=sha256:" in block for block in blocks)


def test_the_package_depends_on_what_the_controller_is_tested_with() -> None:
    lines = lock("requirements.in").splitlines()
    tested = {line for line in lines if line and not line.startswith(("#", "molecule", "pytest"))}
    assert set(tomllib.loads(lock("pyproject.toml"))["project"]["dependencies"]) == tested


def canonical(name: str) -> str:
    """The spelling of a Python package's name that PEP 503 makes comparable."""
    return re.sub(r"[-_.]+", "-", name).lower()


def test_scripts_can_be_called() -> None:
    """Ansible's own modules have a first line too, but nobody calls them."""
    scripts = [
        path for path in FILES if text_of(path).startswith("#!") and path.parts[0] != "plugins"
    ]
    assert Path("bin/test") in scripts
    assert not [path for path in scripts if not (ROOT / path).stat().st_mode & stat.S_IXUSR]


# In two pieces each, so that this file is none of those that it looks for.
PACKAGE_HOSTS = [
    "".join(pieces)
    for pieces in (
        ("py", "pi.org"),
        ("python", "hosted.org"),
        ("deb.de", "bian.org"),
        ("security.de", "bian.org"),
        ("snapshot.de", "bian.org"),
        ("ftp.de", "bian.org"),
        ("npm", "js.org"),
        ("npm", "js.com"),
        ("yarn", "pkg.com"),
        ("galaxy.ansi", "ble.com"),
        ("download.dock", "er.com"),
        ("archive.ub", "untu.com"),
        ("proxy.go", "lang.org"),
        ("index", "-url"),
        ("trusted", "-host"),
    )
]


@pytest.mark.parametrize("host", PACKAGE_HOSTS)
def test_no_package_registry_is_named(host: str) -> None:
    """Every machine has its own way to packages: apt's and pip's settings, never ours.

    No machine knows the way to Docker's own packages: one default, which users can change, has it.
    """
    owners = ["roles/docker_engine/defaults/main.yml"] if "docker" in host else []
    assert [str(path) for path in FILES if host in text_of(path).lower()] == owners


def test_linters_skip_nothing() -> None:
    settings = load(".ansible-lint")
    assert settings["profile"] == "production"
    assert settings["skip_list"] == settings["warn_list"] == []
    others = [".hadolint.yaml", ".shellcheckrc", ".ansible-lint-ignore", "tests/sanity"]
    assert not [name for name in others if (ROOT / name).exists()]


YAML_FILES = [path for path in FILES if path.suffix in (".yml", ".yaml")]


def test_exceptions_from_the_linter_have_a_reason_above() -> None:
    bare = []
    for path in YAML_FILES:
        lines = text_of(path).splitlines()
        for number, line in enumerate(lines):
            if "# noqa" in line and not lines[number - 1].lstrip(" -").startswith("#"):
                bare.append(f"{path}:{number + 1}")
    assert not bare


def test_no_task_hides_its_failure() -> None:
    # The words stand here because this is the check that forbids them.
    hiding = re.compile(
        r"^\s*(ignore_errors:|ignore_unreachable:|failed_when: *(false|no)\b)", re.M
    )
    assert not [str(path) for path in YAML_FILES if hiding.search(text_of(path))]


def tasks_in(part: Any) -> Iterator[dict[str, Any]]:
    """Every mapping in a YAML document: tasks, and the blocks and plays they stand in."""
    if isinstance(part, dict):
        yield part
        part = list(part.values())
    if isinstance(part, list):
        for inner in part:
            yield from tasks_in(inner)


def tasks_of(*folders: str) -> Iterator[tuple[Path, dict[str, Any]]]:
    """Every mapping of every YAML file of these folders, with its file."""
    for path in YAML_FILES:
        if path.parts[0] in folders:
            yield from ((path, task) for task in tasks_in(load(str(path))))


def test_no_loop_chooses_the_files_of_tasks() -> None:
    # Ansible runs such files in the order of the first host that answers, for every host.
    chosen = []
    for path, task in tasks_of("roles", "playbooks"):
        file = task.get("ansible.builtin.include_tasks")
        if "loop" in task and "{{" in str(file):
            chosen.append(f"{path}: {file}")
    assert not chosen


def test_tasks_that_scenarios_name_are_there() -> None:
    """Scenarios interrupt runs at named tasks. With an outdated name, a run is not interrupted."""
    there = [str(task["name"]) for _path, task in tasks_of("roles", "playbooks") if "name" in task]
    named = {
        (str(path), name)
        for path in FILES
        if path.suffix == ".py" and path.parts[0] == "molecule"
        for name in re.findall(r"\"([A-Z]\w+ \| [^\"]+)\"", text_of(path))
    }
    assert named
    assert not [one for one in named if not any(one[1] in name for name in there)]


def test_what_is_included_has_the_tags_of_its_include() -> None:
    """`tags` at an include are its own: with --tags it runs, and skips all tasks that it brings.
    Those of the role guard, and the work that it brackets, have tags of their own; and so may the
    tasks of a file, each of them."""
    bare = []
    for path, task in tasks_of("roles", "playbooks"):
        for kind in ("include_tasks", "include_role"):
            given = task.get(f"ansible.builtin.{kind}")
            applied = given.get("apply", {}) if isinstance(given, dict) else {}
            if given == {"name": "monsterstack.swarm.guard"} and task.get("tags") == ["always"]:
                continue
            if applied.get("when") is False:  # it parses a file, and is meant to run none of it
                continue
            if isinstance(given, str) and task.get("tags") == ["always"]:
                bare += [
                    f"{given}: {one['name']}"
                    for one in load(str(Path(*path.parts[:3], given)))
                    if "tags" not in one
                ]
                continue
            if given and task.get("tags", []) != applied.get("tags", []):
                bare.append(f"{path}: {task['name']}")
    assert not bare


def test_all_parts_of_site_can_be_asked_for() -> None:
    """Its tags are those that the command line takes."""
    first, *plays = load("playbooks/site.yml")
    carried = {tag for play in plays for part in tasks_in(play) for tag in part.get("tags", ())}
    carried |= {tag for play in plays for role in play.get("roles", ()) for tag in role["tags"]}
    assert carried - {"always"} <= set(first["vars"]["preflight_parts"])


def inputs_of(role: str) -> set[str]:
    """The names that a role's argument spec has."""
    return set(load(f"roles/{role}/meta/argument_specs.yml")["argument_specs"]["main"]["options"])


def test_no_role_is_given_what_it_does_not_take() -> None:
    """Ansible checks the names of parameters under `roles:`, and none that stand in `vars`."""
    unknown = [
        f"{path}: {name}"
        for path, part in tasks_of("roles", "playbooks")
        for given in [part.get("vars")]
        if isinstance(given, dict)
        for name in given
        for role in ROLES
        if name.startswith(f"{role}_") and name not in inputs_of(role)
    ]
    assert not unknown


def test_playbooks_wish_by_the_names_of_inputs() -> None:
    """What one playbook sets for another is an input of a role: named, typed, described."""
    inputs = {name for role in ROLES for name in inputs_of(role)}
    unknown = [
        f"{playbook}: {name}"
        for playbook in PLAYBOOKS
        for play in load(f"playbooks/{playbook}")
        if "ansible.builtin.import_playbook" in play
        for name in set(play.get("vars", {})) - inputs
    ]
    assert not unknown


def set_in(part: Any) -> set[str]:
    """The variables with two underscores that plays and tasks set, for themselves or for others."""
    names: set[str] = set()
    for one in tasks_in(part):
        facts = one.get("ansible.builtin.set_fact")
        names |= {*(one.get("vars") or {}), *(facts or {}), str(one.get("register"))}
    return {name for name in names if name.startswith("__")}


def test_no_playbook_reads_what_another_sets() -> None:
    """Two underscores mean private, in a role too: a result for others has the role's name."""
    parts = {name: [load(f"playbooks/{name}")] for name in PLAYBOOKS}
    for name, (plays,) in parts.items():
        own = re.findall(r"\btasks/\w+[.]yml", str(plays))
        parts[name] += [load(f"playbooks/{file}") for file in own]
    private = {name: set_in(part) for name, part in parts.items()}
    for role in ROLES:
        files = {str(one): load(str(one)) for one in YAML_FILES if one.parts[:2] == ("roles", role)}
        parts[role] = list(files.values())
        listed = files.get(f"roles/{role}/vars/main.yml", ())
        private[role] = set_in(parts[role]) | {name for name in listed if name.startswith("__")}
    parts["vars/common.yml"] = [load("playbooks/vars/common.yml")]
    # Preflight replaces some of these with their values.
    private["preflight"] -= set(parts["vars/common.yml"][0])
    read = {name: variables(part) - private.get(name, set()) for name, part in parts.items()}
    crossing = [
        f"{reader} reads {name} of {owner}"
        for owner, names in private.items()
        for reader, wanted in read.items()
        for name in names & wanted
    ]
    assert not crossing


def test_a_process_that_outlives_its_task_has_one_owner() -> None:
    files = [path for path in FILES if path.suffix == ".py" and path.parts[0] == "plugins"]
    forks = [str(path) for path in files if "os.fork(" in text_of(path)]
    assert forks == ["plugins/module_utils/engine/daemon.py"]


def library_packages() -> list[str]:
    """The library's packages in the order of architecture.md, lowest first: "module_utils.lint"."""
    page = text_of(Path("docs/contributing/architecture.md"))
    rows = re.findall(r"^\d\. `(\w+_utils)`: (.+)$", page, re.MULTILINE)
    return [f"{top}.{name}" for top, names in rows for name in re.findall(r"`(\w+)`", names)]


def library_imports() -> dict[str, set[str]]:
    """What each library file imports of the others, by names such as "module_utils.engine.lock"."""
    files = {
        ".".join(path.with_suffix("").parts[1:]): path
        for path in FILES
        if path.match("plugins/*_utils/*/*.py")
    }
    needs: dict[str, set[str]] = {}
    for name, path in files.items():
        found: set[str] = set()
        for node in ast.walk(ast.parse(text_of(path))):
            if isinstance(node, ast.ImportFrom):
                parents = name.split(".")[: -node.level] if node.level else []
                module = ".".join(filter(None, [*parents, node.module]))
                module = module.removeprefix("ansible_collections.monsterstack.swarm.plugins.")
                found |= {module, *(f"{module}.{one.name}" for one in node.names)}
        needs[name] = found & files.keys()
    return needs


def package(module: str) -> str:
    """The package of a file: "module_utils.engine" of "module_utils.engine.lock"."""
    return module.rpartition(".")[0]


def test_no_import_runs_up_and_none_in_a_circle() -> None:
    """architecture.md: what a package needs stands in it or in one below it."""
    needs, packages = library_imports(), library_packages()
    assert {package(name) for name in needs} == set(packages)
    assert "module_utils.engine.client" in needs["plugin_utils.release.planner"]
    up = [
        f"{name} -> {other}"
        for name, others in needs.items()
        for other in others
        if packages.index(package(other)) > packages.index(package(name))
    ]
    assert not up
    # Raises CycleError, which names the circle.
    assert set(graphlib.TopologicalSorter(needs).static_order()) == set(needs)


def test_each_library_package_is_small_described_and_tested() -> None:
    for name in library_packages():
        folder = Path("plugins", *name.split("."))
        assert sum(path.parent == folder for path in FILES) <= 45, name
        assert ast.get_docstring(ast.parse(text_of(folder / "__init__.py"))), name
        assert any(path.parent == Path("tests/unit", folder.name) for path in FILES), name


def test_only_one_file_imports_ansibles_private_names() -> None:
    private = re.compile(r"(from|import) ansible(\.\w+)*\._|from ansible\.\S+ import _")
    sources = [path for path in FILES if path.parts[0] in ("plugins", "cli", "playbooks")]
    found = {
        str(path) for path in sources if path.suffix == ".py" and private.search(text_of(path))
    }
    assert found <= {"plugins/plugin_utils/_compat.py"}


def test_no_plugin_imports_from_a_filter() -> None:
    """Filters are thin wrappers; shared code belongs in module_utils or plugin_utils."""
    importing = []
    for path in FILES:
        if path.parts[0] != "plugins" or path.suffix != ".py":
            continue
        for node in ast.walk(ast.parse(text_of(path))):
            if not isinstance(node, (ast.Import, ast.ImportFrom)):
                continue
            statement = ast.unparse(node)
            from_sibling = path.parent.name == "filter" and getattr(node, "level", 0) == 1
            if from_sibling or re.search(r"(\.\.|swarm\.plugins)(\.| import )?filter\b", statement):
                importing.append(f"{path}: {statement}")
    assert not importing


def texts_in(part: Any) -> Iterator[str]:
    """Every text in a YAML document."""
    if isinstance(part, str):
        yield part
    for inner in (
        part.values() if isinstance(part, dict) else part if isinstance(part, list) else ()
    ):
        yield from texts_in(inner)


def test_no_line_break_is_printed_as_two_letters() -> None:
    """A line break in Jinja's quotes is one only in a text that YAML has in double quotes."""
    letters = [
        f"{path}: {text}"
        for path in YAML_FILES
        if path.parts[0] in ("roles", "playbooks")
        for text in texts_in(load(str(path)))
        if "{{" in text and r"\n" in text
    ]
    assert not letters


def test_no_module_calls_what_loses_output() -> None:
    """Ansible's run_command does, where a program takes more than a second: commands.py."""
    callers = [path for path in project_files() if path.parts[0] == "plugins"]
    assert not [str(path) for path in callers if ".run_command(" in text_of(path)]


# A function in plugin_utils/calls returns the result of the action _controller.
ACTIONS = (Path("plugins/action"), Path("plugins/plugin_utils/calls"))


def test_no_action_returns_skipped() -> None:
    """ansible-core deprecates that key in an action's result."""
    actions = [path for path in FILES if path.parent in ACTIONS]
    assert not [str(path) for path in actions if re.search(r'"skipped":|skipped=', text_of(path))]


def test_no_list_loses_its_order() -> None:
    """Ansible's set filters go through Python's sets: another order in each run."""
    mixed = [
        f"{path}: {text}"
        for path in YAML_FILES
        if path.parts[0] in ("roles", "playbooks", "inventory")
        for text in texts_in(load(str(path)))
        if re.search(r"\b(union|difference|intersect|symmetric_difference)\(", text)
    ]
    assert not mixed


def test_no_task_posts_a_part_of_the_swarms_settings() -> None:
    """docker_swarm with state=present posts what it is given as the whole settings."""
    posting = {
        str(path)
        for path, task in tasks_of("roles", "playbooks", "molecule", "lab")
        if isinstance(given := task.get("community.docker.docker_swarm"), dict)
        and given.get("state", "present") == "present"
    }
    assert not posting


def test_whatever_posts_a_spec_reads_it_first() -> None:
    """One place posts the Spec of the swarm, of a node or of a service: specs.update."""
    posting = [
        str(path)
        for path in FILES
        if path.parts[0] == "plugins" and re.search(r"/update[\"'?]", text_of(path))
    ]
    assert posting == ["plugins/module_utils/engine/specs.py"]


def test_links_in_documents_lead_somewhere() -> None:
    dead = []
    for path in FILES:
        if path.suffix != ".md":
            continue
        for target in re.findall(r"\]\(([^)#\s]+)", text_of(path)):
            if "://" not in target and not (ROOT / path.parent / target).exists():
                dead.append(f"{path}: {target}")
    assert not dead


def anchors(path: Path) -> set[str]:
    """What links can name in a document: its headings, as Git hosts write them."""
    text = re.sub(r"^```.*?^```", "", text_of(path), flags=re.M | re.S)
    return {
        re.sub(r"[^\w\- ]", "", title.lower()).replace(" ", "-")
        for title in re.findall(r"^#+ (.+)$", text, re.M)
    }


def test_links_to_headings_lead_somewhere() -> None:
    dead = []
    for path in FILES:
        if path.suffix != ".md":
            continue
        for target, heading in re.findall(r"\]\(([^)#\s]*)#([^)\s]+)\)", text_of(path)):
            if "://" not in target:
                page = (path.parent / target) if target else path
                if heading not in anchors(page):
                    dead.append(f"{path}: {target}#{heading}")
    assert not dead


def test_pages_and_sections_that_messages_name_exist() -> None:
    dead = []
    for path in FILES:
        if path.parts[0] in ("cli", "playbooks", "plugins", "roles", "stacks"):
            for page, title in re.findall(r"(docs/[\w/-]+\.md)(?:, ([A-Z][\w ]+))?", text_of(path)):
                # A title may continue on the message's next line.
                if Path(page) not in FILES or f"# {title.strip()}" not in text_of(Path(page)):
                    dead.append(f"{path}: {page} {title}")
    assert not dead


def test_text_for_people_has_one_owner() -> None:
    """A callback shows texts as JSON, a failure's even twice; monsterstack.swarm.say does not."""
    wrong = []
    for path, task in tasks_of("roles", "playbooks"):
        # What these fail with is shown twice, quoted and wrapped.
        for module in ("debug", "fail", "assert"):
            if f"ansible.builtin.{module}" in task:
                wrong.append(f"{path}: {module}")
    for path in FILES:
        if path.parent in (Path("plugins/modules"), *ACTIONS):
            failure = r'(?:msg=|"msg": |AnsibleActionFail\(|CallError\()[^\n]*\\n.*'
            found = re.findall(failure, text_of(path))
            wrong += [f"{path}: {line}" for line in found]
    assert not wrong, "use monsterstack.swarm.say, with refuse: true where it is a refusal"


# Parts of playbooks: alone they find nobody to work on.
PARTS = ("options.yml", "in_turn.yml", "release.yml")


@pytest.mark.parametrize("playbook", [name for name in PLAYBOOKS if name not in PARTS])
def test_a_playbook_begins_with_the_command_line(playbook: str) -> None:
    """What was typed is judged before any word of it is used, so nothing may stand before that."""
    first = playbook
    while first != "options.yml":
        play = load(f"playbooks/{first}")[0]
        assert "ansible.builtin.import_playbook" in play, f"{first} begins with another play"
        first = play["ansible.builtin.import_playbook"]
    (judge,) = load("playbooks/options.yml")
    assert not set(judge) & {"vars_files", "vars", "roles", "pre_tasks"}
    assert judge["hosts"] == "{{ lookup('monsterstack.swarm._judged_on') }}"


def test_every_word_is_in_the_table() -> None:
    """A word that is not in the table is neither checked nor kept out of the inventory."""
    listed = load("playbooks/vars/words.yml")
    words = set(listed["words"])
    assert "{{" not in str(listed)
    # `scale.yml -e frontend=6` takes services' names.
    known = words | {"frontend"}
    inputs = tuple(f"{role}_" for role in ROLES)
    unknown = []
    for path in FILES:
        if path.parts[0] in ("playbooks", "plugins", "roles", "docs") or path == Path("README.md"):
            for word in re.findall(r"-e ['\"]?(\w+)=", text_of(path)):
                if word not in known and not word.startswith(inputs):
                    unknown.append(f"{path}: -e {word}=")
    assert not unknown


TEMPLATES = jinja2.Environment()
EXPRESSIONS = ("when", "that", "until", "changed_when", "failed_when")


def variables(value: Any, bare: bool = False) -> set[str]:
    """The variables that the templates in a piece of YAML read; `bare`: it is an expression."""
    if isinstance(value, dict):
        pairs = value.items()
        return {found for key, one in pairs for found in variables(one, key in EXPRESSIONS)}
    if isinstance(value, list):
        return {found for one in value for found in variables(one, bare)}
    if not isinstance(value, str) or not (bare or "{{" in value):
        return set()
    text = value if "{{" in value else f"{{{{ {value} }}}}"
    return {name.name for name in TEMPLATES.parse(text).find_all(jinja2.nodes.Name)}


def judged_for(playbook: str) -> set[str]:
    """The words that the playbook's own rule in preflight/refusals.py speaks of."""
    source = text_of(Path("plugins/module_utils/preflight/refusals.py"))
    rule = re.search(rf"^def _{Path(playbook).stem}\(.*?^(?=def )", source, re.M | re.S)
    return set(re.findall(r'"(\w+)"', rule[0])) if rule else set()


def read_by_context() -> set[str]:
    """The variables that Python reads for the values of common.yml, and for preflight."""
    files = ("plugin_utils/calls/preflight", "plugin_utils/preflight/checks")
    files += ("plugin_utils/preflight/context", "module_utils/model/run")
    files += ("module_utils/preflight/context", "plugin_utils/preflight/projects")
    source = "".join(text_of(Path(f"plugins/{name}.py")) for name in files)
    return set(re.findall(r'(?:values\.get\(|flag\((?:context\.)?values, |path\()"(\w+)"', source))


def read_by_recovery() -> set[str]:
    """The variables that the calls of recover.yml read, also through `choice_of`."""
    calls = text_of(Path("plugins/plugin_utils/calls/recovery.py"))
    names = {*re.findall(r'values\.get\("(\w+)"', calls), *CHOOSING}
    return names | ({code.VARIABLE} if "values.get(code.VARIABLE" in calls else set())


def read_by(playbook: str) -> set[str]:
    """The variables that a playbook and all it imports and includes read, common.yml among it."""
    common = load("playbooks/vars/common.yml")
    files: set[str] = set()
    names = judged_for(playbook)
    rest = [playbook]
    while rest:
        path = rest.pop()
        if path not in files:
            files.add(path)
            names |= variables(load(f"playbooks/{path}"))
            text = text_of(Path("playbooks", path))
            names |= set(re.findall(r"typed_phrase', '(\w+)'", text))
            if "call: recovery." in text:
                names |= read_by_recovery()
            rest += re.findall(r"import_playbook: (\S+)", text)
            rest += re.findall(r"\btasks/\w+[.]yml", text)
            for role in set(re.findall(r"monsterstack[.]swarm[.](\w+)", text)) & set(ROLES):
                for tasks in (ROOT / "roles" / role / "tasks").glob("*.yml"):
                    names |= variables(load(str(tasks)))
                if (own := ROOT / "roles" / role / "vars/main.yml").is_file():
                    common |= load(str(own))
    if names & set(common):
        names |= read_by_context()
    rest = sorted(names)
    while rest:
        more = variables(common.get(rest.pop())) - names
        names |= more
        rest += sorted(more)
    return names


def test_the_table_says_which_playbook_reads_a_word() -> None:
    """What a playbook's own plays read are its words; it takes none that nothing of it reads."""
    words = load("playbooks/vars/words.yml")["words"]
    unlisted = (*PARTS, "preflight.yml", "deploy.yml")
    played = [name for name in PLAYBOOKS if name not in unlisted]
    table = {
        playbook: {name for name, word in words.items() if playbook in word.get("playbooks", ())}
        for playbook in played
    }
    named = {name for word in words.values() for name in word.get("playbooks", ())}
    assert named <= set(played)
    assert not [
        name for name, word in words.items() if ("playbooks" in word) == ("inventory" in word)
    ]
    settings = {name for name, word in words.items() if "inventory" in word}
    for playbook, taken in table.items():
        assert taken <= read_by(playbook), playbook
        file = "deploy.yml" if playbook == "rolling_update.yml" else playbook
        assert variables(load(f"playbooks/{file}")) & set(words) - settings <= taken, playbook


def test_the_data_port_has_one_owner() -> None:
    """In Python model/ports.py, in YAML the input of the role that makes the Swarm."""
    parts = ("plugins", "playbooks", "roles")
    files = [path for path in FILES if path.parts[0] in parts]
    naming = {str(path) for path in files if re.search(r"\b4789\b", text_of(path))}
    assert naming == {
        "plugins/module_utils/model/ports.py",
        "roles/swarm/defaults/main.yml",
        "roles/swarm/meta/argument_specs.yml",
    }


def test_guides_examples_and_stacks_use_only_the_listed_plugins() -> None:
    """docs/plugins.md lists the plugins that are meant for users."""
    rows = re.findall(r"^\| `(\w+)` \| (\w+) \|", text_of(Path("docs/plugins.md")), re.M)
    plugins = {
        (path.stem, folder.removesuffix("s"))
        for folder in ("callback", "filter", "lookup", "modules")
        for path in ROOT.glob(f"plugins/{folder}/*.py")
    }
    assert set(rows) <= plugins
    assert not [name for name, _kind in rows if name.startswith("_")]
    unlisted = {name for name, _kind in plugins} - {name for name, _kind in rows}
    # A playbook can have the name of a module, as doctor.yml does.
    reference = re.compile(
        r"(ansible-playbook [^`\n]*?|import_playbook: )?monsterstack\.swarm\.(\w+)"
    )
    used = [
        f"{path}: {name}"
        for path in FILES
        if path.parts[0] in ("README.md", "docs", "examples", "inventory", "stacks")
        for as_playbook, name in reference.findall(text_of(path))
        if (name in unlisted or name.startswith("_")) and not as_playbook
    ]
    assert not used
