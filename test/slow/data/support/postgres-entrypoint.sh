#!/bin/sh
# Starts PostgreSQL as its official image does. It initializes empty storage with a temporary server that listens only on the
# Unix socket, so a plain `pg_isready` passes before the real server runs.
set -e
if [ "$(id -u)" = 0 ]; then
  mkdir -p "$PGDATA" /var/run/postgresql
  chown postgres "$PGDATA" /var/run/postgresql
  chmod 700 "$PGDATA"
  exec su postgres -c "PATH=$PATH exec $0"
fi

if [ ! -s "$PGDATA/PG_VERSION" ]; then
  printf %s "${POSTGRES_PASSWORD:?}" >/tmp/password
  initdb -N -E UTF8 --pwfile /tmp/password --auth trust
  echo 'host all all all scram-sha-256' >>"$PGDATA/pg_hba.conf"
  postgres -F -c listen_addresses= &
  until pg_isready -q; do sleep 0.1; done
  psql -c "create database ${POSTGRES_DB:?}"
  # This stands for the scripts in /docker-entrypoint-initdb.d.
  sleep 3
  kill -INT $!
  wait
fi
exec postgres -F -c 'listen_addresses=*' -c jit=off
