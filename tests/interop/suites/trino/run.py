"""Runs checks with one Trino. Called with the router's port, Trino's, the header that SignalDB wants, and the checks."""

from engines import checks, connection
from beside_signaldb import run_checks

run_checks(checks, connection.close)
