"""Reads SignalDB's own tables by their metadata files alone: every column, with PyIceberg and with DuckDB."""

import json
import sys

import pyarrow as pa
import pyarrow.compute as pc
import pyarrow.parquet as pq
from pyiceberg.table import StaticTable

from connect import answer
from duckdb_extensions import open_duckdb


def value_count(column) -> int:
    if pa.types.is_list(column.type) or pa.types.is_large_list(column.type):
        return pc.sum(pc.list_value_length(column)).as_py() or 0
    return len(column) - column.null_count


def check_encodings(path: str) -> None:
    """Text comes as dictionaries too, and nothing needs more than the two encodings that every vectorised reader knows."""
    file = pq.ParquetFile(path)
    names = [field.name for field in file.schema_arrow if pa.types.is_string(field.type)]
    coded = pq.read_table(path, columns=names, read_dictionary=names)
    plain = pq.read_table(path, columns=names, page_checksum_verification=True)
    for name in names:
        assert pa.types.is_dictionary(coded[name].type), name
        assert coded[name].cast(pa.string()).equals(plain[name]), name
    groups = [file.metadata.row_group(i) for i in range(file.num_row_groups)]
    chunks = [group.column(i) for group in groups for i in range(group.num_columns)]
    known = {"PLAIN", "RLE", "RLE_DICTIONARY"}
    assert all(known.issuperset(chunk.encodings) for chunk in chunks), {c.path_in_schema: c.encodings for c in chunks}


def facts(duck, location: str, number: str) -> dict:
    table = StaticTable.from_metadata(location)
    rows = table.scan().to_arrow()
    for task in table.scan().plan_files():
        check_encodings(task.file.file_path.removeprefix("file://"))
    path = location.removeprefix("file://")
    duck.execute(f"CREATE OR REPLACE TABLE copy AS SELECT * FROM iceberg_scan('{path}')")
    count, total = duck.execute(f'SELECT count(*), sum("{number}")::DOUBLE FROM copy').fetchone()
    # Elements of lists, as PyIceberg gives empty ones for null.
    terms = [
        f'coalesce(sum(len("{name}")), 0)::BIGINT' if kind.endswith("[]") else f'count("{name}")'
        for name, kind, *_ in duck.execute("DESCRIBE copy").fetchall()
    ]
    values = duck.execute(f"SELECT {', '.join(terms)} FROM copy").fetchone()
    return {
        "rows": rows.num_rows,
        "sum": pc.sum(pc.cast(rows[number], "float64")).as_py(),
        "values": [value_count(column) for column in rows.columns],
        "duckdb": {"rows": count, "sum": total, "values": list(values)},
    }


def main(tables: dict) -> None:
    duck = open_duckdb()
    answer(**{name: facts(duck, *table) for name, table in tables.items()})


main(json.loads(sys.argv[1]))
