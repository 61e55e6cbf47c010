"""Create the entries."""

import sqlalchemy as sa
from alembic import op

revision, down_revision = "0001", None


def upgrade() -> None:
    op.create_table("entries", sa.Column("text", sa.Text), sa.Column("signature", sa.Text))


def downgrade() -> None:
    op.drop_table("entries")
