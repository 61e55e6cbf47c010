ARG PYTHON_IMAGE=python:3.15-slim
FROM ${PYTHON_IMAGE}
RUN pip install --no-cache-dir django==6.1.4 gunicorn==27.0.1
WORKDIR /app
COPY . .
EXPOSE 8000
CMD ["./start.sh"]
