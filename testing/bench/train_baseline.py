"""The baseline of ./dev bench --only models. Usage: train_baseline.py SOURCE TARGET ROUNDS

Trains on a DuckDB table, stores the model in another DuckDB file, and prints its CPU seconds.
"""

import sys
import time

import duckdb
import numpy as np
import xgboost

source, target, rounds = sys.argv[1:]
with duckdb.connect(source, read_only=True) as database:
    columns = database.execute("select * from examples").fetchnumpy()
labels = columns.pop("y")
data = xgboost.DMatrix(np.array(list(columns.values()), dtype=np.float32).T, labels)
model = xgboost.train({"objective": "binary:logistic"}, data, int(rounds), evals=[(data, "train")])
with duckdb.connect(target) as database:
    database.execute("create or replace table model as select ? as data", [bytes(model.save_raw())])
print(time.process_time())
