# The probe of workloads.ts. It prints no line of a crontab and no command of a container, which may hold secrets.
PATH=$PATH:/snap/bin
if command -v docker >/dev/null 2>&1; then
  if rc_said=$(timeout 20 docker ps -aq -n 1000); then
    rc_line='{{json .Name}},{{json .Config.Image}},{{json .State.Status}},{{json .State.ExitCode}}'
    for rc_file in project service project.working_dir project.config_files project.environment_file oneoff; do
      rc_line="$rc_line,{{json (index .Config.Labels \"com.docker.compose.$rc_file\")}}"
    done
    # shellcheck disable=SC2086 # Each word is the ID of a container.
    [ -z "$rc_said" ] || timeout 20 docker inspect --type container -f "[$rc_line]" $rc_said | cut -c1-2000 | head -c 200000 |
      while IFS= read -r rc_line; do rc_answer all "container $rc_line"; done
  else
    rc_answer all 'engine unreachable'
  fi
fi
{
  for rc_file in /etc/nginx/sites-enabled/* /etc/nginx/conf.d/*.conf /etc/apache2/sites-enabled/* /etc/httpd/conf.d/*.conf /etc/caddy/Caddyfile; do
    [ ! -f "$rc_file" ] || rc_path=$(readlink -f "$rc_file") awk '
      { sub(/#.*/, ""); gsub(/[;"]/, ""); directive = tolower($1) }
      directive ~ /^(server|<virtualhost)$/ || FILENAME ~ /Caddyfile$/ { is_site = 1 }
      directive ~ /^server(_name|name|alias)$/ { for (word = 2; word <= NF; word++) names = names "," $word }
      FILENAME ~ /Caddyfile$/ && /^[a-z0-9*].*\{/ { for (word = 1; word < NF; word++) names = names "," $word }
      directive ~ /^ssl(_certificate|certificatefile)$/ { print "certificate", $2 }
      END { if (is_site) print "site", names ",", ENVIRON["rc_path"] }' "$rc_file"
  done
  for rc_file in /etc/letsencrypt/live/*/fullchain.pem; do
    [ ! -f "$rc_file" ] || printf 'certificate %s\n' "$rc_file"
  done
  awk -F: '{ name = $1; uid = $3; shell = $7 }
    uid >= 1000 && uid < 60000 && shell !~ /\/(nologin|false)$/ { print "account", name }' /etc/passwd
  for rc_file in /var/spool/cron/crontabs/* /var/spool/cron/*; do
    [ ! -f "$rc_file" ] || printf 'crontab %s %s\n' "$(grep -c '^[[:space:]]*[0-9*@]' "$rc_file")" "${rc_file##*/}"
  done
} | cut -c1-1000 | head -c 40000 | while IFS= read -r rc_line; do rc_answer all "$rc_line"; done
