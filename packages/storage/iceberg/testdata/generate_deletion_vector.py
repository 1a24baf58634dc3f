"""Writes the golden deletion vector beside it with Spark (pip install pyspark==4.1.4; the jar is iceberg-spark-runtime-4.1_2.13:1.12.0). Called with the path of the jar."""

import json
import os
import shutil
import sys
import tempfile

from pyspark.sql import SparkSession

HERE = os.path.dirname(os.path.abspath(__file__))
folder = tempfile.mkdtemp()
settings = {
    "spark.jars": sys.argv[1],
    "spark.sql.extensions": "org.apache.iceberg.spark.extensions.IcebergSparkSessionExtensions",
    "spark.sql.catalog.local": "org.apache.iceberg.spark.SparkCatalog",
    "spark.sql.catalog.local.type": "hadoop",
    "spark.sql.catalog.local.warehouse": folder,
    "spark.ui.enabled": "false",
    "spark.driver.host": "127.0.0.1",
}
builder = SparkSession.builder.master("local[1]")
for key, value in settings.items():
    builder = builder.config(key, value)
spark = builder.getOrCreate()
spark.sql("CREATE TABLE local.ns.t (id BIGINT) TBLPROPERTIES ('format-version' = '3', 'write.delete.mode' = 'merge-on-read')")
spark.sql("INSERT INTO local.ns.t SELECT id FROM range(0, 200000, 1, 1)")
# Rows in lists, in runs and in bits.
spark.sql("DELETE FROM local.ns.t WHERE id % 1000 = 7 OR id BETWEEN 70000 AND 79999 OR (id >= 140000 AND id % 2 = 0)")
columns = "file_path, record_count, content_offset, content_size_in_bytes"
[(path, rows, offset, length)] = spark.sql(f"SELECT {columns} FROM local.ns.t.delete_files").collect()
shutil.copy(path.removeprefix("file:"), os.path.join(HERE, "deletion-vector.puffin"))
with open(os.path.join(HERE, "deletion-vector.json"), "w") as file:
    json.dump({"offset": offset, "length": length, "rows": rows}, file)
    file.write("\n")
spark.stop()
shutil.rmtree(folder)
