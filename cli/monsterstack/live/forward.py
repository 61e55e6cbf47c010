"""`forward`: relay a local port into the network namespace of a service's task."""

import contextlib
import os
import socket
import threading

import click

from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics.node_program import (
    CHUNK,
    Frame,
)

from .cluster import Cluster
from .ssh import Session
from .terminal import note, show, spawn

# By default, sshd drops connections while more than ten are logging in.
LOGINS = threading.Semaphore(4)


def forward(cluster: Cluster, service: str, node: str | None, local: int, port: int) -> None:
    try:
        listener = socket.create_server(("127.0.0.1", local))
    except OSError as problem:
        raise click.ClickException(
            f"The local port {local} cannot be used: {os.strerror(problem.errno or 0)}. Choose "
            f"another with LOCAL:{port}, or any free one with 0:{port}."
        ) from problem
    with listener:
        cluster.container(service, node)[0].close()
        show(f"Forwarding 127.0.0.1:{listener.getsockname()[1]} to {service}:{port} until Ctrl-C.")
        while True:
            spawn(_serve, listener.accept()[0], cluster, service, node, port)


def _serve(
    client: socket.socket, cluster: Cluster, service: str, node: str | None, port: int
) -> None:
    with client, contextlib.suppress(OSError):  # the client may have gone
        client.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        try:
            with LOGINS:  # each connection searches again, because a release replaces the task
                session, container = cluster.container(service, node)
            with contextlib.closing(session):
                session.request("connect", container=container, port=port)
                _relay(client, session)
        except click.ClickException as problem:
            note(problem)
        client.shutdown(socket.SHUT_RDWR)


def _relay(client: socket.socket, session: Session) -> None:
    def upload() -> None:
        with contextlib.suppress(OSError):
            while data := client.recv(CHUNK):
                session.send(Frame.STDIN, data)
        session.send(Frame.STDIN, b"")

    for kind, data in session.frames():
        if kind == Frame.STARTED:
            spawn(upload)
        elif kind == Frame.STDOUT:
            client.sendall(data)
