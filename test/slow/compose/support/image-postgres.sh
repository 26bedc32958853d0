#!/bin/sh
# Starts PostgreSQL. Like the official image, it reads POSTGRES_USER and POSTGRES_PASSWORD only while the data
# directory is empty. A new database gets the table `orders`.
set -e
bin=/usr/lib/postgresql/17/bin
mkdir -p "$PGDATA" /var/run/postgresql
chown postgres "$PGDATA" /var/run/postgresql
chmod 700 "$PGDATA"
if [ ! -e "$PGDATA/PG_VERSION" ]; then
  printf %s "${POSTGRES_PASSWORD:?a new database needs a password}" >/tmp/password
  su postgres -c "$bin/initdb -N -U ${POSTGRES_USER:-postgres} --pwfile /tmp/password --auth-local trust --auth-host scram-sha-256"
  rm /tmp/password
  echo 'host all all all scram-sha-256' >>"$PGDATA/pg_hba.conf"
  echo 'create table orders (id serial)' | su postgres -c "$bin/postgres --single -F postgres"
fi
exec su postgres -c "exec $bin/postgres -F -c listen_addresses='*' -c jit=off"
