"""The rule by which a dump of a live database gives way to the application.

A dump locks all tables until it ends. A migration waits for those locks, and every later query
waits behind the migration. The role volume_backup links to this file, so it imports nothing.
"""

# A dump gives way once for each of these pauses, in which the migration can finish. The try after
# the last pause runs to its end, or a frequent TRUNCATE would prevent every dump.
PAUSES = (10, 30, 60)
POLL_SECONDS = 0.2

# Both statements end the sessions that have their own session's application_name.
END = """
SELECT pg_terminate_backend(dump.pid) FROM pg_stat_activity dump
WHERE dump.application_name = current_setting('application_name') AND dump.pid <> pg_backend_pid()
"""
# A dump that waits for a lock itself ends at once, because the server would resolve a deadlock
# after one second by failing the migration. The column waitstart is new in version 14.
END_IF_BLOCKING = f"""{END} AND EXISTS (
  SELECT FROM pg_stat_activity other
  WHERE other.wait_event_type = 'Lock' AND dump.pid = ANY (pg_blocking_pids(other.pid)) AND (
    dump.wait_event_type = 'Lock' OR clock_timestamp() - interval '2 seconds' > (
      SELECT min(coalesce((to_jsonb(wanted) ->> 'waitstart')::timestamptz, other.query_start))
      FROM pg_locks wanted WHERE wanted.pid = other.pid AND NOT granted)))
"""
