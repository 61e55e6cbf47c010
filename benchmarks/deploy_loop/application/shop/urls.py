"""The page shows page.txt, and /files/ serves the folder of that name."""

# Only the image has Django.
# mypy: ignore-errors

from django.conf import settings
from django.http import HttpResponse
from django.urls import path
from django.views.static import serve


def page(_request):
    return HttpResponse((settings.BASE_DIR / "page.txt").read_text(), content_type="text/plain")


urlpatterns = [
    path("", page),
    path("files/<path:path>", serve, {"document_root": settings.BASE_DIR / "files"}),
]
