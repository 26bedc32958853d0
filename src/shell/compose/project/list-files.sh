# Records each file of the stack's source with its present checksum. A file that a takeover found is in no other
# record, and may leave the source later.
rc_st_list_files() {
  local stack="$1" paths="$2" path sum
  rc_store "stack-$stack.shipped" "$(
    printf '%s\n' "$paths" | while IFS= read -r path; do
      sum=$(sha256sum 2>/dev/null <"$path") || sum=0
      printf '%64.64s %s\n' "$sum" "$path"
    done
  )" || rc_fail write-failed
}
