"""The command line of the lab; bin/lab starts it."""

import argparse
import hashlib
import json
import os
import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path

from lab import build, drivers, engine, host, login, machines, plan, recipes
from lab.on_docker import nodes as on_docker
from lab.plan import Lab, LabError, Node


def main(words: Sequence[str] | None = None) -> int:
    """Returns the exit code: 0, 1 after one or more sentences, or that of a remote command."""
    options = _parser().parse_args(words)
    try:
        return _act(options)
    except LabError as error:
        print(f"bin/lab: {error}", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        print("bin/lab: interrupted; 'up' goes on from here, 'down' removes it.", file=sys.stderr)
        return 130


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(
        prog="bin/lab", description="Virtual machines or containers as hosts for Ansible."
    )
    parser.add_argument(
        "-i", "--inventory", type=Path, default=Path("inventory/lab"), help="default: %(default)s"
    )
    verbs = parser.add_subparsers(dest="verb", required=True, metavar="VERB")

    def verb(name: str, text: str, *nodes: str) -> argparse.ArgumentParser:
        added = verbs.add_parser(name, help=text, description=text)
        if nodes:
            added.add_argument("nodes", nargs=nodes[0], metavar="NODE")
        return added

    start = verb("up", "start what is missing and wait until all machines answer")
    start.add_argument(
        "--kernel", choices=("auto", "fast", "ready"), default="auto", help="of virtual machines"
    )
    verb("down", "remove all of the lab, its disks included; keep the cache")
    verb("status", "what runs").add_argument("--json", action="store_true")
    shell = verb("ssh", "a shell on a machine, or one command")
    shell.add_argument("node", metavar="NODE")
    shell.add_argument("command", nargs=argparse.REMAINDER, metavar="CMD")
    verb("console", "what a machine printed since it was switched on").add_argument(
        "node", metavar="NODE"
    )
    verb("off", "cut the power; the disk stays", "+")
    verb("on", "switch on again and wait until it answers", "+")
    verb("wipe", "cut the power and empty the disk: 'on' then starts a new system", "+")
    verb("cut", "separate these machines, together, from all others", "+")
    verb("join", "connect these machines with the others again", "+")
    forward = verb("forward", "127.0.0.1:LOCALPORT leads to a machine's port, until 'down'")
    forward.add_argument("local", type=_port, metavar="LOCALPORT")
    forward.add_argument("node", metavar="NODE")
    forward.add_argument("port", type=_port, metavar="PORT")
    verb("mirror", "add container images to the running lab's mirror").add_argument(
        "images", nargs="+", metavar="NAME:TAG"
    )
    verb("driver", f"print vm or containers; {drivers.VARIABLE} chooses one")
    verb("kernel", "build the fast kernel into the cache")
    verb("image", "build the system and container images into the cache")
    verb("packages", "list the Debian packages that virtual machines need").add_argument(
        "--build", action="store_true", help="those for the fast kernel and the repository, too"
    )
    return parser


def _port(text: str) -> int:
    if not text.isdecimal() or not 1 <= int(text) <= 65535:
        raise argparse.ArgumentTypeError(f"'{text}' is no port: use 1 to 65535")
    return int(text)


def _act(options: argparse.Namespace) -> int:
    if options.verb == "packages":
        names = recipes.host_packages("auto", amx=host.has_amx(), build=options.build)
        print("\n".join([*names, *(recipes.REPOSITORY_PACKAGES if options.build else ())]))
        return 0
    if options.verb == "kernel":
        host.check_platform()
        host.check_packages(recipes.host_packages("fast", amx=host.has_amx(), build=True))
        build.kernel("fast")
        return 0

    lab = plan.read_inventory(_inventory(options.inventory), str(options.inventory))
    lab = engine.applied(lab)
    if options.verb in ("up", "on", "image"):
        engine.binaries()  # A wrong folder is rejected before anything starts.
    driver, reason = drivers.of(lab, starting=options.verb == "up")
    virtual = driver == drivers.VM
    maker = machines if virtual else on_docker
    match options.verb:
        case "driver":
            print(driver)
        case "status":
            _print_status(lab, driver, maker.status(lab), options.json)
        case "console":
            sys.stdout.write(_console(lab, lab.node(options.node), virtual))
        case "ssh":
            maker.require_up(lab)
            command = login.ssh_command(lab, lab.node(options.node))
            return subprocess.run([*command, *options.command], check=False).returncode
        case _:
            if virtual:
                host.check_platform()
            elif options.verb == "up":
                host.say(f"the nodes are privileged containers on your Docker, because {reason}")
            folder = lab.run_dir if virtual else lab.state_dir
            with host.locked(folder.with_suffix(".lock"), f"the lab '{lab.name}'"):
                _change(lab, options, virtual)
    return 0


def _console(lab: Lab, node: Node, virtual: bool) -> str:
    if not virtual:
        text = on_docker.console(lab, node) if lab.state_dir.exists() else ""
    else:
        path = machines.console(lab, node)
        text = path.read_bytes().decode(errors="replace") if path.exists() else ""
    if not text:
        raise LabError(f"{node.name} was never switched on: run 'bin/lab up'.")
    return text


def _change(lab: Lab, options: argparse.Namespace, virtual: bool) -> None:
    """The verbs that change something; one at a time per lab."""
    maker = machines if virtual else on_docker
    nodes: list[Node] = [lab.node(name) for name in getattr(options, "nodes", [])]
    match options.verb:
        case "up":
            if virtual:
                machines.up(lab, options.kernel)
            else:
                on_docker.up(lab)
            host.say(f"the lab '{lab.name}' is up: {', '.join(node.name for node in lab.nodes)}")
        case "down":
            maker.down(lab)
            host.say(f"the lab '{lab.name}' is gone")
        case "on":
            maker.on(lab, nodes)
        case "off":
            maker.off(lab, nodes)
        case "wipe":
            maker.wipe(lab, nodes)
        case "cut" | "join" if not virtual:
            raise LabError(
                f"'{options.verb}' needs virtual machines, and this lab's nodes are containers. "
                "'off' and 'on' show the loss of a node."
            )
        case "cut":
            machines.set_islands(lab, plan.cut(machines.islands(lab), options.nodes))
        case "join":
            machines.set_islands(lab, plan.join(machines.islands(lab), options.nodes))
        case "forward":
            maker.forward(lab, options.local, lab.node(options.node), options.port)
        case "image":
            maker.build_images(lab)
        case "mirror":
            maker.serve(lab, options.images)
        case _:
            raise AssertionError(options.verb)


def _inventory(source: Path) -> dict[str, object]:
    """What `ansible-inventory --list` prints, remembered as long as the files stay the same."""
    if not source.exists():
        raise LabError(f"There is no inventory {source}: give one with -i.")
    folder = source if source.is_dir() else source.parent
    files = sorted(path for path in folder.rglob("*") if path.is_file())
    content = [(str(path), hashlib.sha256(path.read_bytes()).hexdigest()) for path in files]
    remembered = host.cache("inventory", recipes.digest(str(source.resolve()), content) + ".json")
    if not remembered.exists():
        text = host.run(["ansible-inventory", "-i", str(source), "--list"])
        remembered.parent.mkdir(parents=True, exist_ok=True)
        partial = remembered.with_suffix(f".{os.getpid()}")
        partial.write_text(text)
        partial.rename(remembered)
    inventory: dict[str, object] = json.loads(remembered.read_text())
    return inventory


def _print_status(lab: Lab, driver: str, entries: list[dict[str, object]], as_json: bool) -> None:
    if as_json:
        whole = {"lab": lab.name, "driver": driver, "subnet": str(lab.subnet), "nodes": entries}
        print(json.dumps(whole, indent=2))
        return
    for entry in entries:
        notes = "ssh answers" if entry["ssh"] else f"see {entry['console']}"
        if entry["cut"]:
            notes += ", cut off"
        print(f"{entry['name']:<10} {entry['address']:<15} {entry['state']:<4} {notes}")


if __name__ == "__main__":
    sys.exit(main())
