"""Counts the rows of periods by the column that the signals' tables are partitioned by."""

import json
import sys

from connect import answer, catalog
from duckdb_extensions import open_duckdb

uri, periods_json, *names = sys.argv[1:]
periods = json.loads(periods_json.replace("Z", "+00:00"))
duck = open_duckdb()
duck.execute(f"ATTACH 'warehouse' AS ice (TYPE iceberg, ENDPOINT '{uri}', AUTHORIZATION_TYPE 'none')")


def counts(name):
    table = catalog(uri).load_table(f"default.{name}")
    assert table.inspect.partitions().num_rows >= 2
    filters = [f"hour >= '{start}' AND hour < '{end}'" for start, end in periods]
    sql = f'SELECT count(*) FROM ice."default".{name} WHERE '
    return {
        "pyiceberg": [table.scan(where, ("hour",)).to_arrow().num_rows for where in filters],
        "duckdb": [duck.execute(sql + where).fetchone()[0] for where in filters],
    }


answer(**{name: counts(name) for name in names})
