# OWNERS: records what these units listen on now, unless the record has an address for them already.
rc_add_first_listeners() {
  local owners="$1" file="$rc_state/listening"
  [ -f "$file" ] || return 0
  rc_list_listeners "$owners" | awk -v file="$file" '
    BEGIN {
      while ((getline <file) > 0) if ($1 == "was") is_known[$2] = 1
      close(file)
    }
    $1 == "now" && !($2 in is_known) { print "was", $2, $3, $4 >>file }'
}
