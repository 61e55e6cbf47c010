---
# The suite adds this file and orders/views.py to the shop of the suite growth.
services:
  web:
    environment:
      LEDGER_URL: ${DATABASE_MAIN_URL}
    volumes: ["uploads:/uploads", "state:/state"]

  report:
    image: ${PYTHON_IMAGE}
    command: [sh, -c, "date +%s >/uploads/report"]
    volumes: ["uploads:/uploads"]

volumes:
  uploads:
  state:
