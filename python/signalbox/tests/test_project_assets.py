from pathlib import Path

import pytest

from signalbox import _requests
from signalbox.errors import InvalidRequest


def test_a_project_is_refused_instead_of_sent_without_its_files(tmp_path: Path) -> None:
    file = tmp_path / "daily.json"
    file.write_text('{"assets": {"root": "..", "paths": ["etl/"]}, "script": "ls"}')
    with pytest.raises(InvalidRequest, match="signalbox job apply"):
        _requests.job("default", file, None, {})
