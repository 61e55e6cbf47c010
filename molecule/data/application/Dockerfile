ARG PYTHON_IMAGE=python:3.13-slim
FROM ${PYTHON_IMAGE}
RUN pip install --no-cache-dir django==5.2.7 gunicorn==23.0.0
WORKDIR /app
RUN chown 1234:1234 /app
COPY --chown=1234:1234 . .
USER 1234:1234
EXPOSE 8000
CMD ["./start.sh"]
