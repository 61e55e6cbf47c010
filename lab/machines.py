"""The running lab: network, machines, mirror, and taking all of it away again.

What runs is read from the system itself (processes, network namespace), never from a file of
process ids: so it is true after any crash, and no number of a dead process is ever used.
"""

import json
import os
import shutil
import signal
import subprocess
import sys
import time
from collections.abc import Collection, Iterable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from multiprocessing.pool import ThreadPool
from pathlib import Path

from lab import affinity, build, host, login, mirror, plan, recipes, repository, seed
from lab.forward import listen
from lab.login import prove, ssh_answers
from lab.plan import Boot, Lab, LabError, Node

# A machine that reboots executes its own argv[0] again, with its files still open: the network
# card would be busy and the old memory never freed. So argv[0] is this, which closes them.
BOOT_SCRIPT = """\
#!/bin/bash
for fd in /proc/$$/fd/*; do
  fd=${fd##*/}
  ((fd < 3 || fd == 255)) || eval "exec $fd>&-"
done
exec -a "$0" "$LAB_KERNEL" "$@"
"""
READY_LINE = b"lab: machine is ready"
# A program that is being loaded has no command line for a moment, and that lasts as long as the
# disk is busy: so only a machine that was not seen so many times in a row is a dead one.
DEAD_LOOKS = 10
BOOT_SECONDS = {"fast": 240, "ready": 600}
_FAVOURED = -10  # a nice value: nine times the weight of another machine


def node_dir(lab: Lab, node: Node) -> Path:
    return lab.run_dir / "nodes" / node.name


def console(lab: Lab, node: Node) -> Path:
    """What the machine printed since it was switched on."""
    return node_dir(lab, node) / "console.log"


def disk_dir(lab: Lab) -> Path:
    return host.cache("disk", lab.name)


# Processes


def _arguments(pid: int) -> list[str]:
    """The command line of a process; empty for a dead one."""
    try:
        return Path(f"/proc/{pid}/cmdline").read_bytes().decode(errors="replace").split("\0")
    except OSError:
        return []


def _namespace(path: Path) -> int:
    """The inode number that names a network namespace; 0 if there is none."""
    try:
        return path.stat().st_ino
    except OSError:
        return 0


def processes(lab: Lab) -> dict[int, list[str]]:
    """All processes of the lab with their command lines: those in its network namespace,
    machines that name its folder (should the namespace have lost its name), and logins with its
    key (a killed `up` leaves them waiting for a machine that is no more)."""
    ours = _namespace(Path("/run/netns", lab.netns))
    marks = {f"uml_dir={lab.run_dir}/uml/", str(login.key(lab))}
    found: dict[int, list[str]] = {}
    for entry in os.listdir("/proc"):
        if not entry.isdecimal():
            continue
        arguments = _arguments(int(entry))
        inside = ours and _namespace(Path("/proc", entry, "ns/net")) == ours
        if inside or marks.intersection(arguments):
            found[int(entry)] = arguments
    return found


def running(lab: Lab) -> dict[str, int]:
    """The machines that run, by name, with the id of their first process."""
    found: dict[str, int] = {}
    names = {f"umid={lab.umid(node)}": node.name for node in lab.nodes}
    for pid, arguments in sorted(processes(lab).items()):
        for argument in names.keys() & set(arguments):
            found.setdefault(names[argument], pid)
    return found


def favour(lab: Lab, node: Node, favoured: bool) -> None:
    """Let a machine have a processor before the others, or make it their equal again.

    Nothing happens to one that is off. Linux weighs either processes or, with autogroups, whole
    sessions (sched(7)); a machine is one session and one process group.
    """
    nice = _FAVOURED if favoured else 0
    if pid := running(lab).get(node.name):
        with suppress(ProcessLookupError, FileNotFoundError):  # it has just ended; no autogroups
            os.setpriority(os.PRIO_PGRP, os.getpgid(pid), nice)
            Path(f"/proc/{pid}/autogroup").write_text(str(nice), "ascii")


def _spread(lab: Lab, starting: Sequence[Node] = ()) -> dict[str, int]:
    """Move the running machines to their cores, and return the cores of all machines by name."""
    alive, cores = running(lab), sorted(os.sched_getaffinity(0))
    off = {node.name for node in lab.nodes if node.name not in alive and node not in starting}
    chosen = {node.name: plan.core_of(lab, node, cores, off) for node in lab.nodes}
    for name, pid in alive.items():
        affinity.pin_session(pid, chosen[name])
    return chosen


def _kill(lab: Lab, which: Iterable[str] | None = None) -> None:
    """End the processes of some machines, or of the whole lab, at once and for certain."""
    marks = None if which is None else {f"umid={lab.umid(lab.node(name))}" for name in which}
    deadline = time.monotonic() + 20
    while True:
        victims = [
            pid
            for pid, arguments in processes(lab).items()
            if marks is None or marks.intersection(arguments)
        ]
        if not victims:
            return
        if time.monotonic() > deadline:
            raise LabError(f"The processes {victims} do not end: look at them with 'ps'.")
        for pid in victims:
            try:
                os.kill(pid, signal.SIGKILL)
            except ProcessLookupError:
                continue
        time.sleep(0.05)


def _spawn(
    lab: Lab,
    command: Sequence[str],
    log: Path,
    fds: Sequence[int] = (),
    environment: Mapping[str, str] | None = None,
) -> None:
    """Start a program in the lab's network namespace that outlives this one.

    A machine's console has to be something that can be waited for (epoll), which a file cannot:
    its first program would hang at the shutdown. So a second process carries it to the file.
    """
    if log.exists():
        log.replace(log.with_suffix(".old"))

    def start(words: Sequence[str], stdin: int, stdout: int) -> None:
        subprocess.Popen(
            ["nsenter", f"--net=/run/netns/{lab.netns}", "--", *words],
            stdin=stdin,
            stdout=stdout,
            stderr=subprocess.STDOUT,
            start_new_session=True,
            pass_fds=fds,
            cwd=lab.run_dir,
            env={**os.environ, "TMPDIR": "/dev/shm", **(environment or {})},
        )

    reader, writer = os.pipe()
    try:
        with log.open("wb") as output:
            start(["cat"], reader, output.fileno())
        start(command, subprocess.DEVNULL, writer)
    finally:
        os.close(reader)
        os.close(writer)


# Network


def _ip(*words: str, netns: str = "") -> str:
    return host.run(["ip", *(["-netns", netns] if netns else []), *words])


def _make_network(lab: Lab) -> None:
    """Namespace, bridge, cables and address translation; each only if it is not there."""
    ns = lab.netns
    if not Path("/run/netns", ns).exists():
        _ip("netns", "add", ns)
    inside = _links(ns)
    if "br0" not in inside:
        _ip("link", "add", "br0", "type", "bridge", netns=ns)
    prefix = lab.subnet.prefixlen
    _ip("address", "replace", f"{lab.gateway}/{prefix}", "dev", "br0", netns=ns)
    for interface in ("lo", "br0"):
        _ip("link", "set", interface, "up", netns=ns)
    if lab.link not in _links():
        _ip("link", "add", lab.link, "type", "veth", "peer", "name", "host", "netns", ns)
    mtu = ("mtu", str(lab.mtu))
    _ip("link", "set", "host", *mtu, "master", "br0", "up", netns=ns)
    _ip("address", "replace", f"{lab.host_address}/{prefix}", "dev", lab.link)
    _ip("link", "set", lab.link, *mtu, "up")
    _ip("route", "replace", "default", "via", str(lab.host_address), netns=ns)
    if lab.private and "br1" not in inside:
        # No cable to this computer: what is asked from here comes in by the first network.
        _ip("link", "add", "br1", "type", "bridge", netns=ns)
    if lab.private:
        _ip("link", "set", "br1", "up", netns=ns)
    for node in lab.nodes:
        for cable, bridge in zip(node.cables, ("br0", "br1"), strict=False):
            if cable not in inside:
                _ip("tuntap", "add", "dev", cable, "mode", "tap", netns=ns)
            _ip("link", "set", cable, *mtu, "master", bridge, "up", netns=ns)
    _forwarding(lab)
    host.run(["nft", "-f", "-"], text=_no_table(lab) + plan.host_rules(lab))


def _no_table(lab: Lab) -> str:
    """Removes the lab's table; the first line makes it, so that there is one to remove."""
    return f"table ip {lab.table}\ndelete table ip {lab.table}\n"


def _links(netns: str = "") -> set[str]:
    links = json.loads(_ip("-json", "link", "show", netns=netns) or "[]")
    return {link["ifname"] for link in links}


def _forwarding(lab: Lab) -> None:
    """Let this computer pass packets on, between the lab and its own way out only; what was
    switched on for that is remembered for the last `down`."""
    _switch(lab.link).write_text("1")
    for route in json.loads(_ip("-json", "-4", "route", "show", "default")):
        switch = _switch(route["dev"])
        if switch.read_text().strip() == "0":
            (plan.RUN_ROOT / f"forwarding.{route['dev']}").touch()
            switch.write_text("1")


def _switch(interface: str) -> Path:
    return Path("/proc/sys/net/ipv4/conf", interface, "forwarding")


def _remove_network(lab: Lab) -> None:
    if not (shutil.which("ip") and shutil.which("nft")):
        return  # this computer never had a lab: `molecule test` begins with `down`
    if Path("/run/netns", lab.netns).exists():
        _ip("netns", "delete", lab.netns)
    if lab.link in _links():
        # The pair goes with the namespace, but the kernel may take a moment for that.
        host.run(["ip", "link", "delete", lab.link], check=False)
        if lab.link in _links():
            raise LabError(f"The interface {lab.link} cannot be removed: look at 'ip link'.")
    host.run(["nft", "-f", "-"], text=_no_table(lab))
    if not any(path.is_dir() for path in plan.RUN_ROOT.iterdir() if path != lab.run_dir):
        for mark in plan.RUN_ROOT.glob("forwarding.*"):
            switch = _switch(mark.name.removeprefix("forwarding."))
            if switch.exists():
                switch.write_text("0")
            mark.unlink()


# Verbs


def up(lab: Lab, kind: str) -> None:
    """Start what is missing of the lab and wait until all of it answers. kind: auto|fast|ready."""
    alive = running(lab)
    start = [node for node in lab.nodes if node.name not in alive]
    chosen = lab.run_dir / "kernel"
    if kind == "auto" and alive and chosen.exists():
        kind = chosen.read_text()
    elif kind == "auto":
        kind = "fast" if build.kernel_folder("fast").exists() else "ready"
        if kind == "ready" and start:
            host.say(
                "taking Debian's ready kernel: the 4 times faster one is not in the cache "
                "('bin/lab kernel' builds it in about 10 minutes)"
            )
    images = {(node.image, node.disk) for node in lab.nodes}
    to_build = build.gigabytes_to_build({image for image, _ in images}, kind)
    to_build += 0 if mirror.is_built(lab.containers) else 1
    host.check_host(lab, start, to_build, kind)
    if kind == "ready" and start and host.has_amx():
        host.say("this processor has AMX: Debian's ready kernel gets a library for its registers")
    # Each builder uses one processor. The machines boot while the container images are still being
    # built. ThreadPool's threads are daemons, so an error or Ctrl-C ends the other builders too.
    with ThreadPool(max(2, os.cpu_count() or 1)) as pool:
        systems = {key: pool.apply_async(build.system_image, key) for key in sorted(images)}
        kernel = pool.apply_async(build.kernel, [kind])
        layers = [pool.apply_async(builder) for builder in mirror.builders(lab.containers)]
        disks = {key: system.get() for key, system in systems.items()}
        _prepare(lab, kernel.get().kind)
        boot(lab, start, kernel.get(), disks)
        for layer in layers:
            layer.get()
    serve(lab, lab.containers)
    if lab.repository:
        _serve_packages(lab)
    wait(lab, lab.nodes, start, kind)


def _prepare(lab: Lab, kind: str) -> None:
    """The folders, keys and network that machines need before they boot."""
    if not lab.run_dir.exists() and disk_dir(lab).exists():
        # Left over from before a restart of this computer: nothing has the keys to them.
        shutil.rmtree(disk_dir(lab))
    (lab.run_dir / "uml").mkdir(parents=True, exist_ok=True)
    disk_dir(lab).mkdir(parents=True, exist_ok=True)
    (lab.run_dir / "kernel").write_text(kind)
    login.make_keys(lab)
    host.allow_mappings(max(node.memory for node in lab.nodes))
    _make_network(lab)


def build_images(lab: Lab) -> None:
    host.check_packages(recipes.host_packages("fast", amx=host.has_amx()))
    for node in lab.nodes:
        build.system_image(node.image, node.disk)
    mirror.build_images(lab.containers)
    if lab.repository:
        repository.folder()


def serve(lab: Lab, references: Collection[str]) -> None:
    """Put these container images into the lab's mirror, and start it if it does not run."""
    require_up(lab)
    storage = disk_dir(lab) / "mirror"
    mirror.fill(storage, references)
    program = str(mirror.program())
    if any(program in arguments for arguments in processes(lab).values()):
        return
    config = lab.run_dir / "mirror.yml"
    config.write_text(
        f"""\
version: 0.1
log: {{level: warn, accesslog: {{disabled: true}}}}
storage:
  filesystem: {{rootdirectory: {storage}}}
  maintenance: {{readonly: {{enabled: true}}}}
http: {{addr: "{lab.gateway}:{lab.mirror_port}"}}
"""
    )
    _spawn(lab, [program, "serve", str(config)], lab.run_dir / "mirror.log")


def _serve_packages(lab: Lab) -> None:
    """The package repository, at the lab's own address; its run folder has a link to the files."""
    link = lab.run_dir / "repository"
    folder = repository.folder()
    link.unlink(missing_ok=True)
    link.symlink_to(folder)
    if not any(str(link) in arguments for arguments in processes(lab).values()):
        server = [
            "-m",
            "http.server",
            "-b",
            str(lab.gateway),
            "-d",
            str(link),
            str(repository.PORT),
        ]
        _spawn(lab, [sys.executable, *server], lab.run_dir / "repository.log")


def boot(
    lab: Lab,
    nodes: Sequence[Node],
    kernel: build.Kernel,
    disks: dict[tuple[str, int], Path],
) -> None:
    """Switch machines on; returns at once."""
    if nodes:
        names = ", ".join(node.name for node in nodes)
        host.say(f"starting {names} (kernel: {kernel.kind})")
    program = lab.run_dir / "boot"
    program.write_text(BOOT_SCRIPT)
    program.chmod(0o755)
    cores = _spread(lab, nodes)
    for node in nodes:
        folder = node_dir(lab, node)
        disk = disk_dir(lab) / f"{node.name}.cow"
        archive = folder / "seed.tar"
        # A disk holds only what differs from the image it began with: it is bound to that one.
        begun = folder / "image"
        if not disk.exists():
            network = {"etc/lab/network": (plan.network_batch(lab, node).encode(), 0o644)}
            own = seed.own_files(lab, node) | seed.debian_files(node) | network
            archive.write_bytes(seed.archive(own))
            begun.write_text(str(disks[node.image, node.disk]))
        files = Boot(
            program=program,
            seccomp=kernel.kind == "fast",
            image=Path(begun.read_text()),
            modules=kernel.modules,
            seed=archive,
            disk=disk,
            uml_dir=lab.run_dir / "uml",
        )
        command = plan.kernel_command(lab, node, files)
        if kernel.libraries:
            # Debian 13's program on a possibly older system: its C library is laid over the
            # host's, in a mount namespace of its own.
            target = "/usr/lib/x86_64-linux-gnu"
            layers = f"lowerdir={kernel.libraries}:{target}"
            swap = f'mount -t overlay -o "{layers}" overlay {target} && exec "$@"'
            command = ["unshare", "--mount", "sh", "-c", swap, "sh", *command]
        environment = {"LAB_KERNEL": str(kernel.program)}
        if kernel.preload:
            environment["LD_PRELOAD"] = str(kernel.preload)
        command = ["taskset", "--cpu-list", str(cores[node.name]), *command]
        _spawn(lab, command, console(lab, node), environment=environment)


def wait(lab: Lab, nodes: Sequence[Node], new: Sequence[Node], kind: str) -> None:
    """Until SSH, and the engine where there is one, answer on all of them; `new` ones are tried.

    Raises LabError naming the machines that died or did not answer in time.
    """
    deadline = time.monotonic() + BOOT_SECONDS[kind]
    waiting = {node.name: node for node in nodes}
    missed = dict.fromkeys(waiting, 0)
    while waiting:
        alive = running(lab)
        for name, node in list(waiting.items()):
            missed[name] = 0 if name in alive else missed[name] + 1
            if missed[name] >= DEAD_LOOKS:
                raise LabError(
                    f"{name} stopped while starting. The end of {console(lab, node)}:\n"
                    f"{_last_lines(console(lab, node))}"
                )
            if READY_LINE in console(lab, node).read_bytes() and ssh_answers(node):
                del waiting[name]
        if not waiting:
            break
        if time.monotonic() > deadline:
            raise LabError(
                f"{', '.join(waiting)} did not answer within {BOOT_SECONDS[kind]} s: "
                f"see {', '.join(str(console(lab, node)) for node in waiting.values())}."
            )
        time.sleep(0.3)
    with ThreadPoolExecutor(max_workers=4) as pool:
        list(pool.map(lambda node: prove(lab, node), new))


def _last_lines(log: Path) -> str:
    return "\n".join(log.read_text(errors="replace").splitlines()[-15:])


def on(lab: Lab, nodes: Sequence[Node]) -> None:
    """Switch machines on that are off and wait until they answer."""
    require_up(lab)
    alive = running(lab)
    kind = (lab.run_dir / "kernel").read_text()
    disks = {(node.image, node.disk): build.system_image(node.image, node.disk) for node in nodes}
    boot(lab, [node for node in nodes if node.name not in alive], build.kernel(kind), disks)
    wait(lab, nodes, nodes, kind)


def off(lab: Lab, nodes: Sequence[Node]) -> None:
    """Pull the plug."""
    _kill(lab, [node.name for node in nodes])
    _spread(lab)


def wipe(lab: Lab, nodes: Sequence[Node]) -> None:
    """Off, and a new empty disk: a reinstalled machine."""
    off(lab, nodes)
    for node in nodes:
        (disk_dir(lab) / f"{node.name}.cow").unlink(missing_ok=True)


def islands(lab: Lab) -> list[list[str]]:
    path = lab.run_dir / "cuts.json"
    if not path.exists():
        return []
    known = {node.name for node in lab.nodes}
    stored: list[list[str]] = json.loads(path.read_text())
    return [[name for name in island if name in known] for island in stored]


def set_islands(lab: Lab, now: Sequence[Sequence[str]]) -> None:
    require_up(lab)
    nft = ["ip", "netns", "exec", lab.netns, "nft", "-f", "-"]
    host.run(nft, text=plan.cut_rules(lab, now))
    (lab.run_dir / "cuts.json").write_text(json.dumps(now))


def require_up(lab: Lab) -> None:
    if not Path("/run/netns", lab.netns).exists() or not lab.run_dir.exists():
        raise LabError(f"The lab '{lab.name}' is not up: run 'bin/lab up' first.")


def forward(lab: Lab, local: int, node: Node, port: int) -> None:
    """127.0.0.1:local on this computer leads to a port of the machine, until `down`."""
    require_up(lab)
    words = ["-m", "lab.forward", f"127.0.0.1:{local}", f"{node.address}:{port}"]
    if any(arguments[1:5] == words for arguments in processes(lab).values()):
        return
    with listen(local) as listener:
        # The socket belongs to this computer's network, the process that serves it to the lab's:
        # so `down` finds it like all others.
        descriptor = listener.fileno()
        command = [sys.executable, *words, str(descriptor)]
        log = lab.run_dir / f"forward-{local}.log"
        home = str(Path(__file__).resolve().parent.parent)
        _spawn(lab, ["env", f"PYTHONPATH={home}", *command], log, [descriptor])
    for _ in range(100):
        if any(arguments[1:5] == words for arguments in processes(lab).values()):
            return
        time.sleep(0.02)
    raise LabError(f"The forwarding did not start: see {log}.")


def status(lab: Lab) -> list[dict[str, object]]:
    """One entry per machine: name, address, state on|off|missing, ssh, cut, console."""
    alive = running(lab)
    apart = {name for island in islands(lab) for name in island}
    with ThreadPoolExecutor(max_workers=16) as pool:
        answers = pool.map(lambda node: node.name in alive and ssh_answers(node), lab.nodes)
        return [
            {
                "name": node.name,
                "address": str(node.address),
                "state": "on" if node.name in alive else "off",
                "ssh": answer,
                "cut": node.name in apart,
                "memory_mb": node.memory,
                "image": node.image,
                "console": str(console(lab, node)),
            }
            for node, answer in zip(lab.nodes, answers, strict=True)
        ]


def down(lab: Lab) -> None:
    """Take everything of the lab away, whatever state it is in."""
    _kill(lab)
    plan.RUN_ROOT.mkdir(parents=True, exist_ok=True)
    _remove_network(lab)
    for folder in (lab.run_dir, disk_dir(lab)):
        if folder.exists():
            shutil.rmtree(folder)
