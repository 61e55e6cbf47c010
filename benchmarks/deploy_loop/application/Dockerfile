ARG PYTHON_IMAGE=python:3.15-slim
FROM ${PYTHON_IMAGE}
RUN pip install --no-cache-dir django==5.2.7 gunicorn==23.0.0
WORKDIR /app
COPY . .
EXPOSE 8000
CMD ["./start.sh"]
