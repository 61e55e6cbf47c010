"""What the page says, by language. Keys are the same in all (a test compares them)."""

from __future__ import annotations

from collections.abc import Sequence

TEXTS: dict[str, dict[str, str]] = {
    "en": {
        "tagline": "Every name has its monster. Which one is yours?",
        "name": "Your name",
        "show": "Show my monster",
        "greeting": "The monster of",
        "alt": "The pixel monster of",
        "missing": "This monster cannot be drawn right now.",
        "no_backend": (
            "The image service (imagebackend) is not working, so new monsters, downloads and the "
            "gallery are missing. Please try again in a moment."
        ),
        "no_redis": "Redis is not working, so visits and recent monsters are not recorded.",
        "sizes": "In the sizes people use",
        "pixels": "pixels",
        "download": "Download",
        "recent": "Recently met",
        "recent_alt": "A monster met recently",
        "nobody": "Nobody yet.",
        "forgotten": "They cannot be shown right now.",
        "visits": "Visits:",
        "unknown": "unknown without Redis",
        "served": "This answer came from",
        "version": "version",
        "replica": "replica",
        "node": "node",
        "picture": "picture from",
        "lru": "this replica's memory",
        "redis": "Redis",
        "backend": "the imagebackend",
        "none": "nowhere",
        "too_long": "That name is too long: 64 characters at most.",
        "not_found": "There is no page at this address",
        "unavailable": "The image service (imagebackend) is not working",
        "failed": "This request failed",
        "error": "Error",
        "home": "Go to the monsters",
    },
    "fr": {
        "tagline": "À chaque nom son monstre. Quel est le vôtre ?",
        "name": "Votre nom",
        "show": "Voir mon monstre",
        "greeting": "Le monstre dédié à",
        "alt": "Le monstre en pixels dédié à",
        "missing": "Ce monstre ne peut pas être dessiné pour le moment.",
        "no_backend": (
            "Le service d'images (imagebackend) ne fonctionne pas\u00a0: les nouveaux monstres, "
            "les téléchargements et la galerie sont indisponibles. Réessayez dans un instant."
        ),
        "no_redis": (
            "Redis ne fonctionne pas\u00a0: les visites et les monstres récents ne sont pas "
            "enregistrés."
        ),
        "sizes": "Dans les tailles usuelles",
        "pixels": "pixels",
        "download": "Télécharger",
        "recent": "Rencontrés récemment",
        "recent_alt": "Un monstre rencontré récemment",
        "nobody": "Personne pour l'instant.",
        "forgotten": "Ils ne peuvent pas être montrés pour le moment.",
        "visits": "Visites\u00a0:",
        "unknown": "nombre inconnu sans Redis",
        "served": "Cette réponse vient de",
        "version": "version",
        "replica": "réplica",
        "node": "nœud",
        "picture": "image fournie par",
        "lru": "la mémoire de ce réplica",
        "redis": "Redis",
        "backend": "l'imagebackend",
        "none": "personne",
        "too_long": "Ce nom est trop long : 64 caractères au plus.",
        "not_found": "Il n'y a pas de page à cette adresse",
        "unavailable": "Le service d'images (imagebackend) ne fonctionne pas",
        "failed": "Cette requête a échoué",
        "error": "Erreur",
        "home": "Voir les monstres",
    },
}


def best_language(accepted: Sequence[tuple[str, float]]) -> str:
    """The language for the tags and weights of Accept-Language; English if none fits.

    Werkzeug's `best_match` prefers any exact tag, so `fr;q=0.5` would win against `en-GB`.
    """
    wanted = [(tag.lower().partition("-")[0], weight) for tag, weight in accepted]
    unnamed = [language for language in TEXTS if language not in dict(wanted)]
    for language, weight in sorted(wanted, key=lambda item: -item[1]):
        if weight and language in TEXTS:
            return language
        if weight and language == "*" and unnamed:
            return unnamed[0]
    return "en"
