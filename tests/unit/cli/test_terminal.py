"""Drive the command in a pseudo-terminal. The tests on machines use this too."""

import contextlib
import os
import re
import select
import subprocess
import sys
import termios
import time
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
MAIN = (
    f"import sys; sys.path[:0] = {[str(ROOT / 'cli'), str(ROOT / 'collections')]}; "
    "from monsterstack.main import main; main()"
)
PATIENCE = 180  # seconds; only a failing test waits this long


class Terminal:
    def __init__(self, keyboard, process):
        self.keyboard, self.process, self.text = keyboard, process, ""

    def type(self, keys):
        os.write(self.keyboard, keys.encode())

    def expect(self, pattern):
        self._read_until(lambda: re.search(pattern, self.text))
        match = re.search(pattern, self.text)
        assert match, self.text
        return match

    def wait(self):
        """Return the exit code, and check that the terminal is restored."""
        self._read_until(lambda: False)
        assert termios.tcgetattr(self.keyboard)[3] & termios.ICANON
        return self.process.returncode

    def _read_until(self, is_done):
        end = time.monotonic() + PATIENCE
        while not is_done():
            assert time.monotonic() < end, self.text
            has_ended = self.process.poll() is not None
            if select.select([self.keyboard], [], [], 0.05)[0]:
                self.text += os.read(self.keyboard, 65536).decode(errors="replace")
            elif has_ended:
                return


@contextlib.contextmanager
def in_terminal(words, **settings):
    keyboard, device = os.openpty()
    termios.tcsetwinsize(keyboard, (24, 80))
    command = [sys.executable, "-c", f"import os; os.login_tty(0); {MAIN}", *words]
    with subprocess.Popen(command, stdin=device, **settings) as process:
        try:
            yield Terminal(keyboard, process)
        finally:
            process.kill()
            os.close(keyboard)
            os.close(device)


def test_help_lists_the_live_commands():
    with in_terminal(["help"]) as terminal:
        for name in ("shell", "run", "forward", "ps", "top"):
            terminal.expect(rf"\n  {name} ")
        assert terminal.wait() == 0
