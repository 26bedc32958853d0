# IMAGE POLICY PLATFORM LOGIN: a run pulls an image once, although it prepares a stack before the drain and after it.
rc_st_pull() {
  rc_st_had=$(rc_ct image inspect -f '{{.ID}}' "$1" 2>/dev/null) || rc_st_had=''
  if [ -n "$rc_st_had" ]; then
    [ "$2" = always ] || return 0
    ! grep -qsxF -- "$rc_run $1" "$rc_st_record.fresh" || return 0
  fi
  [ "$2" != never ] || rc_fail fetch-failed "$1 is not on the node, and its pull_policy is never" || return 1
  if [ -z "$4" ]; then
    rc_st_download "$1" "$3"
  else
    rc_st_download_as "$1" "$3" "$4"
  fi || return 1
  printf '%s\n' "$rc_run $1" >>"$rc_st_record.fresh"
  rc_st_got=$(rc_ct image inspect -f '{{.ID}}' "$1") || return 1
  [ "$rc_st_got" = "$rc_st_had" ] || printf '%s %s\n' "$rc_st_got" "$1" >>"$rc_st_record.pulled"
}

# The login exists only during the pull. Without root's configuration, the engine's address has to be stated.
rc_st_download_as() {
  rc_st_host=${DOCKER_HOST:-$(rc_ct context inspect -f '{{.Endpoints.docker.Host}}' 2>/dev/null)}
  rm -rf -- "$rc_st_record.login"
  (umask 077 && mkdir -- "$rc_st_record.login" && printf %s "$3" >"$rc_st_record.login/config.json") || rc_fail write-failed || return 1
  rc_st_download "$1" "$2" "DOCKER_CONFIG=$rc_st_record.login" ${rc_st_host:+"DOCKER_HOST=$rc_st_host"}
  set -- $?
  rm -rf -- "$rc_st_record.login"
  return "$1"
}

# IMAGE PLATFORM VARIABLE...
rc_st_download() {
  rc_st_image=$1 rc_st_platform=$2
  shift 2
  rc_timed env "$@" docker pull -q ${rc_st_platform:+--platform "$rc_st_platform"} "$rc_st_image" >/dev/null 2>"$rc_st_record.log"
  set -- $? $#
  rc_st_said=$(tail -n 1 "$rc_st_record.log")
  rm -f -- "$rc_st_record.log"
  [ "$1" != 0 ] || return 0
  rc_st_more='check the login under registries'
  [ "$2" != 0 ] || rc_st_more="check the image's name, or add its registry's login under registries"
  rc_ct_pull_failed "$rc_st_image" "$rc_st_said" 'check the tag, and that it has been pushed' "$rc_st_more"
}

# IMAGE...: removes the images that were pulled for the stack, unless they are wanted, deployed, or needed to go back.
# The engine keeps any that a container uses.
rc_st_prune() {
  [ -s "$rc_st_record.pulled" ] || return 0
  rc_st_kept=''
  while read -r rc_st_id rc_st_image; do
    rc_st_tagged=$(rc_ct image inspect -f '{{.ID}}' "$rc_st_image" 2>/dev/null)
    if [ "$rc_st_tagged" = "$rc_st_id" ]; then rc_st_target=$rc_st_image; else rc_st_target=$rc_st_id; fi
    case " $* " in *" $rc_st_target "*) rc_st_target='' ;; esac
    if [ -z "$rc_st_target" ] || rc_st_is_recorded "$rc_st_id" ||
      { ! rc_ct rmi "$rc_st_target" && rc_ct image inspect "$rc_st_id"; } >/dev/null 2>&1; then
      rc_st_kept="$rc_st_kept$rc_st_id $rc_st_image
"
    fi
  done <"$rc_st_record.pulled"
  printf %s "$rc_st_kept" >"$rc_st_record.pulled"
}

rc_st_is_recorded() {
  find "$rc_state" -type f -name 'stack-*' \( ! -name '*.*' -o -name '*.earlier' \) -exec grep -lF -- " $1 " {} + 2>/dev/null | grep -q .
}
