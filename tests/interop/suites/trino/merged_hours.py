"""Trino filters and deletes rows of a day whose hours SignalDB has merged. See pyiceberg/merged-day.ts."""

from engines import by_trino, change, compare

for table, rows in {"traces": 2000, "logs": 500, "metrics_gauge": 500}.items():
    ((day,),) = by_trino(f"SELECT CAST(date(min(hour)) AS varchar) FROM {table}")
    morning = f"hour >= TIMESTAMP '{day} 07:00:00 UTC' AND hour < TIMESTAMP '{day} 12:00:00 UTC'"
    assert by_trino(f"SELECT count(*) FROM {table} WHERE {morning}") == [(rows,)], table
    assert len(by_trino(f'SELECT * FROM "{table}$partitions"')) >= 2, table

change("DELETE FROM logs WHERE severity_number = 24")
compare("SELECT count(*), max(severity_number) FROM logs", [(4 * 480, 23)])
