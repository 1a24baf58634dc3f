"""Reads committed tables as other engines do: all rows, and those of conditions, by PyIceberg, pyarrow and DuckDB.

Called with a JSON file: {folder, tables: {name: {metadata, id, conditions: [{tree, sql}]}}}. All rows go to Arrow files in the folder; what is
printed is {name: {reader: {rows: file or error, conditions: [list of ids, error, or null where the reader can't be asked]}}}.
"""

import json
import os
import sys

import pyarrow as pa
import pyarrow.compute as pc
import pyarrow.dataset as ds
from pyiceberg import expressions as ice
from pyiceberg.table import StaticTable

sys.path.append(os.path.join(os.path.dirname(__file__), "..", "interop", "suites", "pyiceberg"))
from connect import answer  # noqa: E402
from duckdb_extensions import open_duckdb  # noqa: E402


def value(tagged):
    """Numbers come as {"int": "5"} and {"float": "0.5"}, as JSON's would lose digits."""
    if isinstance(tagged, dict):
        return int(tagged["int"]) if "int" in tagged else float(tagged["float"])
    return tagged


ICEBERG = {
    "=": ice.EqualTo,
    "<>": ice.NotEqualTo,
    "<": ice.LessThan,
    "<=": ice.LessThanOrEqual,
    ">": ice.GreaterThan,
    ">=": ice.GreaterThanOrEqual,
}
ARROW = {"=": pc.equal, "<>": pc.not_equal, "<": pc.less, "<=": pc.less_equal, ">": pc.greater, ">=": pc.greater_equal}


def iceberg_filter(tree):
    node, column = tree["node"], tree.get("column")
    if node == "and":
        return ice.And(iceberg_filter(tree["left"]), iceberg_filter(tree["right"]))
    if node == "or":
        return ice.Or(iceberg_filter(tree["left"]), iceberg_filter(tree["right"]))
    if node == "null":
        return ice.IsNull(column)
    if node == "in":
        return ice.In(column, [value(one) for one in tree["values"]])
    if node == "between":
        return ice.And(ice.GreaterThanOrEqual(column, value(tree["min"])), ice.LessThanOrEqual(column, value(tree["max"])))
    if node == "prefix":
        return ice.StartsWith(column, tree["value"])
    return ICEBERG[tree["operator"]](column, value(tree["value"]))


def has_dots(tree):
    """PyIceberg takes a dot in a column's name for a part of a struct."""
    return "." in tree.get("column", "") or any(has_dots(tree[side]) for side in ("left", "right") if side in tree)


def arrow_filter(tree, stored):
    node = tree["node"]
    if node in ("and", "or"):
        left, right = arrow_filter(tree["left"], stored), arrow_filter(tree["right"], stored)
        return left & right if node == "and" else left | right
    field = pc.field(stored[tree["column"]])
    if node == "null":
        return field.is_null()
    if node == "in":
        return field.isin([value(one) for one in tree["values"]])
    if node == "between":
        return (field >= value(tree["min"])) & (field <= value(tree["max"]))
    if node == "prefix":
        return pc.starts_with(field, tree["value"])
    return ARROW[tree["operator"]](field, value(tree["value"]))


def attempt(act):
    try:
        return act()
    except Exception as error:  # whatever a reader says is an answer to be compared
        return f"{type(error).__name__}: {error}"


def save(rows, path):
    if isinstance(rows, pa.RecordBatchReader):
        rows = rows.read_all()
    with pa.ipc.new_stream(path, rows.schema) as writer:
        writer.write_table(rows)
    return path


def dataset(table):
    """The files by themselves. Those that were written before a column was added lack it."""
    paths = [task.file.file_path.removeprefix("file://") for task in table.scan().plan_files()]
    schemas = [ds.dataset(path).schema.remove_metadata() for path in paths]
    return ds.dataset(paths, schema=pa.unify_schemas(schemas)) if paths else None


def stored_names(table, files):
    return {table.schema().find_field(int(field.metadata[b"PARQUET:field_id"])).name: field.name for field in files.schema}


def ids(rows, column):
    return [str(one) for one in rows[column].to_pylist()]


def read(name, asked, folder, duck):
    table = StaticTable.from_metadata(asked["metadata"])
    column, conditions = asked["id"], asked["conditions"]
    files = attempt(lambda: dataset(table))
    scan = f"iceberg_scan('{asked['metadata'].removeprefix('file://')}')"

    def by_arrow(tree):
        if isinstance(files, str):
            return files
        return ids(files.to_table(columns=[column], filter=arrow_filter(tree, stored_names(table, files))), column) if files else []

    def by_iceberg(tree):
        if has_dots(tree):
            return None
        return ids(table.scan(row_filter=iceberg_filter(tree), selected_fields=(column,)).to_arrow(), column)

    readers = {
        "PyIceberg": (
            lambda: table.scan().to_arrow(),
            lambda one: by_iceberg(one["tree"]),
        ),
        "pyarrow": (lambda: files.to_table().rename_columns(list(stored_names(table, files))), lambda one: by_arrow(one["tree"])),
        "DuckDB": (
            lambda: duck.execute(f"FROM {scan}").to_arrow_table(),
            lambda one: [str(i) for (i,) in duck.execute(f"SELECT {column} FROM {scan} WHERE {one['sql']}").fetchall()],
        ),
    }
    return {
        reader: {
            "rows": attempt(lambda: save(everything(), os.path.join(folder, f"{name}-{reader}.arrow"))),
            "conditions": [attempt(lambda: matching(one)) for one in conditions],
        }
        for reader, (everything, matching) in readers.items()
    }


def main(path):
    with open(path, encoding="utf-8") as file:
        asked = json.load(file)
    duck = open_duckdb()
    answer(**{name: read(name, table, asked["folder"], duck) for name, table in asked["tables"].items()})


main(sys.argv[1])
