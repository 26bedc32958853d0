rc_ct_look() {
  rc_ct_own='' rc_ct_new='' rc_ct_bak='' rc_ct_ids=''
  rc_ct_all=$(rc_ct ps -a --format '{{.ID}} {{.Names}}') || return 1
  while read -r rc_ct_id rc_ct_name; do
    rc_ct_ids="$rc_ct_ids $rc_ct_id"
    case $rc_ct_name in "$1") rc_ct_own=$rc_ct_id ;; "$1.new") rc_ct_new=$rc_ct_id ;; "$1.bak") rc_ct_bak=$rc_ct_id ;; esac
  done <<RC_ALL
$rc_ct_all
RC_ALL
}

rc_ct_obstacles() {
  rc_ct_long=$(rc_ct_ask "$1" '{{.ID}} {{if not (eq .State.Status "running" "restarting")}}is {{.State.Status}}: start it first{{else if .HostConfig.AutoRemove -}}
was started with --rm, so that docker removes it when it stops: make it again without{{end}}')
  [ -z "${rc_ct_long#* }" ] || echo "$1 ${rc_ct_long#* }"
  rc_ct_bound=$(rc_ct container inspect -f '{{.Name}} {{with .HostConfig}}{{.NetworkMode}} {{.PidMode}} {{.IpcMode}} {{.Links}}{{end}}' $rc_ct_ids |
    grep -e "container:${rc_ct_long%% *}" -e "[[ ]/$1:" | sed 's|^/||; s| .*||' | tr '\n' ' ')
  rc_ct_unit=$(grep -ls -e "--name[= ]$1 " -e "--name[= ]$1$" /etc/systemd/system/*.service /etc/systemd/system/*/*.conf /lib/systemd/system/*.service | head -n 1)
  # Ask systemd too, because a unit may write the container's name as %n or %i.
  [ -n "$rc_ct_unit" ] || rc_ct_unit=$(systemctl show -p ExecStart -p Id '*.service' 2>/dev/null |
    awk -v RS= -v wanted="--name[= ]$1 " '$0 ~ wanted' | sed -n 's/^Id=//p' | head -n 1)
  [ -z "$rc_ct_unit" ] || echo "$rc_ct_unit recreates it at each start: write the new image there instead"
  rc_ct_stack=$(rc_ct_ask "$1" '{{index .Config.Labels "com.docker.compose.project"}}')
  [ ! -f "/var/lib/rollcall/stack-$rc_ct_stack" ] || echo "belongs to compose:$rc_ct_stack, which would restore its image: write the new one in its Compose file instead"
  [ -z "$rc_ct_bound" ] || echo "bound to this very container, and would lose its network or processes: ${rc_ct_bound% }"
}

rc_ct_lost() {
  rc_ct_kept=$(rc_ct_ask "$1" '{{with .GraphDriver}}{{index .Data "UpperDir"}}{{end}} {{range .Mounts}}{{.Destination}} {{end}}') && rc_ct_all=$(rc_ct diff "$1" | head -n 1000) || return 1
  rc_ct_layer=${rc_ct_kept%% *} rc_ct_kept=${rc_ct_kept#* }
  while read -r rc_ct_kind rc_ct_path; do
    [ -n "$rc_ct_path" ] && [ "$rc_ct_kind" != D ] || continue
    case $rc_ct_path/ in /tmp/* | /run/* | /var/run/* | /var/tmp/* | /var/cache/* | /var/log/* | /root/.* | */__pycache__/*) continue ;; esac
    case " $rc_ct_kept" in *" $rc_ct_path "* | *" $rc_ct_path/"*) continue ;; esac
    case $rc_ct_all in *" $rc_ct_path/"*) continue ;; esac
    [ -n "$rc_ct_layer" ] && [ -d "$rc_ct_layer$rc_ct_path" ] || printf '%s ' "$rc_ct_path"
  done <<RC_ALL
$rc_ct_all
RC_ALL
}
