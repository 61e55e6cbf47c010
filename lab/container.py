"""The recipe of one container image. Pure."""

from dataclasses import dataclass

from lab.recipes import LEAN, SUITE


@dataclass(frozen=True)
class Container:
    """A container image made of Debian packages, to stand in for an upstream one in the lab."""

    name: str
    tag: str
    title: str
    packages: str
    # Its packages' files and nothing of a system around them: every node of a small lab pulls it.
    bare: bool = False
    hooks: tuple[str, ...] = ()
    environment: tuple[str, ...] = ()
    entrypoint: tuple[str, ...] = ()
    command: tuple[str, ...] = ()
    user: str = ""
    folder: str = "/"
    volume: str = ""
    port: int = 0
    suite: str = SUITE
    stop_signal: str = ""

    @property
    def reference(self) -> str:
        """Its name in the mirror."""
        return f"{self.name}:{self.tag}"

    def arguments(self) -> list[str]:
        """mmdebstrap's arguments, without target and mirror."""
        spare = "var/lib/apt var/lib/dpkg usr/lib/x86_64-linux-gnu/gconv"
        links = "for name in bin lib lib64 sbin; do ln -s usr/$name; done"
        # Where nothing is configured, mmdebstrap knows no later hook.
        variant, hook = ("extract", "extract") if self.bare else ("essential", "customize")
        return [
            f"--variant={variant}",
            f"--include={self.packages}",
            *(f"--dpkgopt={option}" for option in LEAN),
            *(f"--{hook}-hook={one}" for one in self.hooks),
            f'--{hook}-hook=rm -rf "$1"/var/lib/apt/lists/* "$1"/var/cache/* "$1"/var/log/*',
            *([f'--{hook}-hook=cd "$1" && rm -rf {spare} && {links}'] if self.bare else []),
            self.suite,
        ]

    def settings(self) -> dict[str, object]:
        """The `config` object of the image (OCI image specification, config.md)."""
        settings: dict[str, object] = {
            "Env": ["PATH=/usr/local/bin:/usr/bin:/usr/sbin", "LANG=C.UTF-8", *self.environment],
            "WorkingDir": self.folder,
            "Labels": {
                "org.opencontainers.image.title": f"{self.title}, built from Debian {self.suite}",
                "org.opencontainers.image.description": (
                    f"Debian's packages {self.packages.replace(',', ', ')}: "
                    "made by the lab in place of the upstream image."
                ),
                "org.opencontainers.image.vendor": "the lab of monsterstack.swarm",
            },
        }
        if self.entrypoint:
            settings["Entrypoint"] = list(self.entrypoint)
        if self.command:
            settings["Cmd"] = list(self.command)
        if self.user:
            settings["User"] = self.user
        if self.volume:
            settings["Volumes"] = {self.volume: {}}
        if self.stop_signal:
            settings["StopSignal"] = self.stop_signal
        if self.port:
            settings["ExposedPorts"] = {f"{self.port}/tcp": {}}
        return settings
