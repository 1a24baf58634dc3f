"""Runs all checks with one Trino. Called with the router's port, Trino's, and the header that SignalDB wants."""

from engines import connection
from beside_signaldb import run_checks

run_checks(("signals", "merged_hours", "nested_columns", "primary_keys", "own_table"), connection.close)
