"""The shop's routes."""

from django.urls import path
from orders import views

urlpatterns = [path("", views.page), path("orders/", views.orders)]
