ARG PYTHON_IMAGE=python:3.15-slim
FROM ${PYTHON_IMAGE}
RUN python3 -c "import psycopg2" || pip install --no-cache-dir psycopg2-binary==2.9.13
# The lab's machines reach no index, so the tests pack requirements.txt into this file.
ADD packages.tar.gz /opt/packages/
ENV PYTHONPATH=/opt/packages
RUN printf '#!/bin/sh\nexec python3 -m alembic "$@"\n' >/usr/local/bin/alembic \
    && chmod +x /usr/local/bin/alembic
WORKDIR /app
COPY alembic.ini server.py page.txt ./
COPY migrations migrations
EXPOSE 8000
CMD ["python3", "server.py"]
