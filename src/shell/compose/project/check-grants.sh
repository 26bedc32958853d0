# Fails if Compose gives a service an image, privilege or mount that the plan did not know. The grants are lines of
# SERVICE GRANT. The place is real or staged. Staged files are in another directory, so their mounts are not compared.
# It sets rc_st_lacks_dependencies if no service depends on another.
rc_st_check_grants() {
  local place="$1" grants="$2" config unplanned
  [ -n "$grants" ] || return 0
  if ! config=$(rc_st_ask_compose config --format json); then
    rc_st_compose config -q
    rc_fail config-refused "$rc_st_said"
    return
  fi
  case $config in *'"depends_on"'*) rc_st_lacks_dependencies='' ;; *) rc_st_lacks_dependencies=yes ;; esac
  unplanned=$(printf '%s\n\n%s\n' "$grants" "$config" | awk -v place="$place" "$rc_st_grants_program") ||
    unplanned='something that could not be read'
  [ -z "$unplanned" ] ||
    rc_fail config-refused "the plan did not show what Compose $rc_st_version reads here: $unplanned; state that directly in the service, or remove it"
}

# Compose prints JSON with one value on each line, and two spaces for each level.
rc_st_grants_program='
function plain(text) {
  gsub(/\\u003c/, "<", text); gsub(/\\u003e/, ">", text); gsub(/\\u0026/, "\\&", text); gsub(/\$+/, "$", text)
  return text
}
function grant(service, what) {
  if ((service in planned) && !((service " " what) in allowed) && !seen[service " " what]++ && ++count <= 5)
    found = found (count > 1 ? ", " : "") service " has \"" what "\""
}
function mount(service, path, is_read_only,   parts, kept, total, depth, at) {
  if (place == "staged" || path !~ /^\//) return
  total = split(path, parts, "/")
  for (at = 1; at <= total; at++)
    if (parts[at] == "..") depth -= depth > 0
    else if (parts[at] != "" && parts[at] != ".") kept[++depth] = parts[at]
  path = depth ? "" : "/"
  for (at = 1; at <= depth; at++) path = path "/" kept[at]
  grant(service, "mounts " path (is_read_only ? " read-only" : ""))
}
function publish(service, ports,   own, range, at, last) {
  last = split(ports, own, "-")
  for (at = 1; at <= ranges[service]; at++) {
    split(published[service, at] "-" published[service, at], range, "-")
    if (range[1] + 0 <= own[1] + 0 && own[last] + 0 <= range[2] + 0) return
  }
  grant(service, "publishes port " ports)
}
# An entry of a list of maps is judged at its closing brace.
function finish(service, list) {
  if (list == "ports" && entry["host_ip"] !~ /^(127\.[0-9.]+|::1)$/) publish(service, entry["published"] == "" ? 0 : entry["published"])
  if (list == "devices") grant(service, "devices " entry["source"])
  if (list == "gpus") grant(service, "gpus")
  if (list ~ /^(post_start|pre_stop)$/ && entry["privileged"] == "true") grant(service, "privileged")
  if (list == "volumes" && entry["type"] == "bind") mount(service, entry["source"], entry["read_only"] == "true")
  if (list == "volumes" && entry["type"] == "volume") use(service, list, entry["source"], entry["read_only"] == "true")
  if (list ~ /^(configs|secrets)$/) use(service, list, entry["source"], 1)
  split("", entry)
}
function use(service, section, name, is_read_only) {
  uses++; user[uses] = service; used[uses] = section " " name; used_read_only[uses] = is_read_only
}
function judge(service, setting) {
  if (depth == 3 && setting == "image") { has_image[service] = 1; grant(service, "image " value) }
  if (depth == 3 && setting ~ /^(privileged|use_api_socket)$/ && value != "false") grant(service, setting)
  if (depth == 3 && setting ~ /^(network_mode|pid|ipc|uts|userns_mode|cgroup)$/ && value ~ /^(host$|container:|ns:)/) grant(service, setting " " value)
  if (depth == 3 && setting == "runtime") grant(service, setting " " value)
  if (depth == 4 && setting ~ /^(cap_add|device_cgroup_rules)$/) grant(service, setting " " value)
  if (depth == 4 && setting == "security_opt" && value !~ /^no-new-privileges/) grant(service, setting " " value)
  if (depth == 4 && setting == "volumes_from" && value ~ /^container:/) grant(service, setting " " value)
  if (depth == 4 && setting == "devices" && value != "{") { sub(/:.*/, "", value); grant(service, "devices " value) }
  if (depth == 4 && setting == "networks") use(service, setting, key[4], 0)
  if (depth == 5) entry[key[5]] = value
  if (depth == 7 && setting " " key[5] " " key[6] == "deploy reservations devices") grant(service, "gpus")
}

!is_json && $0 == "" { is_json = 1; next }
!is_json {
  service = $1; planned[service] = 1; allowed[plain($0)] = 1
  if ($2 == "publishes") published[service, ++ranges[service]] = $4
  next
}
{
  match($0, /^ */); depth = RLENGTH / 2; value = substr($0, RLENGTH + 1); sub(/,$/, "", value)
  if (value ~ /^[]}]$/) {
    if (key[1] == "services" && depth == 4) finish(key[2], key[3])
    if (depth < 4) split("", entry)
    next
  }
  key[depth] = ""
  if (match(value, /^"([^"\\]|\\.)*": /)) { key[depth] = substr(value, 2, RLENGTH - 4); value = substr(value, RLENGTH + 1) }
  if (value ~ /^"/) value = plain(substr(value, 2, length(value) - 2))
  if (key[1] == "services") judge(key[2], key[3])
  else if (depth == 3) object[key[1] " " key[2], key[3]] = value
  else if (depth == 4 && key[3] == "driver_opts") object[key[1] " " key[2], key[4] " option"] = value
}
END {
  for (at = 1; at <= uses; at++) {
    service = user[at]; name = object[used[at], "name"]; driver = object[used[at], "driver"]
    if (used[at] ~ /^networks /) {
      if (driver == "host" || name == "host") grant(service, "network_mode host")
      if (driver ~ /^(macvlan|ipvlan)$/) grant(service, "joins the node\047s network by " driver)
    } else if (used[at] ~ /^volumes /) {
      mount(service, name, used_read_only[at])
      mount(service, object[used[at], "device option"], used_read_only[at])
      if (object[used[at], "type option"] == "overlay") grant(service, "mounts an overlay with " object[used[at], "o option"])
    } else mount(service, object[used[at], "file"], 1)
  }
  for (service in planned) if (!(service in has_image)) grant(service, "no image")
  printf "%s", found
}'
