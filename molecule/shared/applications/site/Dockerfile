ARG PYTHON_IMAGE=python:3.15-slim
FROM ${PYTHON_IMAGE}
WORKDIR /app
COPY . .
CMD ["python3", "server.py"]
