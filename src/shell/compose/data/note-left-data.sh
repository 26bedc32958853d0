# A removed stack leaves its data, and a stack with another name may be meant to have it. An interrupted removal keeps its list.
rc_st_note_left_data() {
  local stack="$1" file="$rc_state/left-$1" lines
  [ -f "$rc_state/stack-$stack" ] || return 0
  lines=$(rc_st_list_mounts 2>/dev/null | rc_st_list_data "$stack")
  printf '%s\n' "$lines" | grep -q '^mount ' || return 0
  # A removal may be what frees a full disk, so it goes on without the list.
  printf '%s\n' "$lines" >"$file.new" && mv -f -- "$file.new" "$file" || rm -f -- "$file.new"
}
