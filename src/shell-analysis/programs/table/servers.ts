/** The behaviour table for web, mail, DNS, proxy and monitoring servers and their configuration checks. */
export const SERVER_PROGRAMS = `
fact named-checkconf named-checkzone testparm unbound-checkconf pg_isready checkrestart
fact rabbitmq-diagnostics varnishtest chkrootkit rkhunter lynis debsecan opendkim-testkey
changes a2ensite a2dissite a2enmod a2dismod a2enconf a2disconf phpenmod phpdismod lighttpd-enable-mod lighttpd-disable-mod
changes newaliases apt-cacher-ng munin-node-configure

nginx openresty angie:
  values -c -p -g -s
  fact -t -T
  changes -s
  changes

apache2ctl apachectl httpd apache2:
  values -k -f -d
  fact configtest -t
  lists -S -M -v -V -l status fullstatus
  changes

caddy traefik:
  fact validate
  lists version list-modules
  fact healthcheck
  hangs run
  changes

lighttpd:
  fact -t -tt
  changes

sshd:
  fact -t -T
  changes

haproxy:
  fact -c
  changes

squid:
  fact -k/parse -k/check
  changes

varnishadm:
  weak : some versions exit 0 on an error; test the output with \`grep -q\`

varnishstat varnishlog:
  lists -1 -d
  hangs

postconf:
  changes -e -M -X -P -#
  lists

postfix:
  fact status check
  changes

postmap postalias:
  fact -q
  changes

aide:
  changes -i --init -u --update
  fact

keepalived:
  fact -t --config-test
  changes

a2query phpquery:
  fact

postqueue mailq exim exim4 qshape:
  fact -bt -bv
  changes -f -i -M* -qff
  lists

postsuper postcat:
  changes

doveadm doveconf:
  fact user auth/test
  lists who log/errors log/find
  changes

dovecot:
  lists -n -a
  changes

exim4-config rspamadm:
  fact configtest
  changes

slapcat ldapsearch:
  weak : the command exits 0 even when no entry is found; test the output: … | grep -q dn

slaptest ldapwhoami:
  fact

ldapadd ldapmodify ldapdelete slapadd:
  changes

php-fpm php-fpm7.4 php-fpm8.1 php-fpm8.2 php-fpm8.3 php-fpm8.4:
  fact -t -tt
  lists -v -m -i
  changes

promtool amtool:
  fact check* check/* test/* query/* config/show
  lists alert alert/query silence/query
  changes

grafana-cli grafana-server:
  lists plugins/ls
  changes

filebeat metricbeat auditbeat packetbeat heartbeat:
  fact test/* test
  lists export/*
  changes

telegraf vector fluent-bit fluentd logstash rsyslogd syslog-ng otelcol:
  fact --test validate --dry-run -N* --syntax-only --config.test_and_exit -t
  changes

check_disk check_load check_procs check_http check_tcp check_ping check_swap check_users check_ntp_time check_dns check_ssh check_smtp:
  fact

check_mysql check_pgsql check_log check_file_age check_apt check_snmp check_nrpe check_by_ssh check_ntp check_postgres check_mem:
  fact

rabbitmqctl:
  values -n -p -q
  fact status await_startup authenticate_user node_health_check ping environment
  lists list_* cluster_status report
  changes

rabbitmq-plugins:
  lists list
  fact is_enabled
  changes

kafka-topics.sh kafka-consumer-groups.sh kafka-topics kafka-configs.sh kafka-acls.sh:
  weak --list --describe : the command fails only when no broker responds; test for the name with \`grep -q\`
  changes

kafka-broker-api-versions.sh:
  fact

zkServer.sh zkCli.sh:
  fact status
  changes

samba-tool:
  fact dbcheck testparm domain/level
  lists user/list group/list user/show
  changes

smbclient smbstatus smbcontrol:
  fact

borg borgmatic restic duplicity rdiff-backup rsnapshot kopia bacula-dir:
  values -r --repo
  fact check verify configtest
  weak list info snapshots stats --list : the command proves only that the repository opens, not that it has a recent backup; test for today's date with \`grep -q\`
  lists --dry-run
  changes

clamscan clamdscan:
  fact

freshclam:
  changes

nagios nagios3 nagios4 icinga2:
  fact -v daemon/-C
  changes

zabbix_agentd zabbix_get zabbix_agent2:
  fact -t
  weak

zabbix_sender:
  changes

monit:
  fact -t
  weak status summary report : some versions exit 0 for a failed service; test the state with \`grep -q\`
  changes
`;
