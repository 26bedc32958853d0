"""A placeholder for your application. Each answer comes from the database."""
import json
from http.server import BaseHTTPRequestHandler, HTTPServer

import psycopg2

VERSION = "1.0"

with open("/etc/shop.json") as file:
    config = json.load(file)
connection = None


def greeting() -> str:
    global connection
    if connection is None or connection.closed:
        connection = psycopg2.connect(**config["database"], connect_timeout=5)
    with connection, connection.cursor() as cursor:
        cursor.execute("select current_database() || %s", [f" {VERSION} on {config['node']}\n"])
        return cursor.fetchone()[0]


class Handler(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        try:
            body = greeting()
        except psycopg2.Error:
            # The database may have restarted since the last request.
            body = greeting()
        self.send_response(200)
        self.end_headers()
        self.wfile.write(body.encode())


HTTPServer(("127.0.0.1", 8000), Handler).serve_forever()
