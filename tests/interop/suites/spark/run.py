"""Runs checks in one session of Spark. Called with the router's port, the catalog's, the path of Iceberg's jar, and the checks."""

from engines import checks, spark
from beside_signaldb import run_checks

run_checks(checks, spark.stop)
