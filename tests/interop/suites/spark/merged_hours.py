"""Spark reads, filters and deletes rows of a day whose hours SignalDB has merged. See pyiceberg/merged-day.ts."""

from datetime import UTC, datetime, timedelta

from engines import by_spark, change, compare

for table, rows in {"traces": 2000, "logs": 500, "metrics_gauge": 500}.items():
    ((first_seconds,),) = by_spark(f"SELECT unix_seconds(min(hour)) FROM default.{table}")
    day = datetime.fromtimestamp(first_seconds, UTC).replace(hour=0)
    morning = f"hour >= '{day + timedelta(hours=7)}' AND hour < '{day + timedelta(hours=12)}'"
    assert by_spark(f"SELECT count(*) FROM default.{table} WHERE {morning}") == [(rows,)], table
    assert len(by_spark(f"SELECT * FROM default.{table}.partitions")) >= 2, table

by_spark("USE default")
change("DELETE FROM logs WHERE severity_number = 24")
compare("SELECT count(*), max(severity_number) FROM logs", [(4 * 480, 23)])
