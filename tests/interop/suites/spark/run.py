"""Runs all checks in one session of Spark. Called with the router's port, the catalog's, and the path of Iceberg's jar for Spark."""

from engines import spark
from beside_signaldb import run_checks

run_checks(("merged_hours", "altered_table", "nested_columns", "primary_keys", "format_version_3"), spark.stop)
