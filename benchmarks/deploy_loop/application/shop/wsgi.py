"""The application that gunicorn serves."""

# Only the image has Django.
# mypy: ignore-errors

import os

from django.core.wsgi import get_wsgi_application

os.environ.setdefault("DJANGO_SETTINGS_MODULE", "shop.settings")
application = get_wsgi_application()
