# The runtime stage of Wagtail's Dockerfile. built.tar.gz has the results of pip and collectstatic.
ARG REGISTRY=docker.io
FROM ${REGISTRY}/debian-python:3.13
RUN echo wagtail:x:1000:1000::/tmp:/bin/sh >>/etc/passwd && echo wagtail:x:1000: >>/etc/group \
 && install -d -o wagtail -g wagtail /app
EXPOSE 8000
ENV PYTHONUNBUFFERED=1 PORT=8000 PYTHONPATH=/opt/packages
ADD built.tar.gz /
WORKDIR /app
COPY --chown=wagtail:wagtail . .
# hadolint ignore=DL3066
USER wagtail
# hadolint ignore=DL3025
CMD set -xe; python manage.py migrate --noinput; python -m gunicorn gazette.wsgi:application
