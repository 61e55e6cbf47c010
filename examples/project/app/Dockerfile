ARG PYTHON_IMAGE=docker.io/library/python:3.15-slim
FROM ${PYTHON_IMAGE}
COPY server.py /srv/server.py
USER 10001
CMD ["python3", "-u", "/srv/server.py"]
