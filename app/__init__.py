"""app: the page of MonsterStack. See README.md."""

from __future__ import annotations

import base64
import hashlib
import hmac
import json
import re
import unicodedata
from pathlib import Path

from flask import Flask, Response, current_app, render_template, request
from prometheus_client import Gauge
from werkzeug.exceptions import HTTPException, RequestEntityTooLarge

from . import runtime
from .config import Config
from .pictures import ALGORITHM, TYPES, Picture, Pictures, UnavailableError
from .store import Store
from .texts import TEXTS, best_language

NOBODY = "John Doe"
LONGEST_NAME = 64
# The field takes far more than a name, so that a long paste gets a message. Escaped, this many
# characters still fit into the 16 kB that the server reads of a request's head.
LONGEST_INPUT = 1000
SMALLEST, USUAL, LARGEST = 12, 80, 1024  # pixels
SIZES = (20, 40, 80, 120)  # shown on the page, beside the large one
LARGE = 400
_ID = re.compile(r"[A-Za-z0-9_-]{1,64}")
# Control characters, halves of characters, and characters that turn the following text around.
_CONTROLS = re.compile(r"[\x00-\x1f\x7f-\x9f\ud800-\udfff\u202a-\u202e\u2066-\u2069]")
# Copied text brings these invisible marks along. They mean something only inside a word.
_MARKS = "\u00ad\u061c\u200b\u200e\u200f\u2060\ufeff"
_CSS = Path(__file__).with_name("templates") / "style.css"


def monster_id(name: str, salt: bytes) -> str:
    """The id of a name: 32 hex digits that say nothing about it without the salt."""
    return hmac.new(salt, name.encode(), hashlib.sha256).hexdigest()[:32]


def clean_name(text: str) -> str:
    """A name as people mean it: composed characters, single spaces, no invisible word.

    Joiners and other format characters stay, because emoji and many scripts are spelt with them.
    """
    words = _CONTROLS.sub(" ", unicodedata.normalize("NFC", text)).split()
    visible = (word for word in words if any(unicodedata.category(c) != "Cf" for c in word))
    return " ".join(word.strip(_MARKS) for word in visible)


def _render(template: str, **values: object) -> str:
    """A page in the visitor's language."""
    language = best_language(request.accept_languages)
    css = current_app.config["CSS"]
    return render_template(template, css=css, t=TEXTS[language], language=language, **values)


def _problem(status: int, title: str, detail: str) -> Response:
    """An error as a page for a browser, and otherwise as application/problem+json (RFC 9457)."""
    headers = {"Vary": "Accept, Accept-Language"}
    if request.accept_mimetypes["text/html"] > request.accept_mimetypes["application/json"]:
        return Response(_render("error.html", status=status, detail=detail), status, headers)
    body = {"type": "about:blank", "title": title, "status": status, "detail": detail}
    return Response(json.dumps(body), status, headers, content_type="application/problem+json")


def _pictures() -> Pictures:
    found = current_app.extensions["pictures"]
    assert isinstance(found, Pictures)
    return found


def _store() -> Store:
    found = current_app.extensions["store"]
    assert isinstance(found, Store)
    return found


def _index(config: Config) -> tuple[str, int]:
    """The page, and its status."""
    given = clean_name(request.values.get("name", ""))
    too_long = len(given) > LONGEST_NAME
    name = NOBODY if too_long or not given else given
    who = monster_id(name, config.id_salt)
    picture: Picture | None
    try:
        picture = _pictures().get(who, LARGE, "png", runtime.request_id())
    except UnavailableError:
        picture = None
    # A cached picture does not show whether the other sizes, the downloads and the gallery work.
    drawing = picture is not None and (
        picture.layer == "backend" or _pictures().can_draw(runtime.request_id())
    )
    visits, recent = _store().visit(who if given and not too_long else None)
    page = _render(
        "index.html",
        too_long=too_long,
        name=name,
        given=given[:LONGEST_INPUT],
        longest=LONGEST_INPUT,
        who=who,
        large=LARGE,
        sizes=SIZES,
        kinds=TYPES,
        picture=picture,
        drawing=drawing,
        # The browser's next request may reach a replica that does not have the picture.
        embedded=base64.b64encode(picture.data).decode() if picture and not drawing else None,
        visits=visits,
        recent=[other for other in recent if _ID.fullmatch(other)],
        config=config,
    )
    return page, 400 if too_long else 200


def _monster(file: str) -> Response:
    """The picture of an id, which may end in .png, .svg or .webp."""
    stem, dot, kind = file.rpartition(".")
    if not dot or kind not in TYPES:
        stem, kind = file, "png"
    if not _ID.fullmatch(stem):
        return _problem(400, "Bad Request", "an id is 1 to 64 letters, digits, '-' or '_'.")
    text = request.args.get("size", str(USUAL))
    if not re.fullmatch("[0-9]{1,4}", text) or not SMALLEST <= int(text) <= LARGEST:
        detail = f"size must be a whole number of pixels from {SMALLEST} to {LARGEST}."
        return _problem(400, "Bad Request", detail)
    size = int(text)
    etag = f'"{ALGORITHM}-{stem}-{size}-{kind}"'
    headers = {
        "ETag": etag,
        "Cache-Control": "public, max-age=3600",
        "Cross-Origin-Resource-Policy": "cross-origin",
    }
    wanted = request.headers.get("If-None-Match", "")
    if wanted.strip() == "*" or etag in wanted:
        return Response(status=304, headers=headers)
    picture = _pictures().get(stem, size, kind, runtime.request_id())
    headers["X-Cache"] = picture.layer
    return Response(picture.data, 200, headers, content_type=TYPES[kind])


def create_app(config: Config) -> Flask:
    """The Flask application; its clients are in `app.extensions` (store, pictures)."""
    app = Flask(__name__, static_folder=None)
    app.config.update(
        MAX_CONTENT_LENGTH=8 * 1024,
        MAX_FORM_MEMORY_SIZE=8 * 1024,
        MAX_FORM_PARTS=10,
        TEMPLATES_AUTO_RELOAD=config.development,
        PROVIDE_AUTOMATIC_OPTIONS=False,  # a method that is not meant is a 405
    )
    app.url_map.merge_slashes = False
    app.jinja_env.trim_blocks = app.jinja_env.lstrip_blocks = True
    store = app.extensions["store"] = Store(config)
    pictures = app.extensions["pictures"] = Pictures(config, store)
    broken = Gauge("breaker_open", "1 while a dependency is left alone.", ("name",), registry=None)
    broken.labels("redis").set_function(lambda: float(store.breaker.open))
    broken.labels("imagebackend").set_function(lambda: float(pictures.breaker.open))
    app.extensions["metrics"] = (pictures.served, store.refused, broken)

    # The style stands in the page, allowed by its hash: during a rollout a page and its style can
    # then never come from two versions.
    css = _CSS.read_text(encoding="utf-8")
    app.config["CSS"] = css
    digest = base64.b64encode(hashlib.sha256(css.encode()).digest()).decode()
    security = {
        "Content-Security-Policy": (
            f"default-src 'none'; img-src 'self' data:; style-src 'sha256-{digest}'; "
            "form-action 'self'; base-uri 'none'; frame-ancestors 'none'"
        ),
        "X-Content-Type-Options": "nosniff",
        "Referrer-Policy": "no-referrer",
        "Cross-Origin-Opener-Policy": "same-origin",
        "Permissions-Policy": "camera=(), geolocation=(), microphone=()",
    }

    @app.route("/", methods=["GET", "POST"])
    def index() -> Response:
        page, status = _index(config)
        headers = {"Cache-Control": "no-store", "Vary": "Accept-Language"}
        return Response(page, status, headers, content_type="text/html; charset=utf-8")

    @app.get("/monster/<file>")
    def monster(file: str) -> Response:
        return _monster(file)

    @app.get("/healthz")
    def healthz() -> Response:
        """Shallow: a failing Redis must not make Swarm kill every replica."""
        return Response("ok\n", content_type="text/plain")

    @app.get("/readyz")
    def readyz() -> Response:
        """Deep: what this replica depends on."""
        state = {}
        for name, ping in (("redis", store.ping), ("imagebackend", pictures.ping)):
            try:
                ping()
                state[name] = "ok"
            except Exception as error:
                state[name] = f"{type(error).__name__}: {error}"[:200]
        ready = all(value == "ok" for value in state.values())
        return Response(json.dumps(state), 200 if ready else 503, content_type="application/json")

    @app.after_request
    def harden(answer: Response) -> Response:
        for name, value in security.items():
            answer.headers.setdefault(name, value)
        return answer

    @app.errorhandler(UnavailableError)
    def unavailable(error: UnavailableError) -> Response:
        answer = _problem(503, "Service Unavailable", str(error))
        answer.headers["Retry-After"] = "2"
        answer.headers["Cache-Control"] = "no-store"
        return answer

    @app.errorhandler(HTTPException)
    def http_error(error: HTTPException) -> Response:
        answer = _problem(error.code or 500, error.name, error.description or error.name)
        for name, value in error.get_headers():
            if name == "Allow":  # which methods a 405 would have taken
                answer.headers[name] = value
        if isinstance(error, RequestEntityTooLarge):
            answer.headers["Connection"] = "close"
        return answer

    return app
