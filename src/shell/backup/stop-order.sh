# CONTAINER...: a service may still write to its database while it stops, so clients stop before their servers. `depends_on`
# decides first. Where it is silent, or a release has renamed a service, the container that looks least like a database goes first.
stop_in_order() {
  local group
  { list_dependencies && rank_containers "$@"; } | awk '
    $1 == "service" { declared[$2] }
    $1 == "needs" { needs[$2, $3] }
    $1 == "container" { service[$2] = $3; rank[$2] = $4 * 2 + ($3 in declared) }
    END {
      do {
        lowest = -1; group = ""
        for (id in service) {
          is_needed = 0
          for (other in service) if ((service[other], service[id]) in needs) is_needed = 1
          if (is_needed) continue
          if (lowest < 0 || rank[id] < lowest) { lowest = rank[id]; group = "" }
          if (rank[id] == lowest) group = group " " id
        }
        for (i = split(group, ids, " "); i > 0; i--) delete service[ids[i]]
        if (group != "") print group
      } while (group != "")
    }' | while read -r group; do
    # shellcheck disable=SC2086 # One word for each container.
    stop_containers $group 2>/dev/null </dev/null
  done
}

# Prints `service NAME` and `needs SERVICE OTHER` from the stack's files, which a release has already replaced.
list_dependencies() {
  local kind value directory=/
  set --
  while read -r kind value; do
    case $kind in
      path) directory=$value ;;
      file) set -- "$@" -f "$value" ;;
      profile) set -- "$@" "--profile=$value" ;;
    esac
  done <"$state/stack-$stack"

  (cd -- "$directory" && run_compose -p "$stack" --project-directory . "$@" config) 2>/dev/null </dev/null | awk '
    !NF { next }
    { depth = match($0, /[^ ]/) - 1; key[depth] = $1; gsub(/[":]/, "", key[depth]) }
    key[0] != "services" { next }
    depth == 2 { print "service", key[2] }
    depth == 6 && key[4] == "depends_on" { print "needs", key[2], key[6] }'
}

# CONTAINER...: prints `container ID SERVICE RANK`, and the dependencies with which each was created.
rank_containers() {
  local template id pid ports service dependencies
  template='{{.ID}} {{.State.Pid}} {{if .HostConfig.PortBindings}}published{{else}}private{{end}} {{index .Config.Labels "com.docker.compose.service"}} {{index .Config.Labels "com.docker.compose.depends_on"}}'
  timeout 60 docker container inspect -f "$template" "$@" 2>/dev/null | while read -r id pid ports service dependencies; do
    echo "container $id $service $(rank_container "$id" "$pid" "$ports")"
    printf '%s\n' "$dependencies" | tr , '\n' | awk -F : -v service="$service" 'NF { print "needs", service, $1 }'
  done
}

# The ports, in hexadecimal, are those of SQL Server, MySQL, PostgreSQL, RabbitMQ, Redis and MongoDB.
rank_container() {
  local id="$1" pid="$2" ports="$3" listening
  # Docker's own DNS server listens on loopback in each container.
  listening=$(cat "/proc/$pid/net/tcp" "/proc/$pid/net/tcp6" 2>/dev/null | awk '$4 == "0A" && $2 !~ /^0B00007F:/ { print $2 }')

  if printf '%s\n' "$listening" | grep -qE ':(0599|0CEA|1538|1628|18EB|6989)$'; then
    echo 4
  elif ! grep -q "^$id " "$work/writers"; then
    echo 0
  elif [ -z "$listening" ]; then
    echo 1
  elif [ "$ports" = published ]; then
    echo 2
  else
    echo 3
  fi
}
