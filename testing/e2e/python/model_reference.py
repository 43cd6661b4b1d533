"""Compares Signalbox's models with those of xgboost and scikit-learn.

model_reference.py prepare DIR WEATHER_CSV writes the data sets to DIR, and prints a SQL program
that trains every model and writes its predictions there.
model_reference.py compare DIR trains the same models here, and prints one line for each.
"""

import csv
import sys
import warnings
from pathlib import Path

import numpy as np
import xgboost
from sklearn import (
    datasets,
    linear_model,
    metrics,
    neural_network,
    pipeline,
    preprocessing,
)

ROUNDS = 20
TOLERANCE_POINTS = 3
TREE_TOLERANCE = 1e-4

# The objective that Signalbox must infer for each data set.
OBJECTIVES = {
    "weather": {"objective": "multi:softprob", "num_class": 5},
    "cancer": {"objective": "binary:logistic"},
    "diabetes": {"objective": "reg:squarederror"},
}
BOOSTERS = {
    "gbtree": {"max_depth": 4, "eta": 0.2, "min_child_weight": 2},
    "gblinear": {"lambda": 0.1, "nthread": 1},
    # Dropout is random, and the versions of XGBoost need not draw the same numbers.
    "dart": {"max_depth": 3, "skip_drop": 1},
}


def networks(name):
    """The estimators of Signalbox, each with its attributes and its counterpart."""
    layers = {"hidden_layer_sizes": (32, 16), "random_state": 0}
    hidden = "WITH model.hidden_units=[32, 16]"
    if name == "diabetes":
        return {
            "LinearRegressor": ("", linear_model.Ridge()),
            "DNNRegressor": (hidden, neural_network.MLPRegressor(max_iter=1000, **layers)),
        }
    return {
        "LinearClassifier": ("", linear_model.LogisticRegression(max_iter=1000)),
        "DNNClassifier": (hidden, neural_network.MLPClassifier(max_iter=300, **layers)),
    }


def read(path):
    with open(path, newline="") as file:
        return list(csv.DictReader(file))


def prepare(directory, weather_csv):
    """Weather is tested on 2015. The others are tested on every fourth row, from the first."""
    days = read(weather_csv)
    names = ["precipitation", "temp_max", "temp_min", "wind", "weather"]
    rows = {"weather": [(day["date"] >= "2015", [day[name] for name in names]) for day in days]}
    for name, load in ("cancer", datasets.load_breast_cancer), ("diabetes", datasets.load_diabetes):
        features, labels = load(return_X_y=True)
        table = zip(features.tolist(), labels.tolist())
        rows[name] = [(i % 4 == 0, [*x, y]) for i, (x, y) in enumerate(table)]
    for name, table in rows.items():
        header = [f"x{i}" for i in range(len(table[0][1]) - 1)] + ["y"]
        for split in "train", "test":
            with open(directory / f"{name}_{split}.csv", "w", newline="") as file:
                chosen = [row for test, row in table if test == (split == "test")]
                csv.writer(file).writerows([header, *chosen])
            print(f"CREATE TABLE {name}_{split} AS FROM '{directory}/{name}_{split}.csv';")
        for booster, parameters in BOOSTERS.items():
            attributes = "".join(f", {key}={value}" for key, value in parameters.items())
            attributes = f"WITH train.num_boost_round={ROUNDS}{attributes}"
            print_statements(directory, name, f"xgboost.{booster}", attributes)
        for estimator, (attributes, _) in networks(name).items():
            print_statements(directory, name, estimator, attributes)


def print_statements(directory, name, estimator, attributes):
    scores = "" if name == "diabetes" else "WITH predict.probabilities=True"
    print(f"SELECT * FROM {name}_train TO TRAIN {estimator} {attributes} LABEL y INTO model;")
    print(f"SELECT * EXCLUDE (y) FROM {name}_test TO PREDICT result.y {scores} USING model;")
    print(f"COPY result TO '{directory}/{name}_{estimator}.csv';")


def load(directory, name, split):
    rows = read(directory / f"{name}_{split}.csv")
    features = np.array([[float(row[key]) for key in row if key != "y"] for row in rows])
    return features, labels_of(name, rows)


def labels_of(name, rows):
    return np.array([float(row["y"]) if name == "diabetes" else row["y"] for row in rows])


def compare_booster(directory, name, booster):
    (features, labels), (test, _) = load(directory, name, "train"), load(directory, name, "test")
    classes, numbers = np.unique(labels, return_inverse=True)
    data = xgboost.DMatrix(features, labels if name == "diabetes" else numbers)
    parameters = {"booster": booster, "nthread": 1, **OBJECTIVES[name], **BOOSTERS[booster]}
    expected = xgboost.train(parameters, data, ROUNDS).predict(xgboost.DMatrix(test))
    rows = read(directory / f"{name}_xgboost.{booster}.csv")
    actual = labels_of(name, rows)
    same = True
    if name != "diabetes":
        expected = np.c_[1 - expected, expected] if expected.ndim == 1 else expected
        same = (actual == classes[expected.argmax(axis=1)]).all()
        actual = np.array([list(row.values())[-len(classes) :] for row in rows], dtype=float)
    difference = np.abs(actual - expected).max() / np.abs(expected).max()
    return same and difference <= TREE_TOLERANCE, f"largest difference {difference:.1e}"


def compare_network(directory, name, estimator, counterpart):
    model = pipeline.make_pipeline(preprocessing.StandardScaler(), counterpart)
    test, labels = load(directory, name, "test")
    score = metrics.r2_score if name == "diabetes" else metrics.accuracy_score
    theirs = 100 * score(labels, model.fit(*load(directory, name, "train")).predict(test))
    ours = 100 * score(labels, labels_of(name, read(directory / f"{name}_{estimator}.csv")))
    return ours >= theirs - TOLERANCE_POINTS, f"{ours:.1f}, scikit-learn {theirs:.1f}"


def compare(directory):
    warnings.simplefilter("ignore")
    for name in OBJECTIVES:
        results = {booster: compare_booster(directory, name, booster) for booster in BOOSTERS}
        for estimator, (_, counterpart) in networks(name).items():
            results[estimator] = compare_network(directory, name, estimator, counterpart)
        for estimator, (passed, detail) in results.items():
            print("ok" if passed else "FAILED", name, estimator, detail)


if __name__ == "__main__":
    if sys.argv[1] == "prepare":
        prepare(Path(sys.argv[2]), sys.argv[3])
    else:
        compare(Path(sys.argv[2]))
