# FILE...: answers `DATA FILE LINE` for the first lines of these files of all data, and with the checksum of a declaration.
# It starts one process, however much data the node has.
rc_print_data_statuses() {
  local directory file sum path
  for directory in "$rc_state"/data/*; do
    for file; do
      if [ "$file" != declared ] && [ -f "$directory/$file" ]; then
        rc_print_first_lines "${directory##*/} $file" <"$directory/$file"
      fi
    done
  done

  set -- "$rc_state"/data/*/declared
  [ -f "$1" ] || return 0
  # shellcheck disable=SC2162 # sha256sum escapes a backslash in a name, and starts that line with another.
  sha256sum -- "$@" | while read sum path; do
    path=${path%/*}
    rc_answer all "${path##*/} declared $sum"
  done
}

rc_print_first_lines() {
  local prefix="$1" count=0 line
  while [ "$count" -lt 50 ] && IFS= read -r line; do
    rc_answer all "$prefix $line"
    count=$((count + 1))
  done
}
