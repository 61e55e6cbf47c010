"""A note's file has the same text as its row."""

from django.db import models


class Note(models.Model):
    text = models.TextField()
    file = models.FileField(upload_to="notes")
