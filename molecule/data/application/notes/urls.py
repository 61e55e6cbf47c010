"""The front page, the notes, and exports, which are files without a row."""

from django.conf import settings
from django.core.files.base import ContentFile
from django.http import HttpResponse, JsonResponse
from django.urls import path
from django.views.decorators.csrf import csrf_exempt

from .models import Note

EXPORTS = settings.BASE_DIR / "exports"


def page(_request):
    return HttpResponse((settings.BASE_DIR / "page.txt").read_text(), content_type="text/plain")


@csrf_exempt
def notes(request):
    if request.method == "POST":
        text = request.POST["text"]
        note = Note.objects.create(text=text, file=ContentFile(text.encode(), f"{text}.txt"))
        return JsonResponse({"id": note.id}, status=201)
    files = (note for note in Note.objects.all() if note.file.storage.exists(note.file.name))
    return JsonResponse(
        {"notes": [one.text for one in files if one.file.read().decode() == one.text]}
    )


@csrf_exempt
def exports(request):
    if request.method == "POST":
        EXPORTS.mkdir(exist_ok=True)
        (EXPORTS / request.POST["text"]).write_text(request.POST["text"])
    return JsonResponse({"exports": [file.read_text() for file in EXPORTS.glob("*")]})


urlpatterns = [path("", page), path("notes/", notes), path("exports/", exports)]
