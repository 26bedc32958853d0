# LIST: prints the lines of `rc_st_note_hidden` whose file has not been written since.
rc_st_list_hidden() {
  local list="$1" service image_id target file
  [ -f "$list" ] || return 0
  while read -r service image_id target file; do
    [ -n "$file" ] || continue
    [ -n "$(find "$file" -maxdepth 0 -cnewer "$list" 2>/dev/null)" ] || printf '%s %s %s %s\n' "$service" "$image_id" "$target" "$file"
  done <"$list"
}
