import retiredContainer from "./retired-container.sh";

/**
 * What effects and questions about a container share. `rc_ct_look NAME` sets `rc_ct_own`, `rc_ct_new` and `rc_ct_bak` to the short ids of
 * `NAME`, `NAME.new` and `NAME.bak`, empty where there is none. A daemon that does not answer is a failure and never "none".
 *
 * `rc_ct_trouble NAME`, after that, prints why nobody can replace the container without a loss, `rc_ct_lost ID` the files that lie outside of its volumes:
 * not the scratch files that every program leaves.
 */
export const CONTAINER_FUNCTIONS = `rc_ct() { timeout -k 5 60 docker "$@"; }
rc_ct_ask() { rc_ct container inspect -f "$2" "$1"; }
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
rc_ct_trouble() {
rc_ct_long=$(rc_ct_ask "$1" '{{.ID}} {{if not (eq .State.Status "running" "restarting")}}is {{.State.Status}}: start it first{{else if .HostConfig.AutoRemove -}}
was started with --rm, so that docker removes it when it stops: make it again without{{end}}')
[ -z "\${rc_ct_long#* }" ] || echo "$1 \${rc_ct_long#* }"
rc_ct_bound=$(rc_ct container inspect -f '{{.Name}} {{with .HostConfig}}{{.NetworkMode}} {{.PidMode}} {{.IpcMode}} {{.Links}}{{end}}' $rc_ct_ids |
grep -e "container:\${rc_ct_long%% *}" -e "[[ ]/$1:" | sed 's|^/||; s| .*||' | tr '\\n' ' ')
rc_ct_unit=$(grep -ls -e "--name[= ]$1 " -e "--name[= ]$1$" /etc/systemd/system/*.service /etc/systemd/system/*/*.conf /lib/systemd/system/*.service | head -n 1)
# Where its name is written as %n or %i.
[ -n "$rc_ct_unit" ] || rc_ct_unit=$(systemctl show -p ExecStart -p Id '*.service' 2>/dev/null | sed -n "/^ExecStart=.*--name[= ]$1 /,/^Id=/s/^Id=//p" | head -n 1)
[ -z "$rc_ct_unit" ] || echo "$rc_ct_unit makes it anew at each start: write the new image there instead"
[ -z "$rc_ct_bound" ] || echo "bound to this very container, and would lose its network or processes: \${rc_ct_bound% }"
}
rc_ct_lost() {
rc_ct_kept=$(rc_ct_ask "$1" '{{with .GraphDriver}}{{index .Data "UpperDir"}}{{end}} {{range .Mounts}}{{.Destination}} {{end}}') && rc_ct_all=$(rc_ct diff "$1" | head -n 1000) || return 1
rc_ct_layer=\${rc_ct_kept%% *} rc_ct_kept=\${rc_ct_kept#* }
while read -r rc_ct_kind rc_ct_path; do
[ -n "$rc_ct_path" ] && [ "$rc_ct_kind" != D ] || continue
case $rc_ct_path/ in /tmp/* | /run/* | /var/run/* | /var/tmp/* | /var/cache/* | /var/log/* | /root/.* | */__pycache__/*) continue ;; esac
case " $rc_ct_kept" in *" $rc_ct_path "* | *" $rc_ct_path/"*) continue ;; esac
case $rc_ct_all in *" $rc_ct_path/"*) continue ;; esac
[ -n "$rc_ct_layer" ] && [ -d "$rc_ct_layer$rc_ct_path" ] || printf '%s ' "$rc_ct_path"
done <<RC_ALL
$rc_ct_all
RC_ALL
}`;

/**
 * What effects need beyond that. Of the backup `rc_up_folder` the folder `container` holds what it is made from (container-definition.ts), and
 * short ids: `id` of the container that was there, `made` of the one that took its place.
 *
 * `rc_ct_begin NAME BACKUP` finds out where things stand; `rc_ct_await` too, and gives a daemon that is just starting a minute.
 * `rc_ct_quiet ID SECONDS` stops one for good; SECONDS until it is killed count where nobody set a time-out of its own, and -1 means never.
 * `rc_ct_still ID SECONDS` does so with one that has just lost its name: a unit of systemd that runs `docker start NAME` starts what was stopped.
 */
export const REPLACE_FUNCTIONS = `rc_ct_read() { rc_ct_said=''; { read -r rc_ct_said <"$rc_up_folder/container/$1"; } 2>/dev/null; }
rc_ct_begin() {
rc_up_backup "$2"
rc_ct_read id
rc_ct_old=$rc_ct_said
rc_ct_read made
rc_ct_made=$rc_ct_said
rc_ct_look "$1" || rc_fail manager-unreachable
}
rc_ct_await() {
rc_ct_tries=60
until rc_ct_begin "$1" "$2"; do
rc_ct_tries=$((rc_ct_tries - 1))
[ "$rc_ct_tries" -gt 0 ] || return 1
sleep 1
done
rc_code='' rc_detail=''
}
rc_ct_policy() { [ "$2" = no ] || rc_ct update --restart "\${3:-$2}" "$1" >/dev/null; }
rc_ct_quiet() {
rc_ct_read restart
rc_ct_set=$rc_ct_said
# Of one that dies again and again docker takes it only when it has stopped.
rc_ct_policy "$1" "$rc_ct_set" no && rc_ct_set=no
rc_ct_read stop
[ "$rc_ct_said" != null ] || rc_ct_said=$2
rc_timed docker stop -t "$rc_ct_said" "$1" >/dev/null && { rc_ct_policy "$1" "$rc_ct_set" no; return; }
[ "$rc_code" != step-timeout ] || rc_detail="it ignores its stop signal: make it with --init or a --stop-timeout"
return 1
}
rc_ct_still() {
[ -n "$1" ] || return 0
rc_ct_said=$(rc_ct_ask "$1" '{{.State.Running}}') || return 1
[ "$rc_ct_said" != true ] || rc_ct_quiet "$@"
}
rc_ct_start() {
rc_ct_read restart
rc_ct_policy "$1" "$rc_ct_said" && rc_timed docker start "$1" >/dev/null
}
rc_ct_pull() {
rc_ct image inspect "$1" >/dev/null 2>&1 && return 0
rc_timed docker pull -q "$1" >/dev/null && return 0
[ -z "$rc_code" ] || return 1
rc_ct_said=$(tail -n 1 "$rc_log")
case $rc_ct_said in
*unauthorized* | *denied* | *'no basic auth'*) rc_ct_more="the logins of root count, in \${DOCKER_CONFIG:-\${HOME:-/root}/.docker}/config.json: sudo docker login $2" ;;
*'not found'* | *'manifest unknown'*) rc_ct_more="an image's id is not its digest, which this prints: docker image inspect -f '{{.RepoDigests}}' IMAGE" ;;
*) rc_ct_more='' ;;
esac
rc_fail fetch-failed "$1: $rc_ct_said\${rc_ct_more:+; $rc_ct_more}"
}
rc_ct_fits() {
rc_up_machine
rc_ct_said=$(rc_ct image inspect -f '{{.Architecture}}' "$1") || return 1
case $rc_ct_said in arm) rc_ct_said=armhf ;; 386) rc_ct_said=i386 ;; esac
case "$rc_ct_said $rc_up_own" in "$rc_up_own $rc_up_own" | 'i386 amd64' | ' '*) return 0 ;; esac
rc_fail wrong-program "the image is made for $rc_ct_said, and this node is $rc_up_own"
}
${retiredContainer}
rc_ct_again() { rc_ct_read image; rc_ct_create "$rc_up_folder/container" "$1" "$rc_ct_said" && rc_ct_refill "$1"; }
rc_ct_fetch_again() {
{ read -r rc_ct_image && read -r rc_ct_address; } <"$rc_up_folder/container/image" || [ -n "$rc_ct_image" ] || { rc_fail backup-missing "$rc_up_folder has no container"; return 1; }
rc_ct image inspect "$rc_ct_image" >/dev/null 2>&1 && return 0
[ -n "$rc_ct_address" ] || { rc_fail fetch-failed "the image of the version before is gone, and no registry is known for it"; return 1; }
rc_ct_pull "$rc_ct_address" "\${rc_ct_address%%/*}"
}
rc_ct_seen() {
rc_ct_real=$(readlink -f -- "$2") || rc_ct_real=$2
rc_ct_all=$(rc_ct_ask "$1" '{{range .Mounts}}{{println .Source}}{{println .Destination}}{{end}}') || return 1
rc_ct_more="none of its mounts has $2"
while read -r rc_ct_source && read -r rc_ct_path; do
case $2/ in "$rc_ct_source"/*) return 0 ;; "$rc_ct_path"/*) rc_ct_more="on the node $2 is $rc_ct_source\${2#"$rc_ct_path"}: write that path" ;; esac
case $rc_ct_real/ in "$rc_ct_source"/*) return 0 ;; esac
done <<RC_ALL
$rc_ct_all
RC_ALL
rc_fail not-replaceable "$1 cannot see the config: $rc_ct_more"
}`;
