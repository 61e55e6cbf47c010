"""The nodes' engines, and a small apt repository with security updates."""

from tests.machines.cluster import cluster

ORDINARY, ENGINE, HELD = "patch-me", "docker-buildx-plugin", "hold-me"


def engines():
    """Return each node's version of Docker, such as 26.1, or "" for a node without it."""
    asked = "command -v docker >/dev/null || exit 0; docker version -f '{{.Server.Version}}'"
    return {node.name: node.run(asked)[:4] for node in cluster().nodes}


def repository_script(folder):
    """Return a shell script that builds versions 1 and 2 in `folder`, and offers version 2."""
    return f"""set -e
mkdir -p {folder}/tree/DEBIAN; cd {folder}; chmod 755 . tree tree/DEBIAN; : >Packages
for name in {ORDINARY} {ENGINE} {HELD}; do
  for version in 1 2; do
    printf '%s\\n' "Package: $name" "Version: $version" 'Architecture: all' \\
      'Maintainer: test' 'Description: test' >tree/DEBIAN/control
    dpkg-deb -Znone --build tree $name-$version.deb >/dev/null
  done
  cat tree/DEBIAN/control >>Packages
  printf '%s\\n' "Filename: ./$name-2.deb" "Size: $(stat -c %s $name-2.deb)" \\
    "SHA256: $(sha256sum <$name-2.deb | cut -c-64)" '' >>Packages
done
. /etc/os-release
printf '%s\\n' 'Origin: Debian' 'Label: Debian-Security' "Codename: $VERSION_CODENAME-security" \\
  'Suite: stable-security' 'Date: Wed, 01 Jan 2025 00:00:00 UTC' SHA256: \\
  " $(sha256sum <Packages | cut -c-64) $(stat -c %s Packages) Packages" >Release
echo 'deb [trusted=yes] copy:{folder} ./' >sources.list
"""
