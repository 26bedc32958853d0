#!/bin/sh
# Starts the named server. Like the official images, it gives empty storage an administrator, and its variables are its own.
set -e
case $1 in
  postgres)
    mkdir -p /var/run/postgresql
    chown postgres "$PGDATA" /var/run/postgresql
    chmod 700 "$PGDATA"
    [ -e "$PGDATA/PG_VERSION" ] || gosu postgres initdb -N -A trust -U "$(cat "$POSTGRES_USER_FILE")"
    exec gosu postgres "$@" -h '*'
    ;;
  mariadbd)
    [ -e /var/lib/mysql/mysql ] || mariadb-install-db --datadir=/var/lib/mysql --basedir=/usr --skip-name-resolve --skip-test-db --force
    echo "alter user root@localhost identified by '$MYSQL_ROOT_PASSWORD';" >/tmp/root.sql
    exec "$@" --user=root --init-file=/tmp/root.sql
    ;;
  mysqld)
    echo "alter user root@localhost identified by '$(cat "$MYSQL_ROOT_PASSWORD_FILE")';" >/tmp/root.sql
    [ -e /var/lib/mysql/mysql ] || "$@" --user=root --initialize-insecure --init-file=/tmp/root.sql
    exec "$@" --user=root
    ;;
  mongod)
    if [ ! -e /data/db/WiredTiger ]; then
      mongod --fork --logpath /tmp/log
      mongo admin --eval "db.createUser({ user: '$MONGO_INITDB_ROOT_USERNAME', pwd: '$(cat "$MONGO_INITDB_ROOT_PASSWORD_FILE")', roles: ['root'] })"
      mongod --shutdown
    fi
    exec "$@" --auth --bind_ip_all
    ;;
  *) exec "$@" ;;
esac
