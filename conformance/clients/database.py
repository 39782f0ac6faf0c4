"""A session of PostgreSQL in which each statement is a transaction."""

import psycopg2
from harness import eventually, settings


def connect(server=f"{settings.host}:{settings.port}"):
    address = f"postgresql://postgres@{server}"
    connection = eventually(lambda: psycopg2.connect(address, application_name=settings.name))
    connection.autocommit = True
    return connection.cursor()


def programs(session):
    server = session.connection.get_parameter_status("server_version")
    return f"PostgreSQL {server.split()[0]}, psycopg2 {psycopg2.__version__.split()[0]}"
