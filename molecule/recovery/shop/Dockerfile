ARG PYTHON_IMAGE=python:3.15-slim
FROM ${PYTHON_IMAGE}
RUN python3 -c "import psycopg2" || pip install --no-cache-dir psycopg2-binary==2.9.13
WORKDIR /app
COPY server.py page.txt ./
EXPOSE 8000
CMD ["python3", "server.py"]
