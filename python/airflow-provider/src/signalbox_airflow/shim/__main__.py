"""python -m signalbox_airflow.shim COMMAND TARGET; see runner.py."""

import os
import sys

# The working directory has the DAG files, which must not hide modules of the same name.
if sys.path[0] == os.getcwd():
    del sys.path[0]

from signalbox_airflow.shim import preload

preload.main(sys.argv[1:])
