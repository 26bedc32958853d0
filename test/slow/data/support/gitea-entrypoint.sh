#!/bin/sh
# Starts Gitea on SQLite with a write-ahead log, as the account git. An image with MIGRATION runs that SQL once Gitea answers.
set -e
if [ "$(id -u)" = 0 ]; then
  chown git /data
  exec su git -c "PATH=$PATH exec $0"
fi

mkdir -p /data/custom/conf
[ -e /data/custom/conf/app.ini ] || cat >/data/custom/conf/app.ini <<'END'
RUN_USER = git
[server]
DISABLE_SSH = true
[database]
DB_TYPE = sqlite3
PATH = /data/gitea.db
SQLITE_JOURNAL_MODE = WAL
SQLITE_TIMEOUT = 10000
[security]
INSTALL_LOCK = true
[cron.update_checker]
ENABLED = false
[log]
LEVEL = Warn
END

rm -f /tmp/started
{
  until wget -qO /dev/null 127.0.0.1:3000/api/healthz 2>/dev/null; do sleep 0.2; done
  [ -z "$MIGRATION" ] || sqlite3 -cmd '.timeout 60000' /data/gitea.db "$MIGRATION"
  touch /tmp/started
} &
exec gitea web
