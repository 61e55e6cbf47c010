"""A Vite page with lazy chunks, and an image that serves it as a single-page application."""

import json
import subprocess

VERSION = "8.4.6"
CHUNKS = 400
FOLDER = "/app/dist/assets"
PAGE = '<!doctype html><link rel="icon" href="data:,"><script type="module" src="main.js"></script>'
MAIN = """
const chunks = Object.values(import.meta.glob("./chunks/*.js"));
window.loadNext = () => chunks.pop()().then(chunk => chunk.default, String);
document.body.textContent = "edition " + import.meta.env.VITE_EDITION;
"""
# A missing file gets the page, and the browser may cache nothing.
SERVER = """
import http.server, os, signal, threading
class Site(http.server.SimpleHTTPRequestHandler):
    def translate_path(self, path):
        found = super().translate_path(path)
        return found if os.path.isfile(found) else "index.html"
    def end_headers(self):
        self.send_header("Cache-Control", "no-store")
        super().end_headers()
    def log_message(self, *args):
        pass
os.chdir("dist")
signal.signal(signal.SIGTERM, lambda *args: threading.Timer(8, os._exit, [0]).start())
server = http.server.ThreadingHTTPServer(("", 8000), Site)
open("/tmp/up", "w").close()
server.serve_forever()
"""
DOCKERFILE = """FROM {base}
WORKDIR /app
COPY server.py ./
COPY dist dist
USER 65532
CMD ["python3", "server.py"]
"""


class VitePage:
    """The sources are in `folder`, and `build` writes the image's `context`."""

    def __init__(self, folder, context, base):
        self._folder, self._context = folder, context
        (folder / "chunks").mkdir(parents=True)
        package = {"private": True, "devDependencies": {"vite": VERSION}}
        (folder / "package.json").write_text(json.dumps(package))
        (folder / "index.html").write_text(PAGE)
        (folder / "main.js").write_text(MAIN)
        for number in range(CHUNKS):
            text = f'export default "edition " + import.meta.env.VITE_EDITION + " chunk {number}"'
            (folder / "chunks" / f"part{number}.js").write_text(text)
        context.mkdir(parents=True, exist_ok=True)
        (context / "server.py").write_text(SERVER)
        (context / "Dockerfile").write_text(DOCKERFILE.format(base=base))
        self._run("npm", "install", "--ignore-scripts", "--no-audit", "--no-fund")

    def build(self, edition):
        """Build an edition, all of whose files have new names. Return these names."""
        (self._folder / ".env").write_text(f"VITE_EDITION={edition}\n")
        dist = self._context / "dist"
        self._run("npx", "vite", "build", "--base=./", f"--outDir={dist}", "--emptyOutDir")
        return {file.name for file in (dist / "assets").iterdir()}

    def _run(self, *command):
        done = subprocess.run(
            command, cwd=self._folder, capture_output=True, text=True, timeout=300, check=False
        )
        assert done.returncode == 0, done.stdout + done.stderr


def loaded_edition(browser):
    """Let the open page load a chunk that it has not loaded yet. Return its edition."""
    text = browser.script("return loadNext()")
    assert text.startswith("edition "), text
    return int(text.split()[1])
