# The probe of main-processes.ts. It prints the arguments only of proxies, because those of other programs may hold secrets.
rc_main_process() {
  local pid="$1" health="$2" volumes="$3" launcher="$4" program
  echo "health $health"
  echo "volumes $volumes"
  read -r program <"/proc/$pid/comm" || return 0
  if [ "$program" = docker-init ]; then
    pid=$(cut -d ' ' -f 1 "/proc/$pid/task/$pid/children")
    read -r program <"/proc/$pid/comm" || return 0
  fi

  case $program in caddy | nginx | haproxy) ;; *) return 0 ;; esac
  echo "program $program"
  printf 'launcher %s\n' "$launcher"
  printf 'directory %s\n' "$(readlink "/proc/$pid/cwd")"
  printf 'arguments %s\n' "$(tr '\0\n' '\t ' <"/proc/$pid/cmdline")"
}

rc_main_processes() {
  local PATH="$PATH:/snap/bin" name pid health volumes launcher
  local template='{{.Name}} {{.State.Pid}} {{if .State.Health}}yes{{else}}no{{end}} ,{{range .Mounts}}{{if and .RW (eq .Type "volume")}}{{urlquery .Destination}},{{end}}{{end}} [{{json .Path}}{{with .Args}},{{json (index . 0)}}{{end}}]'
  timeout 20 docker inspect --type container -f "$template" -- "$@" | while read -r name pid health volumes launcher; do
    rc_main_process "$pid" "$health" "$volumes" "$launcher" | cut -c1-2000 | while IFS= read -r rc_line; do rc_answer "${name#/}" "$rc_line"; done
  done
}

rc_main_processes "$@"
