"""A shop's orders. Version 1.5.0 runs a query in a loop, and puts the whole catalogue into its prompt."""

import os
import sqlite3

from flask import Flask
from openai import OpenAI

IS_FAULTY = os.environ["VERSION"] == "1.5.0"
COUPONS: dict[str, int] = {}
app = Flask(__name__)
model = OpenAI(base_url=os.environ["MOCK_URL"], api_key="unused")
database = sqlite3.connect(":memory:", check_same_thread=False)
database.executescript("""
    CREATE TABLE items AS
    WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 100000)
    SELECT i AS order_id, 'sku' || i AS sku FROM n
""")


@app.get("/ready")
def ready():
    return ""


@app.get("/orders")
def orders():
    cursor = database.cursor()
    if IS_FAULTY:
        return [cursor.execute(f"SELECT sku FROM items WHERE order_id = {i}").fetchall() for i in range(30)]
    return cursor.execute("SELECT sku FROM items LIMIT 30").fetchall()


def discount(code):
    return COUPONS[code]


@app.get("/coupon")
def coupon():
    try:
        return {"discount": discount("XMAS")}
    except KeyError as error:
        raise ValueError("the coupon is unknown") from error


@app.get("/ask")
def ask():
    catalogue = "teapot, globe. " * (2400 if IS_FAULTY else 100)
    call = {"id": "call_1", "type": "function", "function": {"name": "find_order", "arguments": '{"id": 7}'}}
    messages = [
        {"role": "system", "content": f"You sell: {catalogue}"},
        {"role": "user", "content": "Where is my <b>teapot</b>?"},
        {"role": "assistant", "tool_calls": [call]},
        {"role": "tool", "tool_call_id": "call_1", "content": "shipped"},
    ]
    return model.chat.completions.create(model="small-1", messages=messages).choices[0].message.content


app.run("127.0.0.1", int(os.environ["PORT"]))
