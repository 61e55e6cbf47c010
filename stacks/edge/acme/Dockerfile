ARG PYTHON_IMAGE=docker.io/library/python:3.14-slim

FROM ${PYTHON_IMAGE}
COPY requirements.txt /srv/
RUN python3 -m venv --system-site-packages /srv/venv \
    && /srv/venv/bin/python -m pip install --no-cache-dir --disable-pip-version-check --require-hashes \
       --only-binary :all: -r /srv/requirements.txt
# lego's providers take 95 MB, so only an edge that names one gets them.
ARG ACME_DNS_PROVIDER=""
COPY requirements-dns.txt /srv/
RUN [ -z "$ACME_DNS_PROVIDER" ] \
    || /srv/venv/bin/python -m pip install --no-cache-dir --disable-pip-version-check --require-hashes \
       --only-binary :all: --no-deps -r /srv/requirements-dns.txt
COPY acme.py renewal_time.py /srv/
ENV ACME_DNS_PROVIDER=$ACME_DNS_PROVIDER
ENV PATH=/srv/venv/bin:$PATH PYTHONUNBUFFERED=1 PYTHONDONTWRITEBYTECODE=1
CMD ["python3", "/srv/acme.py"]
