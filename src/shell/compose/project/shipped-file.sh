# Succeeds if the stack's list has the file's content, or if rollcall has written that since. See written-files.sh for that record.
rc_st_is_as_shipped() {
  local stack="$1" path="$2" sum
  sum=$(sha256sum <"$path" | cut -c1-64)
  grep -qsxF -e "$sum $path" -e "$sum - $path" -e "$sum $(stat -c %Y -- "$path") $path" \
    "$rc_state/stack-$stack.shipped" "$rc_state/written"
}
