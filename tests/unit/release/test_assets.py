"""A service's folder of assets has the files of its own release, and of the one before."""

import os

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.comparison import asset_exchanges
from ansible_collections.monsterstack.swarm.plugins.module_utils.edge import lost_files
from ansible_collections.monsterstack.swarm.plugins.module_utils.records import history
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout import route_page
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import (
    assets,
    compose,
    compose_values,
    mounts,
)
from ansible_collections.monsterstack.swarm.plugins.modules._asset_volumes import Assets, share

FOLDER = "/app/dist/assets"


def image(letter, tag="1"):
    return f"registry.test/web:{tag}@sha256:{letter * 64}"


def stack_file(letter, **more):
    """A capital letter stands for a release of that image without the key."""
    document = {"services": {"web": {"image": image(letter.lower()), **more}}}
    key = {assets.KEY: {"web": f"{FOLDER}/"}} if letter.islower() else {}
    return assets.mounted("shop", document | key)


def node(name, availability="active", role="worker"):
    return {
        "ID": name,
        "Description": {"Hostname": name},
        "Spec": {"Availability": availability, "Role": role},
        "Status": {"State": "ready"},
    }


def test_the_volume_follows_the_digest_and_changes_no_setting():
    first, second = stack_file("a"), stack_file("b")
    assert assets.volume_of(first, "web") != assets.volume_of(second, "web")
    assert history.config_hashes(first) == history.config_hashes(second)
    assert history.config_hashes(first) != history.config_hashes(stack_file("A"))
    assert assets.mounted("shop", first) == first
    retagged = stack_file("a", image=image("a", "2"))
    assert assets.volume_of(retagged, "web") == assets.volume_of(first, "web")


def test_an_image_without_a_digest_gets_no_volume_and_the_plan_says_so():
    document = stack_file("a", image="web:latest")
    assert "volumes" not in document["services"]["web"]
    assert "no digest" in asset_exchanges.plan_lines(document, {"web": {"action": "changed"}})[0]


def test_the_volume_is_no_data():
    parsed = compose.parse(stack_file("a"))
    assert (parsed.volumes, parsed.services["web"].volumes) == ({}, ())
    options = {"Labels": {mounts.ASSETS: "web"}}
    mount = {"Type": "volume", "Source": "any", "Target": FOLDER, "VolumeOptions": options}
    spec = {"TaskTemplate": {"ContainerSpec": {"Mounts": [mount]}}}
    assert (mounts.of_spec(spec), mounts.assets_in(spec)) == ([], FOLDER)


@pytest.mark.parametrize(
    "more",
    [
        {"volumes": [{"type": "volume", "source": "static", "target": FOLDER}]},
        {"volumes": [{"type": "bind", "source": "/srv", "target": "/app"}]},
        {"tmpfs": [f"{FOLDER}/cache:size=1m"]},
        {"configs": [{"source": "settings", "target": f"{FOLDER}/settings.js"}]},
    ],
)
def test_a_folder_with_another_mount_is_rejected(more):
    assets.check_mounts(stack_file("a", volumes=[{"source": "x", "target": f"{FOLDER}-more"}]))
    with pytest.raises(compose_values.ComposeError, match="has a mount at"):
        assets.check_mounts(stack_file("a", **more))


@pytest.mark.parametrize(
    ("good", "running", "new", "old"),
    [
        pytest.param("", "", "a", "", id="first release"),
        pytest.param("a", "a", "b", "a", id="next release"),
        pytest.param("A", "a", "a", "", id="only the key is new"),
        pytest.param("A", "a", "b", "a", id="the key comes with an edit"),
        pytest.param("ab", "b", "b", None, id="values, scale or a second run"),
        pytest.param("abb", "b", "a", None, id="rollback"),
        pytest.param("aba", "a", "b", None, id="forward again"),
        pytest.param("abc", "c", "a", "c", id="rollback by two"),
        pytest.param("aBc", "c", "a", "c", id="rollback past a release without the key"),
        pytest.param("a", "b", "c", "ba", id="after an interruption"),
        pytest.param("a", "b", "a", "b", id="back from an interruption"),
        pytest.param("ab", "b", "C", None, id="the key is removed"),
    ],
)
def test_the_nodes_get_work_only_for_releases_that_lack_each_others_files(good, running, new, old):
    records = [{"verdict": "converged", "compose": stack_file(one)} for one in reversed(good)]
    records.insert(0, {"verdict": "rolled_back", "compose": stack_file("f")})
    live = {"web": {"image": image(running)}} if running else {}
    work = asset_exchanges.by_node("shop", stack_file(new), records, live, [node("w1")])
    assert ("".join(one[-1] for one in work["w1"][0]["old"].values()) if work else None) == old


def test_only_nodes_that_may_get_a_task_get_work():
    document = stack_file("a", deploy={"placement": {"constraints": ["node.role == worker"]}})
    nodes = [node("m1", role="manager"), node("w1"), node("w2", "drain")]
    assert list(asset_exchanges.by_node("shop", document, [], {}, nodes)) == ["w1"]


@pytest.fixture
def volume(tmp_path):
    def made(name, *files, link=None):
        root = tmp_path / name / "_data"
        root.mkdir(parents=True)
        for file in files:
            (root / file).parent.mkdir(parents=True, exist_ok=True)
            (root / file).write_text(name)
        if link:
            (root / "fonts").symlink_to(link)
        return Assets.at(root)

    return made


def contents(one):
    files = (path for path in one.root.rglob("*") if path.is_file())
    return {str(path.relative_to(one.root)): path.read_text() for path in files}


def test_files_last_one_more_release_and_the_own_file_wins(volume):
    a, b, c = (volume(name, f"js/{name}.js", "logo.svg") for name in "abc")
    share(b, [a])
    assert contents(a) == {"js/a.js": "a", "js/b.js": "b", "logo.svg": "a"}
    for _again in range(2):
        share(c, [Assets.at(b.root)])
        assert contents(c) == {"js/b.js": "b", "js/c.js": "c", "logo.svg": "c"}
    share(Assets.at(a.root), [c])
    assert contents(a) == {"js/a.js": "a", "js/c.js": "c", "logo.svg": "a"}


def test_a_new_folder_is_readable_whatever_the_umask(volume):
    old, new = volume("a", "css/a.css"), volume("b", "b.js")
    before = os.umask(0o077)
    try:
        share(new, [old])
    finally:
        os.umask(before)
    assert (new.root / "css").stat().st_mode == (old.root / "css").stat().st_mode


def test_a_link_in_an_image_leads_no_file_out_of_its_volume(volume, tmp_path):
    (outside := tmp_path / "outside").mkdir()
    linking, plain, third = volume("a", link=outside), volume("b", "fonts/b"), volume("c", "c")
    share(plain, [linking])
    share(third, [plain, linking])
    assert not list(outside.iterdir())
    assert contents(plain)["fonts/b"] == "b"


def test_a_page_links_its_own_scripts_and_styles():
    page = b"""<base href="/shop/"><script src="assets/a.js?v=1"></script><link href="/b.css">
    <script src="https://cdn.test/c.js"></script><link href="/feed.xml"><script src="//[x">"""
    found = route_page.linked_files(page, "https://shop.test/", "shop.test")
    assert found == ["/shop/assets/a.js", "/b.css"]


@pytest.mark.parametrize(
    ("path", "file", "folder"),
    [
        ("/assets/a.js", "/usr/share/nginx/html/assets/a.js", "/usr/share/nginx/html/assets"),
        ("/shop/assets/a.js", "/app/dist/assets/a.js", "/app/dist/assets"),
        (
            "/_next/static/chunks/%5Bid%5D.js",
            "/app/.next/static/chunks/[id].js",
            "/app/.next/static",
        ),
        ("/static/css/a.css", "/app/staticfiles/css/a.css", "/app/staticfiles"),
        ("/static/js/a.js", "/app/build/static/js/a.js", "/app/build/static"),
        ("/a.js", "/app/dist/a.js", "/app/dist"),
        ("/a.js", "/a.js", ""),
        ("/a.js", "/app/data.js", ""),
    ],
)
def test_the_folder_follows_from_a_url_and_its_file(path, file, folder):
    assert lost_files.folder_of(path, ["/etc/hosts", file]) == folder


@pytest.mark.parametrize(
    ("folder", "present", "text"),
    [
        ("/app/x", {}, "add this line to definition.yml, and release it:\nassets: {web: /app/x}"),
        ("/a, b", {"admin": "/srv"}, 'assets: {admin: /srv, web: "/a, b"}'),
        ("/app/x", {"web": "/app"}, "serves only its own build's files."),
        ("", {}, "name its folder under `assets` in definition.yml."),
    ],
)
def test_the_advice_has_the_whole_key(folder, present, text):
    assert lost_files.advice("web", folder, present).endswith(text)
