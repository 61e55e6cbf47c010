"""Notes, each with a row and an uploaded file."""
