"""Serves fakesnow with two corrections toward Snowflake: snowflake_http.py PORT."""

import sys
from typing import Any

import uvicorn
from fakesnow import info_schema
from fakesnow.server import app
from starlette.responses import JSONResponse

render = JSONResponse.render
record_comment = info_schema.insert_table_comment_sql


def with_default(response: Any, content: Any) -> Any:
    """Without this default of Snowflake, its driver cuts a TIME to milliseconds."""
    data = content.get("data") or {}
    if "token" in data:
        data["parameters"].append({"name": "JDBC_USE_SESSION_TIMEZONE", "value": True})
    return render(response, content)


def record_users_comment(catalog: str, schema: str, table: str, comment: str) -> Any:
    """fakesnow records its scratch table for MERGE in a second database.

    That fails in a transaction that has already written, although Snowflake allows the MERGE.
    """
    if table.lower() == "merge_candidates":
        return "select 1"
    return record_comment(catalog, schema, table, comment)


info_schema.insert_table_comment_sql = record_users_comment
setattr(JSONResponse, "render", with_default)  # noqa: B010
uvicorn.run(app, host="127.0.0.1", port=int(sys.argv[1]), access_log=False)
