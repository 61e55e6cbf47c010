"""The worker. It exits when it loses the database, and relies on its restart policy."""

import time

from django.core.management.base import BaseCommand

from orders.models import Order, Receipt


class Command(BaseCommand):
    help = "Writes a receipt for each new order."

    def handle(self, *_args, **_options):
        while True:
            for order in Order.objects.filter(receipt=None):
                Receipt.objects.get_or_create(order=order)
            time.sleep(2)
