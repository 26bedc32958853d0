/** The behaviour table for database and cache tools. */
export const DATABASE_PROGRAMS = `
changes createdb dropdb createuser dropuser vacuumdb reindexdb clusterdb initdb pg_basebackup pg_rewind mongorestore mongodump
changes mysql_upgrade mariadb-upgrade mysqlimport mysql_install_db mariadb-install-db mongoimport pgbench
filter mysqldump mariadb-dump pg_dump pg_dumpall mongoexport
hangs mysql_secure_installation mariadb-secure-installation
lists pg_lsclusters pg_config pg_controldata mysqlshow
fact mysqlcheck pg_checksums pg_verifybackup

pg_restore:
  fact -l --list
  changes

mysql mariadb psql sqlite3 mongo mongosh cqlsh clickhouse-client clickhouse sqlcmd influx pgcli mycli:
  values -h -u -U -p -P -d -D -c -e -H --host --port --user --username --dbname --execute --command --eval -S
  sql

redis-cli valkey-cli keydb-cli:
  values -h -p -a -n -u -s --user --pass
  changes shutdown SHUTDOWN set SET del DEL config/set CONFIG/SET flushall FLUSHALL flushdb FLUSHDB bgsave BGSAVE save SAVE
  changes config/rewrite CONFIG/REWRITE replicaof REPLICAOF slaveof SLAVEOF lpush LPUSH rpush RPUSH hset HSET expire EXPIRE incr INCR publish
  changes bgrewriteaof BGREWRITEAOF acl/setuser ACL/SETUSER
  hangs monitor MONITOR subscribe SUBSCRIBE --latency --stat
  fact -e
  weak : the command exits 0 even for an error reply; test the reply: redis-cli ping | grep -qx PONG

redis-benchmark:
  lists

mysqladmin mariadb-admin:
  values -h -u -P -S --host --user --port --socket
  weak ~ping : the command exits 0 even when access is denied; run a query: mysql -e 'SELECT 1'
  fact ~status ~version ~processlist ~extended-status ~variables
  changes

mysqldumpslow pgbadger pt-query-digest:
  lists

pg_ctl:
  values -D -l -o -m -t
  fact status
  changes

pg_ctlcluster:
  fact ~status
  changes

pg_createcluster pg_dropcluster pg_upgradecluster pg_renamecluster pg_conftool:
  lists ~show
  changes

pgbackrest barman wal-g patronictl repmgr:
  values --stanza -c -f
  fact check verify cluster/show node/check
  weak info list-backup* list-backups backup-list : the command exits 0 even without a recent backup; test the date of the latest backup
  lists list topology
  changes

nodetool:
  values -h -p -u -pw
  weak status info describecluster tpstats netstats : the command exits 0 even when a node is down; test the state: … | grep -q ^UN
  lists cfstats tablestats compactionstats getcompactionthroughput
  changes

memcached-tool memcstat:
  lists

elasticsearch-plugin opensearch-plugin:
  lists list
  changes

influxd mongod mysqld mariadbd redis-server postgres cockroach:
  fact --validate-config
  changes
`;
