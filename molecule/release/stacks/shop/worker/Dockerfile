ARG PYTHON_IMAGE
FROM ${PYTHON_IMAGE}
CMD ["python3", "-c", "import signal; signal.pause()"]
