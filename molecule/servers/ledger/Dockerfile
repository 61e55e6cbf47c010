ARG PYTHON_IMAGE=python:3.13-slim
FROM ${PYTHON_IMAGE}
RUN python3 -c 'import psycopg2' || pip install --no-cache-dir psycopg2-binary==2.9.10
WORKDIR /app
COPY . .
CMD ["python3", "server.py"]
