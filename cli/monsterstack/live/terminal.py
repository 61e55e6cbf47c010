"""The user's terminal, pipes and signals."""

import contextlib
import fcntl
import os
import select
import signal
import stat
import termios
import threading
import tty
from collections.abc import Callable, Iterator


def spawn(work: Callable[..., object], *arguments: object) -> None:
    """Run `work` in a thread that does not delay the program's end."""
    threading.Thread(target=work, args=arguments, daemon=True).start()


def printable(text: str) -> str:
    """Escape the characters that could control a terminal."""
    return "".join(char if char.isprintable() else repr(char)[1:-1] for char in text)


def write(descriptor: int, data: bytes) -> None:
    while data:
        try:
            data = data[os.write(descriptor, data) :]
        except BlockingIOError:
            select.select([], [descriptor], [])
        except BrokenPipeError:
            raise SystemExit(128 + signal.SIGPIPE) from None


def show(text: str) -> None:
    write(1, f"{text}\n".encode(errors="replace"))


def note(text: object) -> None:
    write(2, f"{printable(str(text))}\n".encode())


def has_input(seconds: float = 0) -> bool:
    """Return whether a pipe or file has unread input, and leave it unread.

    An empty pipe that is still open gets `seconds` for its first byte.
    """
    with contextlib.suppress(OSError):  # the input may be closed
        status = os.fstat(0)
        if stat.S_ISREG(status.st_mode):
            return bool(os.pread(0, 1, os.lseek(0, 0, os.SEEK_CUR)))
        if stat.S_ISFIFO(status.st_mode) or stat.S_ISSOCK(status.st_mode):
            select.select([0], [], [], seconds)
            return any(fcntl.ioctl(0, termios.FIONREAD, bytes(4)))
    return False


def exit_on_signals() -> None:
    """Exit with a shell's code for the signal, and restore the terminal on the way."""

    def leave(number: int, _frame: object) -> None:
        raise SystemExit(128 + (signal.SIGPIPE if number == signal.SIGUSR1 else number))

    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGUSR1):
        signal.signal(number, leave)


def exit_on_closed_pipe() -> None:
    """Exit when the output's reader has gone, even if there is nothing to write."""
    main_thread = threading.get_ident()

    def watch() -> None:
        poll = select.poll()
        poll.register(1, select.POLLERR | select.POLLHUP)
        poll.poll()
        # SIGPIPE stays ignored, because a node's lost connection raises it too.
        signal.pthread_kill(main_thread, signal.SIGUSR1)

    if stat.S_ISFIFO(os.fstat(1).st_mode):
        spawn(watch)


@contextlib.contextmanager
def raw_mode() -> Iterator[None]:
    saved = termios.tcgetattr(0)
    try:
        tty.setraw(0, termios.TCSANOW)
        yield
    finally:
        termios.tcsetattr(0, termios.TCSANOW, saved)
