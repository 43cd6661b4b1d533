"""Commands that record each start, and then wait until the test lets them end."""

from pathlib import Path

from signalbox_testing import wait_until

_SCRIPT = """
echo "$SIGNALBOX_RUN" >>"$0.starts"
echo "before the gate $1"
until [ -s "$0.exit" ]; do sleep 0.2; done
echo "after the gate"
echo "gate=$(basename "$0")" >>"$SIGNALBOX_VALUES"
exit "$(cat "$0.exit")"
"""


class Gate:
    def __init__(self, directory, name="gate"):
        self._path = Path(directory, name)

    def command(self, argument=""):
        return ["sh", "-c", _SCRIPT, str(self._path), argument]

    def open(self, exit_code=0):
        written = self._path.with_suffix(".new")
        written.write_text(str(exit_code))
        written.replace(self._path.with_suffix(".exit"))

    def starts(self):
        """The id of the run, for each start."""
        starts = self._path.with_suffix(".starts")
        return starts.read_text().split() if starts.exists() else []

    def wait_for_start(self):
        return wait_until(f"{self._path.name} has started", self.starts, 300)[0]
