# A mount of a single file keeps showing the old one if something has replaced it on the node, until the container starts
# again. The hooks of certificates contain this file, so a change of its text is drift on their nodes.

# ID [PATH]: succeeds if the container reads the present content of this file, or of each one, wherever it mounts it singly.
rc_st_sees_files() {
  local id="$1" path="${2-}" root source target link
  root=/proc/$(rc_ct_ask "$id" '{{.State.Pid}}')/root
  rc_ct_ask "$id" '{{range .Mounts}}{{println .Source}}{{println .Destination}}{{end}}' |
    while IFS= read -r source && IFS= read -r target; do
      if [ -n "$path" ]; then [ "$source" = "$path" ]; else [ -f "$source" ]; fi || continue
      # A link such as /var/run or /etc/localtime would be followed on the node, and not in the container.
      case $target in /var/run/*) [ ! -L "$root/var/run" ] || target=${target#/var} ;; esac
      for _ in 1 2 3 4 5 6 7 8; do
        link=$(readlink -- "$root$target") || break
        case $link in /*) target=$link ;; *) target=${target%/*}/$link ;; esac
      done
      timeout 20 cmp -s -- "$source" "$root$target" || exit 1
    done
}

# ID WORD...: runs a command in what a restart would make of a running container: its own files, and the present mounts.
rc_st_run_as_restarted() {
  local id="$1" name="rollcall-trial-$1" status
  shift
  rc_ct rm -fv "$name" >/dev/null 2>&1
  rc_ct commit --pause=false "$id" "$name" >/dev/null &&
    rc_ct run --rm --name "$name" --volumes-from "$id" --network "container:$id" --entrypoint '' --no-healthcheck \
      --label com.docker.compose.oneoff=True --label traefik.enable=false "$name" "$@"
  status=$?
  rc_ct rm -fv "$name" >/dev/null 2>&1
  rc_ct rmi "$name" >/dev/null 2>&1
  return "$status"
}
