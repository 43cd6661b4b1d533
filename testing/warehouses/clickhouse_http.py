"""Serves ClickHouse's embedded engine over as much of its HTTP interface as the driver needs."""

import importlib
import json
import re
import sys
from contextlib import closing
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qsl, urlsplit

chdb = importlib.import_module("chdb")


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def body(self) -> bytes:
        if "Content-Length" in self.headers:
            return self.rfile.read(int(self.headers["Content-Length"]))
        chunks = []
        while size := int(self.rfile.readline(), 16):
            chunks.append(self.rfile.read(size + 2)[:-2])
        self.rfile.readline()
        return b"".join(chunks)

    def do_POST(self) -> None:
        options = dict(parse_qsl(urlsplit(self.path).query))
        query = options.get("query", "") + self.body().decode()
        form = self.headers.get("X-ClickHouse-Format", "TabSeparated")
        headers = {"Format": form, "Timezone": "UTC", "Query-Id": options.get("query_id", "")}
        try:
            # As on a server, a request without a session shares no state with others.
            with closing(chdb.connect("data")) as session:
                session.query("USE " + self.headers.get("X-ClickHouse-Database", "default"))
                # The embedded engine chooses its own query ids, so a comment carries the driver's.
                session.query(f"SET log_comment = '{options.get('query_id', '')}'")
                if query.startswith("KILL QUERY"):
                    own = "query_id IN (SELECT query_id FROM system.processes WHERE "
                    query = re.sub("query_id( = '.*')", own + r"Settings['log_comment']\1)", query)
                result = session.query(query, form)
                status, data = 200, result.bytes()
                headers["Summary"] = json.dumps({"written_rows": str(result.rows_written())})
        except RuntimeError as error:
            status, data = 500, str(error).encode()
            headers["Exception-Code"] = re.findall(r"\d+", f"{error} 1")[0]
        self.send_response(status)
        for name, value in headers.items():
            self.send_header("X-ClickHouse-" + name, value)
        self.send_header("Content-Length", str(len(data)))
        self.end_headers()
        self.wfile.write(data)


if __name__ == "__main__":
    # The engine stops with its last connection.
    with closing(chdb.connect("data")):
        server = ThreadingHTTPServer(("127.0.0.1", int(sys.argv[1])), Handler)
        print("ClickHouse started", flush=True)
        server.serve_forever()
