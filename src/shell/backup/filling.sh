# Prints missing, empty, declared or filled. What cannot be read counts as filled, and so does a socket or a device.
# What a restore has moved aside does not count.
rc_print_filling() {
  local path="$1" first
  if [ ! -e "$path" ]; then
    echo missing
  elif [ ! -d "$path" ] && [ ! -f "$path" ]; then
    echo filled
  elif first=$(timeout -k 5 20 find -H "$path" -name pgsql_tmp_rollcall -prune -o ! -type d -print -quit) && [ -z "$first" ]; then
    echo empty
  elif { timeout -k 5 20 find -H "$path" -name pgsql_tmp_rollcall -prune -o -type f -print || echo /; } 2>/dev/null | rc_has_data_file "$rc_state/written"; then
    echo filled
  else
    echo declared
  fi
}
