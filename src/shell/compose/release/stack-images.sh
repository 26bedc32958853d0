# A run pulls an image once, although it prepares a stack before the drain and after it.
rc_st_pull() {
  local image="$1" policy="$2" platform="$3" login="$4" old_id new_id
  old_id=$(rc_ct image inspect -f '{{.ID}}' "$image" 2>/dev/null) || old_id=''
  if [ -n "$old_id" ]; then
    [ "$policy" = always ] || return 0
    if grep -qsxF -- "$rc_run $image" "$rc_st_record.fresh"; then return 0; fi
  fi
  [ "$policy" != never ] || rc_fail fetch-failed "$image is not on the node, and its pull_policy is never" || return
  rc_st_with_login "$login" rc_st_download "$image" "$platform" || return
  printf '%s\n' "$rc_run $image" >>"$rc_st_record.fresh"
  new_id=$(rc_ct image inspect -f '{{.ID}}' "$image") || return 1
  [ "$new_id" = "$old_id" ] || printf '%s %s\n' "$new_id" "$image" >>"$rc_st_record.pulled"
}

# LOGIN COMMAND...: adds the variables that make docker use this login, if there is one, to the command's arguments. The
# login exists only while that runs. Without root's configuration, the engine's address has to be stated.
rc_st_with_login() {
  local login="$1" config="$rc_st_record.login" host status
  shift
  if [ -z "$login" ]; then
    "$@"
    return
  fi
  host=${DOCKER_HOST:-$(rc_ct context inspect -f '{{.Endpoints.docker.Host}}' 2>/dev/null)}
  rm -rf -- "$config"
  mkdir -m 700 -- "$config" || rc_fail write-failed || return
  (umask 077 && printf %s "$login" >"$config/config.json") || rc_fail write-failed || return
  [ ! -d /root/.docker/cli-plugins ] || ln -s /root/.docker/cli-plugins "$config/cli-plugins"
  "$@" "DOCKER_CONFIG=$config" ${host:+"DOCKER_HOST=$host"}
  status=$?
  rm -rf -- "$config"
  return "$status"
}

# IMAGE PLATFORM VARIABLE...
rc_st_download() {
  local image="$1" platform="$2" log="$rc_st_record.log" if_denied='check the login under registries' status error
  shift 2
  rc_timed env "$@" docker pull -q ${platform:+--platform "$platform"} "$image" >/dev/null 2>"$log"
  status=$?
  error=$(tail -n 1 "$log")
  rm -f -- "$log"
  [ "$status" != 0 ] || return 0
  [ $# != 0 ] || if_denied="check the image's name, or add its registry's login under registries"
  rc_ct_pull_failed "$image" "$error" 'check the tag, and that it has been pushed' "$if_denied"
}

# IMAGE...: removes the images that were pulled for the stack, unless they are wanted, deployed, or needed to go back.
rc_st_prune() {
  local kept='' id image
  [ -s "$rc_st_record.pulled" ] || return 0
  while read -r id image; do
    rc_st_remove_image "$id" "$image" "$*" && continue
    kept="$kept$id $image
"
  done <"$rc_st_record.pulled"
  printf %s "$kept" >"$rc_st_record.pulled"
}

# Fails if the image stays. The engine keeps any that a container uses.
rc_st_remove_image() {
  local id="$1" image="$2" wanted="$3" name="$1"
  if [ "$(rc_ct image inspect -f '{{.ID}}' "$image" 2>/dev/null)" = "$id" ]; then name=$image; fi
  case " $wanted " in *" $name "*) return 1 ;; esac
  if rc_st_is_recorded "$id"; then return 1; fi
  # The last build also has the name that Compose uses.
  if [ "$image" != "${image%-rollcall-*}" ] && [ "$(rc_ct image inspect -f '{{.ID}}' "${image%-rollcall-*}" 2>/dev/null)" = "$id" ]; then
    rc_ct rmi "${image%-rollcall-*}" >/dev/null 2>&1
  fi
  rc_ct rmi "$name" >/dev/null 2>&1 && return 0
  ! rc_ct image inspect "$id" >/dev/null 2>&1
}

rc_st_is_recorded() {
  local id="$1"
  find "$rc_state" -type f -name 'stack-*' \( ! -name '*.*' -o -name '*.earlier' \) -exec grep -lF -- " $id " {} + 2>/dev/null |
    grep -q .
}
