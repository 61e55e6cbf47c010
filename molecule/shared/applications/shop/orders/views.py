"""The front page and the list of orders."""

from django.conf import settings
from django.http import HttpResponse, JsonResponse

from .models import Order


def page(_request):
    return HttpResponse((settings.BASE_DIR / "page.txt").read_text(), content_type="text/plain")


def orders(request):
    if request.method == "POST":
        order = Order.objects.create(text=request.POST["text"])
        return JsonResponse({"id": order.id}, status=201)
    return JsonResponse({"orders": list(Order.objects.values("id", "text", "receipt"))})
