"""restic spends half a second on its password at each start, which tests can do without."""

import base64
import hashlib
import json
import os
import subprocess

from cryptography.hazmat.primitives.ciphers import Cipher, algorithms, modes
from cryptography.hazmat.primitives.poly1305 import Poly1305

COST = {"N": 16, "r": 1, "p": 1}


def _aes(key, mode, data):
    return Cipher(algorithms.AES(key), mode).encryptor().update(data)


def cheapen(repository, password):
    """Replace a local repository's key file with one for the same password at scrypt's least cost.

    restic's design document describes the format.
    """
    (file,) = (repository / "keys").iterdir()
    fields = json.loads(file.read_text())
    if fields["N"] == COST["N"]:
        return
    master = subprocess.check_output(
        ["restic", "--repo", repository, "--no-cache", "--no-lock", "--quiet", "cat", "masterkey"],
        env=os.environ | {"RESTIC_PASSWORD": password},
    )
    salt, nonce = base64.b64decode(fields["salt"]), os.urandom(16)
    key = hashlib.scrypt(password.encode(), salt=salt, n=COST["N"], r=COST["r"], p=COST["p"])
    sealed = _aes(key[:32], modes.CTR(nonce), master)
    tag = Poly1305.generate_tag(key[48:] + _aes(key[32:48], modes.ECB(), nonce), sealed)
    text = json.dumps(fields | COST | {"data": base64.b64encode(nonce + sealed + tag).decode()})
    file.with_name(hashlib.sha256(text.encode()).hexdigest()).write_text(text)
    file.unlink()
