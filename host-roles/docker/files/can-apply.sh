# Fails if the role would replace an engine, drop its settings, or hide its containers and volumes.
set +e
refuse() {
  printf '%s\n' "$*"
  exit 1
}
has_data() { find "$1/containers" "$1/volumes" -mindepth 1 -maxdepth 1 -type d 2>/dev/null | grep -q .; }

# Prints each top-level member of daemon.json on one line. A node may have no JSON parser.
found_settings() {
  awk '{
    for (i = 1; i <= length($0); i++) {
      c = substr($0, i, 1)
      if (in_text) {
        if (c == "\\") c = c substr($0, ++i, 1)
        in_text = c != "\""
        member = member c
        continue
      }
      if (c ~ /[ \t\r]/) continue
      in_text = c == "\""
      if (c == "}" || c == "]") depth--
      if (depth == 0 || (depth == 1 && c == ",")) {
        if (member != "") print member
        member = ""
      } else member = member c (c == ":" || c == "," ? " " : "")
      if (c == "{" || c == "[") depth++
    }
  }' /etc/docker/daemon.json 2>/dev/null
}

# Prints the settings that would be lost, as the inside of a map. Those that may hold a password are only named.
lost_settings() {
  {
    found_settings
    # Options belong to the driver for which they were written.
    if found_settings | grep -q '^"log-opts"' && ! found_settings | grep -q '^"log-driver"'; then
      echo '"log-driver": "json-file"'
    fi
  } | awk -F '"' -v declared=" $DECLARED_KEYS " '
    index(declared, " " $2 " ") || /^"log-driver": "local"$/ || /^"live-restore": true$/ { next }
    tolower($0) ~ /token|passw|secret|credential|@/ { $0 = "\"" $2 "\": COPY-FROM-THE-NODE" }
    # Log tags are Go templates, which Jinja must leave alone.
    { gsub(/[{][{]/, "& \047&\047 }}"); printf "%s%s", count++ ? ", " : "", $0 }'
}

[ ! -e /snap/bin/docker ] || refuse 'Docker is installed as a snap, which this role cannot manage'
is_first=false
[ -e /usr/local/bin/docker-settings ] || is_first=true

if $is_first; then
  installed=$(dpkg-query -W -f '${db:Status-Status} ${Package}\n' docker.io docker-ce moby-engine 2>/dev/null | sed -n 's/^installed //p')
  case $installed in
    docker-ce) packages='docker-ce, docker-compose-plugin' ;;
    moby-engine) packages='moby-engine, moby-compose' ;;
    *) packages='docker.io, docker-cli, docker-compose' ;;
  esac
  [ -z "$installed" ] || echo " $PACKAGES " | grep -qF " $installed " ||
    refuse "docker_packages would replace the installed $installed. To keep it, add to the variables: { docker_packages: [$packages] }"
  lost=$(lost_settings)
  [ -z "$lost" ] ||
    refuse "/etc/docker/daemon.json has settings that would be lost. To keep them, add to the variables: { docker_settings: { $lost } }"
fi

# A request would start a stopped engine through its socket.
if systemctl -q is-active docker.service 2>/dev/null; then
  engine=$(docker info --format '{{.Swarm.LocalNodeState}} {{.Containers}} {{.ContainersRunning}} {{.Driver}} {{.DockerRootDir}}') ||
    refuse 'Docker runs, but does not answer'
  flags=$(tr '\0=' '  ' <"/proc/$(systemctl show -p MainPID --value docker.service)/cmdline")
else
  root=$(found_settings | sed -n 's/^"data-root": "\(.*\)"$/\1/p')
  engine="inactive 0 0 unknown $(readlink -m "${root:-/var/lib/docker}")"
  flags=''
fi
read -r swarm containers running driver root <<END
$engine
END
# With userns-remap, the engine reports a directory UID.GID within its data-root.
store=$root
root=$(echo "$store" | sed -E 's|/[0-9]{4,}\.[0-9]{4,}$||')

has_flag() { echo "$flags" | grep -qE -- " ($1) "; }
if has_flag --config-file && ! has_flag '--config-file /etc/docker/daemon.json'; then
  refuse 'dockerd reads another file than /etc/docker/daemon.json. Move its settings there, and remove --config-file from docker.service'
fi
# Two braces in a row would be taken for a template in this script.
none=$(printf '"{%s}"' '{ none }')
conflicts=''
for key in $WRITTEN_KEYS; do
  case $key in
    bridge) flag='-b|--bridge' ;;
    debug) flag='-D|--debug' ;;
    group) flag='-G|--group' ;;
    hosts) flag='-H|--host' ;;
    log-level) flag='-l|--log-level' ;;
    runtimes) flag=--add-runtime ;;
    storage-driver) flag='-s|--storage-driver' ;;
    *ies) flag="--${key%ies}y" ;;
    *) flag="--${key%s}s?" ;;
  esac
  if has_flag "$flag"; then conflicts="${conflicts:+$conflicts, }$key: $none"; fi
done
[ -z "$conflicts" ] ||
  refuse 'dockerd does not start with a setting both on its command line and in daemon.json. Removing the option from docker.service takes a restart,' \
    "which stops all containers unless live restore is on. To keep the option, add to the variables: { docker_settings: { $conflicts } }"
if has_flag --live-restore && ! has_flag '--live-restore false'; then LIVE_RESTORE=true; fi
[ "$swarm" = inactive ] || [ "$LIVE_RESTORE" = false ] ||
  refuse 'A swarm cannot have live restore. To let containers restart with the engine, add to the variables: { docker_settings: { live-restore: false } }'
if [ "$root" != "$(readlink -m "$DATA_ROOT")" ] && has_data "$store" && ! has_flag --data-root; then
  [ "$running" = 0 ] && has_data "$DATA_ROOT${store#"$root"}" ||
    refuse "Docker's containers and volumes are in $root. To move them, stop Docker and copy them to $DATA_ROOT." \
      "To leave them, add to the variables: { docker_settings: { data-root: \"$root\" } }"
fi
[ "$containers" = 0 ] || [ "${STORAGE_DRIVER:-$driver}" = "$driver" ] ||
  refuse "Another storage driver would hide all containers. Remove them, or add to the variables: { docker_settings: { storage-driver: $driver } }"
if [ "$containers" != 0 ]; then
  case $(docker info --format '{{.DriverStatus}}') in *io.containerd.snapshotter*) snapshotter=true ;; *) snapshotter=false ;; esac
  # The default depends on the engine's version, so only dropping an explicit `true` counts as a change.
  if [ "$SNAPSHOTTER" = null ] && found_settings | grep -q '"containerd-snapshotter": true'; then SNAPSHOTTER=false; fi
  [ "$SNAPSHOTTER" = null ] || [ "$SNAPSHOTTER" = $snapshotter ] ||
    refuse "Another image store would hide all containers. Remove them, or add to the variables: { docker_settings: { features: { containerd-snapshotter: $snapshotter } } }"
  remap=''
  [ "$store" = "$root" ] || remap=$(found_settings | sed -n 's/^"userns-remap": "\(.*\)"$/\1/p')
  [ "$remap" = "$USERNS_REMAP" ] ||
    refuse "Another userns-remap would hide all containers and volumes. Remove the containers, or add to the variables: { docker_settings: { userns-remap: \"$remap\" } }"
fi
if $is_first && [ "$LIVE_RESTORE" = false ] && [ "$running" != 0 ]; then
  stopped=$(docker ps -q --filter is-task=false |
    xargs -r docker inspect --format '{{.HostConfig.RestartPolicy.Name}} {{.Name}}' |
    awk '!/^(always|unless-stopped) / { printf " %s", substr($NF, 2) }')
  [ -z "$stopped" ] ||
    refuse "Without live restore, some containers would stay down after the engine's restart. Run on the node: \`docker update --restart unless-stopped$stopped\`"
fi
