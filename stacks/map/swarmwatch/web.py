"""The map's routes and its login."""

from __future__ import annotations

import gzip
import hashlib
import hmac
import json
import time
from collections import deque
from dataclasses import dataclass
from datetime import timedelta

from flask import Flask, Response, redirect, render_template, request, session
from flask.sessions import SecureCookieSessionInterface
from flask.typing import ResponseReturnValue

from . import events
from .config import Login
from .model import Cluster
from .picture import EVENTS, Data, picture
from .poller import Poller, State

SESSION = timedelta(hours=12)  # since the last request
OPEN = ("healthz", "log_in", "static")
HEADERS = {
    "Content-Security-Policy": "default-src 'none'; script-src 'self'; style-src 'self'; "
    "connect-src 'self'; img-src data:; form-action 'self'; base-uri 'none'; "
    "frame-ancestors 'none'",
    "X-Content-Type-Options": "nosniff",
    "Referrer-Policy": "same-origin",
}


@dataclass(frozen=True)
class Served:
    """One response for all viewers. `at` is when its picture was read, None before the first."""

    body: bytes
    packed: bytes
    etag: str
    at: float | None


class Board:
    """Turns each state of the poller into a response, once."""

    def __init__(self) -> None:
        self._journal: deque[events.Event] = deque(maxlen=EVENTS)
        self._cluster: Cluster | None = None
        self._picture: Data | None = None
        self._error: str | None = "starting"
        self.served = self._serve()

    def show(self, state: State) -> None:
        error = ("no_quorum" if state.no_quorum else "unreachable") if state.error else None
        before, cluster = self._cluster, state.cluster
        # A lock ends with time alone.
        moved = cluster is not None and (cluster != before or bool(cluster.locks))
        if cluster and moved:
            self._journal.extend(events.changes(before, cluster) if before else ())
            self._picture = picture(cluster, self._journal)
        self._cluster, fresh, self._error = cluster, moved or error != self._error, error
        old = self.served
        at = cluster.at if cluster else None
        self.served = self._serve() if fresh else Served(old.body, old.packed, old.etag, at)

    def _serve(self) -> Served:
        document = {"error": self._error, "cluster": self._picture}
        body = json.dumps(document, separators=(",", ":")).encode()
        at = self._cluster.at if self._cluster else None
        return Served(body, gzip.compress(body, 3), hashlib.sha256(body).hexdigest()[:20], at)


class _Sessions(SecureCookieSessionInterface):
    def get_cookie_secure(self, app: Flask) -> bool:  # noqa: ARG002
        """Behind the edge; through an SSH tunnel the browser speaks plain HTTP."""
        return request.headers.get("X-Forwarded-Proto") == "https"


def create_app(login: Login, board: Board, poller: Poller) -> Flask:
    """No route changes anything in the cluster, and none asks Docker."""
    app = Flask(__name__)
    app.session_interface = _Sessions()
    app.config.update(
        # A new user or password ends all sessions.
        SECRET_KEY=f"{login.session_key}\n{login.user}\n{login.password}",
        SESSION_COOKIE_NAME="map_session",
        SESSION_COOKIE_SAMESITE="Lax",
        PERMANENT_SESSION_LIFETIME=SESSION,
        MAX_CONTENT_LENGTH=4096,
    )

    def is_right(user: str | None, password: str | None) -> bool:
        given = f"{user}\n{password}".encode()
        return hmac.compare_digest(given, f"{login.user}\n{login.password}".encode())

    @app.before_request
    def require_login() -> ResponseReturnValue | None:
        basic = request.authorization
        if request.endpoint in OPEN or session.get("in"):
            return None
        if basic and is_right(basic.username, basic.password):
            return None
        if request.endpoint == "page":
            return redirect("login")
        return {"error": "login_required"}, 401

    @app.after_request
    def add_headers(response: Response) -> Response:
        response.headers.update(HEADERS)
        response.headers.setdefault("Cache-Control", "no-store")
        return response

    @app.get("/healthz")
    def healthz() -> str:
        return "ok\n"

    @app.route("/login", methods=["GET", "POST"])
    def log_in() -> ResponseReturnValue:
        if request.method != "POST":
            return render_template("login.html", wrong=False)
        if not is_right(request.form.get("user"), request.form.get("password", "").strip()):
            return render_template("login.html", wrong=True), 401
        session["in"], session.permanent = True, True
        return redirect("./", 303)

    @app.post("/logout")
    def log_out() -> ResponseReturnValue:
        session.clear()
        return redirect("login", 303)

    @app.get("/")
    def page() -> str:
        poller.notice()
        return render_template("map.html")

    @app.get("/api/cluster")
    def cluster() -> Response:
        poller.notice()
        served = board.served
        if request.if_none_match.contains_weak(served.etag):
            response = Response(status=304)
        elif request.accept_encodings["gzip"]:
            response = Response(served.packed, mimetype="application/json")
            response.content_encoding = "gzip"
        else:
            response = Response(served.body, mimetype="application/json")
        response.set_etag(served.etag, weak=True)
        if served.at is not None:
            response.headers["X-Age-Seconds"] = f"{max(0.0, time.time() - served.at):.1f}"
        return response

    return app
