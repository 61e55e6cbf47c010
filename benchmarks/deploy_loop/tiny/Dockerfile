ARG PYTHON_IMAGE=python:3.15-slim
FROM ${PYTHON_IMAGE}
WORKDIR /app
COPY app.py page.txt ./
EXPOSE 8000
CMD ["python3", "app.py"]
