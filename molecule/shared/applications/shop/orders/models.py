"""The web service writes orders, and the worker their receipts."""

from django.db import models


class Order(models.Model):
    text = models.TextField()
    created = models.DateTimeField(auto_now_add=True)


class Receipt(models.Model):
    order = models.OneToOneField(Order, on_delete=models.CASCADE)
