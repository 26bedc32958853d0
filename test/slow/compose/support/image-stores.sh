#!/bin/sh
# A shop that writes each order to a file, PostgreSQL, MariaDB, SQLite and Redis, in that order. It runs in the image
# `stores`, and on a server that has the stores as packages. Like the official images, each store initializes empty storage.
#   shop postgres|mariadb|redis   runs that store on /data
#   shop serve [WWW]              creates the tables, and serves HTTP on port 8000
#   ?order=N                      answers N once every store has the order
#   ?orders                       prints for each store `intact` or `damaged`, by its own check, and its orders
#   ?ballast=MB                   makes PostgreSQL that much larger
: "${UPLOADS:=/uploads}" "${LEDGER:=/data/ledger.db}"

pg() { psql -XAtq ${PG_HOST:+-h "$PG_HOST" -U postgres} -d postgres -v ON_ERROR_STOP=1 -c "$1"; }
maria() { mariadb ${MARIA_HOST:+-h "$MARIA_HOST" --skip-ssl} -Nse "$1"; }
lite() { sqlite3 -cmd '.timeout 60000' "$LEDGER" "$1"; }
redis() { redis-cli -e -h "${REDIS_HOST:-127.0.0.1}" "$@"; }

add_order() {
  echo "order $1" >"$UPLOADS/$1" || return
  sync "$UPLOADS/$1" "$UPLOADS" &&
    pg "insert into orders values ($1, repeat(md5('$1'), 20))" &&
    maria "insert into shop.orders values ($1, repeat(md5('$1'), 20))" &&
    lite "insert into orders values ($1, hex(randomblob(320)))" &&
    redis rpush orders "$1" >/dev/null
}

# STORE STATUS ORDER...
report() {
  store=$1 word=intact
  [ "$2" = 0 ] || word=damaged
  shift 2
  echo "$store $word $*"
}

# shellcheck disable=SC2046 # One word for each order.
list_orders() {
  report uploads 0 $(cd "$UPLOADS" && find . -type f -name '[0-9]*' -size +0 | cut -c 3-)
  pg "create extension if not exists amcheck; select bt_index_parent_check('orders_pkey', true)" >/dev/null &&
    [ "$(pg "select count(*) from verify_heapam('orders')")" = 0 ]
  report postgres $? $(pg 'select id from orders')
  maria 'check table shop.orders extended' | grep -q 'status.OK$'
  report mariadb $? $(maria 'select id from shop.orders')
  [ "$(lite 'pragma integrity_check')" = ok ]
  report sqlite $? $(lite 'select id from orders')
  redis ping >/dev/null
  report redis $? $(redis lrange orders 0 -1)
}

answer() {
  case $QUERY_STRING in
    order=*) add_order "${QUERY_STRING#*=}" && echo "${QUERY_STRING#*=}" ;;
    orders) list_orders ;;
    ballast=*) pg "insert into ballast select (select string_agg(md5(random()::text || n + m), '') from generate_series(1, 30) m)
                   from generate_series(1, ${QUERY_STRING#*=} * 1000) n" && pg checkpoint ;;
    *) echo "version=$VERSION" ;;
  esac
}

if [ -n "$GATEWAY_INTERFACE" ]; then
  if text=$(answer); then printf 'Content-Type: text/plain\r\n\r\n%s\n' "$text"; else printf 'HTTP/1.0 500 Failed\r\n\r\n'; fi
  exit
fi

set -e
case $1 in
  postgres)
    mkdir -p /var/run/postgresql
    chown postgres /data /var/run/postgresql
    chmod 700 /data
    if [ ! -e /data/PG_VERSION ]; then
      su postgres -c "$(command -v initdb) -N -k -A trust --wal-segsize 1 -D /data"
      echo 'host all all all trust' >>/data/pg_hba.conf
    fi
    exec su postgres -c "exec $(command -v postgres) -D /data -h '*' -c jit=off -c shared_buffers=16MB"
    ;;
  mariadb)
    set -- --no-defaults --datadir=/data --innodb-log-file-size=4M --innodb-buffer-pool-size=16M --innodb-use-native-aio=0
    [ -e /data/mysql ] || mariadb-install-db "$@" --basedir=/usr --skip-name-resolve --skip-test-db --force
    mkdir -p /run/mysqld
    exec mariadbd "$@" --user=root --skip-grant-tables --skip-name-resolve
    ;;
  redis) exec redis-server --dir /data --appendonly yes --appendfsync always --save '' --protected-mode no ;;
  serve)
    until pg 'create table if not exists orders (id int primary key, text text); create table if not exists ballast (text text)' &&
      maria 'create database if not exists shop; create table if not exists shop.orders (id int primary key, text text)' &&
      redis ping; do sleep 0.2; done
    lite 'pragma journal_mode = wal; create table if not exists orders (id integer primary key, text text)'
    trap 'exit 0' TERM
    busybox httpd -f -p 8000 -h "${2:-/www}" &
    wait
    ;;
esac
