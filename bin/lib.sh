# shellcheck shell=bash
# Shared by the commands in bin/: messages, Debian packages, Python environments. Sourced, not run.

# The root of the checkout, from this file's own place.
PROJECT_DIR=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
CACHE_DIR=${MONSTERSTACK_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/monsterstack}
PROJECT_PYTHON=$(<"$PROJECT_DIR/.python-version")
NEWEST_PYTHON=3.15
# A new user's PATH on Debian.
SYSTEM_PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
export PROJECT_DIR CACHE_DIR SYSTEM_PATH
# Ansible refuses to start in a locale without UTF-8, and tools are parsed in English.
export LC_ALL=C.UTF-8

# say TEXT…: one line with the seconds since the command began.
say() { printf '[%4ds] %s\n' "$SECONDS" "$*"; }

# step TEXT…: a headline before a longer piece of work.
step() { printf '\n[%4ds] == %s\n' "$SECONDS" "$*"; }

# die TEXT…: what is wrong and what to do, in one sentence; ends the command with 1.
die() {
  printf '%s: %s\n' "$(basename -- "$0")" "$*" >&2
  exit 1
}

# require_linux: the lab's nodes share a Linux kernel with the controller, and these scripts use its tools.
require_linux() {
  [[ $(uname -s) == Linux ]] ||
    die "the lab runs on Linux. Clone the project inside WSL 2 or a Linux virtual machine that has Docker Engine: docs/contributing/lab.md."
}

# _missing_packages NAME…: prints those Debian packages that are not installed.
_missing_packages() {
  local name state
  for name in "$@"; do
    # dpkg-query answers 1 for a name it has never heard of: that is "missing", no failure.
    state=$(dpkg-query -W -f='${db:Status-Abbrev}' "$name" 2>/dev/null || true)
    [[ $state == ii* || $state == hi* ]] || printf '%s\n' "$name"
  done
}

# ensure_packages FILE|NAME…: installs the missing ones of these Debian packages. A FILE (an
# argument with a slash) lists one package a line, # begins a comment. Daemons are not started.
ensure_packages() {
  local argument names=() missing=()
  for argument in "$@"; do
    if [[ $argument == */* ]]; then
      [[ -r $argument ]] || die "the package list $argument cannot be read."
      mapfile -t -O "${#names[@]}" names < <(sed 's/#.*//' "$argument" | tr -s '[:space:]' '\n' | sed '/^$/d')
    else
      names+=("$argument")
    fi
  done
  command -v apt-get dpkg-query >/dev/null ||
    die "this command installs Debian packages (${names[*]}) but finds no apt-get: use a Debian machine."
  mapfile -t missing < <(_missing_packages "${names[@]}")
  ((${#missing[@]})) || return 0
  ((EUID == 0)) ||
    die "the packages ${missing[*]} are missing: run 'apt-get install ${missing[*]}' as root, then this command again."
  say "installing the Debian packages ${missing[*]}" >&2
  _apt_install "${missing[@]}" ||
    die "apt-get could not install ${missing[*]}: its messages are above."
}

# _apt_install NAME…: one installer at a time; its messages are shown if it fails. The freshly
# installed daemons stay off: what needs one (a registry, a redis) starts its own where it wants it.
_apt_install() (
  policy=/usr/sbin/policy-rc.d log=$CACHE_DIR/apt.log
  mkdir -p "$CACHE_DIR"
  exec 9>"$CACHE_DIR/apt.lock"
  flock 9
  if [[ ! -e $policy ]]; then
    trap 'rm -f "$policy"' EXIT
    printf '#!/bin/sh\nexit 101\n' >"$policy"
    chmod 755 "$policy"
  fi
  export DEBIAN_FRONTEND=noninteractive
  apt=(apt-get -q -y -o DPkg::Lock::Timeout=300 -o Dpkg::Use-Pty=0 --no-install-recommends)
  # The package lists may be old or empty: only then the archive is asked for new ones.
  "${apt[@]}" install "$@" >"$log" 2>&1 ||
    { "${apt[@]}" update && "${apt[@]}" install "$@"; } >"$log" 2>&1 ||
    { cat "$log" >&2 && exit 1; }
)

# find_python [VERSION]: prints a Python that can make virtual environments: that of .python-version,
# else NEWEST_PYTHON, or exactly VERSION; 1 when there is none.
# Looks in PATH and among pyenv's versions.
find_python() {
  local wanted=${1:-} path version
  while read -r version path; do
    [[ -z $wanted || $version == "$wanted" ]] || continue
    # A half-built Python or Debian's without python3-venv has no ensurepip, ssl or zlib.
    if "$path" -c 'import ensurepip, ssl, venv, zlib' >/dev/null 2>&1; then
      printf '%s\n' "$path"
      return 0
    fi
  done < <(_python_candidates)
  return 1
}

# _python_candidates: lines "VERSION PATH", the preferred one first.
_python_candidates() {
  local version path
  for version in "$PROJECT_PYTHON" "$NEWEST_PYTHON"; do
    for path in "$HOME"/.pyenv/versions/"$version".*/bin/python"$version" "$(type -P "python$version")"; do
      [[ -n $path && -x $path ]] && printf '%s %s\n' "$version" "$path"
    done
  done
  return 0
}

# ensure_venv [NAME] [VERSION]: makes or reuses the virtual environment NAME and puts it first in
# PATH. NAME is controller (the default: requirements.txt), acme (the edge's image) or any NAME of a
# tests/requirements-NAME.txt; VERSION goes to find_python. services and acme get their images' Python.
# A new lock file or another Python makes a new environment. Safe for two callers at once.
ensure_venv() {
  local name=${1:-controller} version=${2:-} lock python key venv packages
  local filter=$PROJECT_DIR/cli/monsterstack-warnings.pth
  lock=$PROJECT_DIR/tests/requirements-$name.txt
  case $name in
    controller) lock=$PROJECT_DIR/requirements.txt ;;
    services) version=${version:-$NEWEST_PYTHON} ;;
    acme) lock=$PROJECT_DIR/stacks/edge/acme/requirements.txt version=${version:-$PROJECT_PYTHON} ;;
  esac
  [[ -r $lock ]] || die "there is no lock file $lock for the Python environment '$name'."
  python=$(find_python "$version") ||
    die "no Python ${version:-$PROJECT_PYTHON or $NEWEST_PYTHON} with venv was found in PATH or in ~/.pyenv: install one."
  key=$({ readlink -f "$python" && cat "$lock"; } | sha256sum | cut -c1-12)
  venv=$CACHE_DIR/venv/$name-$key
  # The stamp comes last, so a half-made environment is never used.
  if [[ ! -e $venv/complete || ! -x $venv/bin/python ]]; then
    _build_venv "$venv" "$python" "$lock" ||
      die "the Python environment '$name' could not be made in $venv: pip's messages are above."
  fi
  # The package monsterstack installs this file too, and these environments lack that package.
  for packages in "$venv"/lib/python3.*/site-packages; do
    cmp -s "$filter" "$packages/${filter##*/}" || cp "$filter" "$packages"
  done
  export VIRTUAL_ENV=$venv PATH=$venv/bin:$PATH
  hash -r
}

# _build_venv VENV PYTHON LOCK
_build_venv() (
  mkdir -p "$(dirname "$1")" && exec 9>"$1.lock" && flock 9 || exit 1
  [[ ! -e $1/complete || ! -x $1/bin/python ]] || exit 0 # another caller was quicker
  say "making the Python environment $(basename "$1") with $("$2" --version), about a minute" >&2
  # Where PYTHONDONTWRITEBYTECODE is set, each start would compile Ansible anew: half of its time. Its
  # collections are most of what is installed, and their loader uses no bytecode.
  rm -rf "$1" && "$2" -m venv "$1" &&
    "$1/bin/python" -m pip -qq --disable-pip-version-check install --no-compile \
      --require-hashes --only-binary :all: -r "$3" >&2 &&
    "$1/bin/python" -m compileall -q -j 0 -x '/(ansible_collections|ansible_test)/' "$1/lib" >&2 &&
    touch "$1/complete"
)

# user_commands: the programs of the active Python environment that a user needs in PATH. Molecule
# starts several of Ansible's programs itself.
user_commands() {
  basename -a "$VIRTUAL_ENV"/bin/ansible* molecule
}

# install_command FOLDER: writes a launcher of the command monsterstack for the active Python
# environment. The command runs from this clone, so edits apply at once.
install_command() {
  printf '#!/usr/bin/env bash\nPYTHONPATH=%q exec %q -P -m monsterstack "$@"\n' \
    "$PROJECT_DIR/cli:$PROJECT_DIR/collections" "$VIRTUAL_ENV/bin/python" >"$1/monsterstack"
  chmod +x "$1/monsterstack"
}

# ensure_conda NAME==VERSION…: installs these programs from conda-forge, for what Debian does not
# have, and puts them last in PATH, so that their dependencies hide nothing. Safe for two callers at once.
ensure_conda() {
  local prefix
  prefix=$CACHE_DIR/conda/${1%%=*}-$(sha256sum <<<"$*" | cut -c1-12)
  [[ -e $prefix/complete ]] || _build_conda "$prefix" "$@" ||
    die "$* could not be installed from conda-forge into $prefix: the messages are above."
  export PATH=$PATH:$prefix/bin
  hash -r
}

# _build_conda PREFIX SPEC…
_build_conda() (
  mkdir -p "$(dirname "$1")" && exec 8>"$1.lock" && flock 8 || exit 1
  [[ ! -e $1/complete ]] || exit 0 # another caller was quicker
  ensure_venv conda
  say "installing ${*:2} from conda-forge" >&2
  rm -rf "$1"
  RATTLER_CACHE_DIR=$CACHE_DIR/conda/packages python - "$@" <<'PYTHON' >&2 && touch "$1/complete"
import asyncio
import os
import sys

import rattler


async def install(prefix: str, specs: list[str]) -> None:
    system = rattler.VirtualPackage.detect()
    records = await rattler.solve(["conda-forge"], specs, virtual_packages=system)
    await rattler.install(records, prefix, show_progress=False)


asyncio.run(install(sys.argv[1], sys.argv[2:]))
os._exit(0)  # rattler's threads can crash the interpreter while it shuts down
PYTHON
)
