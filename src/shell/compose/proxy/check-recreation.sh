# Validates the files of a running service before it is recreated. Its own container cannot decide that alone, because
# the files may need the new image, variables or mounts, or be refused only with them.

# SERVICE WORD...: fails if a new container would refuse its files. A refusal in a trial container counts if the running
# one agrees, or if a copy of the running one passes, which shows that the validation does not need the entrypoint.
rc_st_check_recreation() {
  local service="$1" id refusal has_started=yes
  shift
  id=$(rc_sw_list_running "$rc_st_name" "$service") || rc_st_fail_engine || return
  id=${id%%[[:space:]]*}
  [ -n "$id" ] || return 0
  rc_st_validate_new "$service" "$id" "$@" && return 0
  [ "$rc_code" = config-refused ] || return 1
  refusal=$rc_detail
  rc_st_forget_failure
  # The engine does not start a second container with the same fixed address on a LAN, for example.
  case $refusal in *'Error response from daemon'*) has_started=no ;; esac
  if rc_st_exec config-refused "the validation of $service" "$id" "$@"; then
    [ "$has_started" = yes ] && rc_st_run_in_copy "$id" "$@" >/dev/null 2>&1 || return 0
  elif [ "$has_started" = no ]; then
    refusal=$rc_detail
  fi
  rc_st_forget_failure
  [ -n "$(rc_ct ps -q --filter "id=$id" --filter status=running)" ] || return 0
  # Starting the entrypoint would settle it, but may run a migration, or a second writer on the same data.
  rc_fail config-refused "$service keeps running, and is not recreated: $refusal; if its entrypoint writes a missing file, merge that first"
}

# ID WORD...: runs a command in a copy of a running container. It has the present files, and nothing that the entrypoint wrote.
rc_st_run_in_copy() {
  local id="$1" name="rollcall-trial-$1" status
  shift
  rc_ct rm -fv "$name" >/dev/null 2>&1
  rc_ct_ask "$id" '{{range .Config.Env}}{{println .}}{{end}}' |
    rc_ct run --rm --name "$name" --env-file /dev/stdin --volumes-from "$id" --network "container:$id" --entrypoint '' \
      --user "$(rc_ct_ask "$id" '{{.Config.User}}')" --workdir "$(rc_ct_ask "$id" '{{or .Config.WorkingDir "/"}}')" \
      "$(rc_ct_ask "$id" '{{.Image}}')" "$@"
  status=$?
  rc_ct rm -fv "$name" >/dev/null 2>&1
  return "$status"
}

# Prints an override file for a trial container. It drops the fixed addresses that the running container has, unless that
# is on a network other than a bridge, where the address that the engine picks may be another machine's. nginx binds its
# addresses in a validation, so the trial may bind any.
rc_st_print_trial_override() {
  local service="$1" id="$2"
  printf 'services:\n  "%s":\n    pull_policy: never\n' "$service"
  rc_ct_ask "$id" '{{range .NetworkSettings.Networks}}{{println .NetworkID}}{{end}}' |
    xargs -r timeout 20 docker network inspect -f '{{.Driver}}' | grep -qvx bridge && return 0
  rc_st_ask_compose config "$service" | awk -v name="$service" '
    /^[^ ]/ { section = $0 }
    /^  [^ ]/ { service = $0; gsub(/[ ":]/, "", service) }
    section != "services:" || service != name { next }
    /^    [^ ]/ { key = $1 }
    /^      [^ ]/ { network = $0 "\n" }
    /^    mac_address:/ { print "    mac_address: \"\"" }
    key == "networks:" && /^        (ipv4|ipv6|mac)_address:/ { fixed = fixed network "        " $1 " \"\"\n"; network = "" }
    key == "networks:" && /^        ipv[46]_address:/ { families[substr($1, 1, 4)] }
    END {
      if (fixed != "") printf "    networks:\n%s", fixed
      for (family in families) printf "%s      net.%s.ip_nonlocal_bind: \"1\"\n", (count++ ? "" : "    sysctls:\n"), family
    }'
}

# SERVICE ID WORD...: runs the validation in a container of the new definition, which has no ports and no aliases.
rc_st_validate_new() {
  local service="$1" id="$2" name="$rc_st_name-$1-rollcall-trial" rc_st_files="$rc_st_files" status
  shift 2
  rc_st_store .trial "$(rc_st_print_trial_override "$service" "$id")" || return
  rc_st_files="$rc_st_files -f $rc_st_record.trial"
  rc_ct rm -fv "$name" >/dev/null 2>&1
  cd -- "$rc_st_directory" || return 1
  rc_st_quote_failure config-refused "the validation of $service" rc_st_run_compose rc_timed \
    run --rm -T --no-deps --name "$name" --label traefik.enable=false --entrypoint '' "$service" "$@" </dev/null
  status=$?
  cd / || return 1
  rc_ct rm -fv "$name" >/dev/null 2>&1
  rm -f -- "$rc_st_record.trial"
  return "$status"
}
