"""Kept files reach their volume on another node only after a check of its free space."""

from tests.unit.stand_ins import OURS, Stage, role

TRANSFER = {"volume": "shop_data.kept", "sender": "w1", "receiver": "w2", "size": 4096}


def sent(folder, begun):
    """Run the transfer, in which `begin` has the answer `begun`."""
    copy = [
        ({"call": "serve"}, {"address": "10.0.0.2"}),
        ({"call": "begin"}, begun),
        *(({"call": call}, {}) for call in ("complete", "clean")),
    ]
    answers = {f"{OURS}._volume_copy": copy, "community.docker.docker_network": [({}, {})]}
    play = role(
        "stack",
        "keep_transfer.yml",
        __stack_transfer=TRANSFER,
        stack_plan={"request": {"config": {"cluster": {}}}},
    )
    return Stage(folder, answers).play(play, hosts={"m1": {}, "w1": {}, "w2": {}})


def calls(done):
    return [call["args"]["call"] for call in done.of("_volume_copy")]


def test_the_copy_is_completed_after_a_check_of_its_size(tmp_path):
    done = sent(tmp_path, {})
    assert done.code == 0, done.output
    assert calls(done) == ["serve", "begin", "complete", "clean", "clean"]
    assert done.of("_volume_copy")[1]["args"]["size"] == TRANSFER["size"]


def test_a_failed_space_check_stops_the_copy_and_removes_its_containers_and_network(tmp_path):
    done = sent(tmp_path, {"failed": True, "msg": "Free space there."})
    assert (done.code, "Free space there." in done.output) == (2, True), done.output
    assert calls(done) == ["serve", "begin", "clean", "clean"]
    assert done.of("docker_network")[-1]["args"]["state"] == "absent"
