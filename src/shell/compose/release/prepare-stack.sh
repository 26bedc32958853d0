# The copy is below the stack's whole path, so that a name with ../ stays in the temporary directory.
rc_st_begin_staging() {
  rc_st_directory=$rc_st_record.staged$rc_st_directory
  rm -rf -- "$rc_st_record.staged" || return
  mkdir -p -- "$rc_st_directory"
}

# Writes one of the files that `rc_st_validate` reads.
rc_st_stage() {
  local name="$1" text="$2"
  case $name in */*) mkdir -p -- "$rc_st_directory/${name%/*}" ;; esac
  printf %s "$text" >"$rc_st_directory/$name" || rc_fail write-failed
}

rc_st_validate() {
  local grants="$1" status
  if [ -n "$grants" ]; then
    rc_st_check_grants staged "$grants"
  else
    rc_st_compose config -q || rc_fail config-refused "$rc_st_said"
  fi
  status=$?
  [ "$status" = 0 ] || rc_detail=$(printf '%s\n' "$rc_detail" | sed "s|$rc_st_record.staged||g")
  rm -rf -- "$rc_st_record.staged"
  return "$status"
}

rc_st_object_fields='{ object = $1 " " $2; digest = $3 }'

# Depending on its version, Compose ignores new settings of a volume or network, or offers to delete it.
rc_st_keep_settings() {
  local kind="$1" name="$2" digest="$3" alias="$4" objects="$rc_st_record.objects" known
  known=$(awk -v wanted="$kind $name" "$rc_st_object_fields"' object == wanted { print digest }' "$objects" 2>/dev/null)
  [ "$known" != "$digest" ] || return 0
  if [ -n "$known" ] && [ "$known" != "$alias" ] && rc_ct "$kind" inspect "$name" >/dev/null 2>&1; then
    rc_fail not-replaceable "the $kind $name exists, and its settings cannot be changed; give it another name, or remove it on the node"
    return
  fi
  rc_st_store .objects "$(
    awk -v wanted="$kind $name" "$rc_st_object_fields"' object != wanted' "$objects" 2>/dev/null
    echo "$kind $name $digest"
  )"
}
