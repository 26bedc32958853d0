# NAME TEXT: writes one of the files that `rc_st_validate` reads.
rc_st_stage() {
  case $1 in */*) mkdir -p -- "$rc_st_directory/${1%/*}" ;; esac
  printf %s "$2" >"$rc_st_directory/$1" || rc_fail write-failed
}

# GRANTS
rc_st_validate() {
  if rc_st_compose config -q; then
    rc_st_check_grants staged "$1"
  else
    rc_fail config-refused "$(printf '%s\n' "$rc_st_said" | sed "s|$rc_st_directory/||g")"
  fi
  set -- $?
  rm -rf -- "$rc_st_directory"
  return "$1"
}

rc_st_object_fields='{ object = $1 " " $2; digest = $3 }'

# KIND NAME DIGEST: depending on its version, Compose ignores new settings of a volume or network, or offers to delete it.
rc_st_keep_settings() {
  rc_st_known=$(awk -v wanted="$1 $2" "$rc_st_object_fields"' object == wanted { print digest }' "$rc_st_record.objects" 2>/dev/null)
  [ "$rc_st_known" != "$3" ] || return 0
  if [ -n "$rc_st_known" ] && rc_ct "$1" inspect "$2" >/dev/null 2>&1; then
    rc_fail not-replaceable "the $1 $2 exists, and its settings cannot be changed; give it another name, or remove it on the node"
    return 1
  fi
  rc_store "${rc_st_record##*/}.objects" "$(
    awk -v wanted="$1 $2" "$rc_st_object_fields"' object != wanted' "$rc_st_record.objects" 2>/dev/null
    echo "$*"
  )" || rc_fail write-failed
}
