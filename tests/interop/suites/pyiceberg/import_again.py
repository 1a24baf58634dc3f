"""Replaces all logs by one file that always has the same name."""

import sys

import pyarrow as pa
import pyarrow.parquet as pq
from connect import answer, catalog

uri, word, rows, first_ns = sys.argv[1], sys.argv[2], int(sys.argv[3]), int(sys.argv[4])
table = catalog(uri).load_table("default.logs")
table.delete()
hour = table.schema().find_field(table.spec().fields[0].source_id).name
columns = {
    hour: pa.array([first_ns // 3_600_000_000_000 * 3_600_000_000] * rows, pa.timestamp("us", "UTC")),
    "time": pa.array(range(first_ns, first_ns + rows), pa.int64()),
    "service_name": pa.array([word] * rows),
    "body": pa.array([f"{word} line"] * rows),
}
required = {field.name for field in table.schema().fields if field.required}
schema = pa.schema([pa.field(name, values.type, name not in required) for name, values in columns.items()])
path = f"{table.location()}/data/import.parquet"
pq.write_table(pa.table(columns, schema), path.removeprefix("file://"))
table.add_files([path])
answer(path=path.removeprefix("file://"))
