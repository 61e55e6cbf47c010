ARG PYTHON_IMAGE=docker.io/library/python:3.15-slim

FROM ${PYTHON_IMAGE} AS build
WORKDIR /build
# A folder wheelhouse/ with wheels, when there is one, makes the build work without a network.
COPY requirements.txt wheelhouse* /build/wheels/
RUN set -- --disable-pip-version-check --require-hashes --only-binary :all: \
    && if ls wheels/*.whl >/dev/null 2>&1; then set -- "$@" --no-index --find-links wheels; fi \
    && python3 -m pip install --no-cache-dir "$@" --target /srv/lib -r wheels/requirements.txt
COPY *.py v1.bin openapi.json /srv/imagebackend/
# Hash-checked byte code stays valid whatever happens to the files' times.
RUN python3 -m compileall -q --invalidation-mode unchecked-hash /srv/imagebackend \
    && mv /srv/imagebackend/healthcheck.py /srv/

FROM ${PYTHON_IMAGE}
COPY --from=build /srv /srv
WORKDIR /srv
ARG VERSION=dev
ENV VERSION=${VERSION} PORT=8080 PYTHONPATH=/srv/lib PYTHONUNBUFFERED=1 PYTHONDONTWRITEBYTECODE=1
USER 10001:10001
EXPOSE 8080 9090
HEALTHCHECK --interval=10s --timeout=3s --start-period=20s --start-interval=1s \
    CMD ["python3", "-I", "-S", "/srv/healthcheck.py"]
CMD ["python3", "-m", "imagebackend"]
