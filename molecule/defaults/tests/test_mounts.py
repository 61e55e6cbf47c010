"""Mounts and the files of data folders arrive on the server."""

import shlex
import sqlite3

import pytest

from tests.machines.defaults import InitSite, PlainSite
from tests.machines.terminal import in_terminal

pytestmark = pytest.mark.machines


@pytest.mark.parametrize("site", [InitSite], indirect=True)
def test_later_mounts_arrive_with_their_committed_files_and_keep_new_ones(site):
    site.add_services(web={"volumes": [".:/app"]})
    site.set_up()
    site.add_services(web={"volumes": [".:/app", "uploads:/uploads", "./storage:/storage"]})
    site.write("storage/index.json", "committed")
    site.commit("Add two mounts")
    runs = [site.succeed("deploy")]
    assert site.files("/storage") == {"index.json": "committed"}

    site.upload("/uploads/a.txt", "uploaded")
    site.upload("/storage/index.json", "changed on the server")
    site.write("page.txt", "two")
    site.write("storage/index.json", "changed in git")
    site.commit("Edit the page")
    runs.append(site.succeed("deploy"))
    assert site.page() == "two"
    assert site.files("/uploads") == {"a.txt": "uploaded"}
    assert site.files("/storage") == {"index.json": "changed on the server"}
    assert not [run.output for run in runs if "[data-not-imported]" in run.everything]


def with_local_database(site):
    site.add_services(web={"volumes": ["./data:/data"]})
    site.set_up()
    file = (site.folder / site.file).parent / "data/shop.db"
    file.parent.mkdir()
    sqlite3.connect(file).execute("CREATE TABLE local (text)").connection.close()
    return f"/var/lib/docker/volumes/{site.stack}_dir-data/_data/shop.db"


@pytest.mark.parametrize("site", [PlainSite], indirect=True)
def test_a_first_release_is_rejected_until_the_local_database_is_imported(site):
    on_node = with_local_database(site)
    run = site.run("deploy", "--yes", "--force")
    assert run.code != 0
    assert not site.tasks()
    (error,) = (line for line in run.output.splitlines() if "[data-not-imported]" in line)
    command = error.partition("run: monsterstack ")[2].partition(" [data-not-imported]")[0]
    site.succeed(*shlex.split(command))
    site.succeed("deploy")
    assert "CREATE TABLE local" in site.node.run(f"grep -ao 'CREATE TABLE local' {on_node}")


@pytest.mark.parametrize("site", [InitSite], indirect=True)
def test_a_first_release_in_a_terminal_imports_the_local_database(site):
    on_node = with_local_database(site)
    code, output = in_terminal(site.folder, ["deploy"], ["y"])
    assert (code, output.count("Import that data?")) == (0, 1), output
    assert "CREATE TABLE local" in site.node.run(f"grep -ao 'CREATE TABLE local' {on_node}")


@pytest.mark.parametrize("site", [InitSite], indirect=True)
def test_a_first_release_starts_empty_after_a_no(site):
    on_node = with_local_database(site)
    code, output = in_terminal(site.folder, ["deploy"], ["n"])
    assert (code, output.count("Import that data?")) == (0, 1), output
    assert "data-not-imported" not in output
    site.node.run(f"test ! -e {on_node}")
