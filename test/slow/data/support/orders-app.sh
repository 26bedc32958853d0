#!/bin/sh
# An application that keeps its orders in PostgreSQL and SQLite, and renames a column with each version. It runs in the image
# `stores`, whose tag is NUMBER or NUMBER-FAULT. A fault follows the migration: crash, hang, sick, or late, which only a
# request for the version shows. A faulty version still takes orders for a while, if any reach it.
#   migrate | serve | migrate-and-serve
column=note_${VERSION%%-*} fault=${VERSION#*-}

pg() { psql -XAtq -h db -U postgres -v ON_ERROR_STOP=1 -c "$1"; }
lite() { sqlite3 -cmd '.timeout 60000' /data/orders.db "$1"; }

# STORE PRESENT_COLUMN
migrate() {
  case $2 in
    '') "$1" "create table orders (id int primary key, $column text)" ;;
    "$column") ;;
    *) [ "${2#note_}" -lt "${column#note_}" ] && "$1" "alter table orders rename column $2 to $column" ;;
  esac
}

answer() {
  case $QUERY_STRING in
    order=*)
      set -- "${QUERY_STRING#*=}"
      pg "insert into orders (id, $column) values ($1, 'x')" && lite "insert into orders (id, $column) values ($1, 'x')" && echo "$1"
      ;;
    orders)
      in_pg=$(pg "select id from orders where $column = 'x'") && in_lite=$(lite "select id from orders where orders.$column = 'x'") || return
      echo "postgres intact $(echo "$in_pg" | tr '\n' ' ')"
      echo "sqlite intact $(echo "$in_lite" | tr '\n' ' ')"
      ;;
    health) [ "$fault" != sick ] && [ "$fault" != crash ] && pg "select count($column) from orders" ;;
    *) [ "$fault" != late ] && echo "version=$VERSION" ;;
  esac
}

if [ -n "$GATEWAY_INTERFACE" ]; then
  if text=$(answer); then printf 'Content-Type: text/plain\r\n\r\n%s\n' "$text"; else printf 'HTTP/1.0 500 Failed\r\n\r\n'; fi
  exit
fi

set -e
trap 'exit 1' TERM
if [ "$1" != serve ]; then
  # The health check waits while this file exists, so that a busy machine does not use up its retries.
  touch /tmp/migrating
  echo "$VERSION" >>/data/migrations
  migrate pg "$(pg "select attname from pg_attribute where attrelid = to_regclass('orders') and attname like 'note%'")"
  migrate lite "$(lite "select name from pragma_table_info('orders') where name like 'note%'")"
  rm /tmp/migrating
  while [ "$fault" = hang ] || [ -e /gate/migration ]; do sleep 0.234; done
fi
if [ "$1" = migrate ]; then
  [ "$fault" != crash ] || echo 'the migration has crashed' >&2
  [ "$fault" != crash ]
  exit
fi
trap 'exit 0' TERM
busybox httpd -f -p 8000 -h /www &
if [ "$fault" = crash ]; then sleep 1 && echo 'the application has crashed' >&2 && exit 1; fi
wait
