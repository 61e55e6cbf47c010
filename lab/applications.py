"""The recipes of other people's applications, which judge the collection's promises."""

from dataclasses import replace

from lab.container import Container
from lab.monitoring import BUSYBOX
from lab.recipes import HERE

# It has the user, variable and command of upstream's image, and no shell.
MINIFLUX = Container(
    name="debian-miniflux",
    tag="2.2",
    title="Miniflux 2.2",
    packages="miniflux",
    bare=True,
    hooks=(
        'cd "$1" && find usr/bin usr/sbin -mindepth 1 ! -name miniflux -delete',
        'cd "$1" && rm -rf usr/share usr/lib/postgresql usr/lib/*/*perl*',
    ),
    environment=("LISTEN_ADDR=0.0.0.0:8080",),
    command=("/usr/bin/miniflux",),
    user="65534",
    port=8080,
)


def _entrypoint(*names: str) -> tuple[str, ...]:
    """The script is part of the image's settings, so an edit needs no new layer."""
    script = "".join((HERE / f"entrypoints/{name}.sh").read_text() for name in names)
    return ("sh", "-c", script, "entrypoint")


def minimal_system(user: str, number: int, home: str) -> tuple[str, ...]:
    """Return the hooks that give a bare image a shell, /tmp and one user beside root."""
    account = f"{user}:x:{number}:{number}::{home}:/bin/sh"
    return (
        BUSYBOX,
        'install -d -m 1777 "$1/tmp"',
        f'printf "root:x:0:0::/:/bin/sh\\n{account}\\n" >"$1/etc/passwd"',
        f'printf "root:x:0:\\n{user}:x:{number}:\\n" >"$1/etc/group"',
        'cd "$1" && rm -rf usr/lib/*/*perl* usr/bin/perl* usr/share/perl*',
    )


# Like upstream's, the following images start as root and run their server as another user.
_WORDPRESS = Container(
    name="library/wordpress",
    tag="6.8",
    title="WordPress 6.8",
    packages="wordpress,wordpress-theme-twentytwentyfive,apache2,libapache2-mod-php,busybox-static",
    bare=True,
    hooks=(
        *minimal_system("www-data", 33, "/var/www"),
        # Debian spreads WordPress over several folders and links them.
        'cd "$1" && mkdir -p usr/src && rm -f usr/share/wordpress/wp-config.php',
        'chroot "$1" /usr/bin/busybox sh -ec "cd /usr/share/wordpress; '
        "find . -type l ! -exec test -e {} ';' -exec rm {} ';'; cp -rL . /usr/src/wordpress\"",
        'cd "$1" && rm -rf usr/share/wordpress var/lib/wordpress usr/share/javascript '
        "usr/share/fonts usr/bin/maria* usr/bin/my* usr/bin/php* var/www/html/*",
        'cd "$1" && chown -R 33:33 usr/src/wordpress var/www/html',
    ),
    entrypoint=_entrypoint("wordpress"),
    command=("apache2-foreground",),
    folder="/var/www/html",
    volume="/var/www/html",
    port=80,
    stop_signal="SIGWINCH",
)
_MARIADB = Container(
    name="library/mariadb",
    tag="11.8",
    title="MariaDB 11.8",
    packages="mariadb-server-core,mariadb-client,busybox-static",
    bare=True,
    hooks=(
        *minimal_system("mysql", 999, "/var/lib/mysql"),
        'install -d -o 999 -g 999 "$1/var/lib/mysql"',
        # Each client program has 5 MB.
        'cd "$1/usr/bin" && rm -f mariadb-binlog mariadb-conv mariadb-import mariadb-plugin '
        "mariadb-show mariadb-slap mariadb-tzinfo-to-sql mariadb-waitpid perror replace resolve_*",
    ),
    entrypoint=_entrypoint("refusals", "mariadb"),
    command=("mariadbd",),
    volume="/var/lib/mysql",
    port=3306,
)


def under_upstream_names(postgres: Container) -> tuple[Container, ...]:
    """Return the images of the sample Compose files. PostgreSQL shares the layer of `postgres`."""
    return (
        _WORDPRESS,
        _MARIADB,
        replace(
            postgres,
            name="library/postgres",
            entrypoint=_entrypoint("refusals", "postgres"),
            user="",
            stop_signal="SIGINT",
        ),
    )
