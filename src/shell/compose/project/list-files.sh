# Stores a line "SHA256 PATH" for each file of the stack's source. A file that a takeover found is in no other record,
# and may leave the source later.
rc_st_list_files() {
  local stack="$1" lines="$2"
  rc_store "stack-$stack.shipped" "$lines" || rc_fail write-failed
}
