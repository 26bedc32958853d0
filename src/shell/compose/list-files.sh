# STACK PATHS: records each file of the stack's source with its present checksum. A file that a takeover found is in no
# other record, and may leave the source later.
rc_st_list_files() {
  rc_store "stack-$1.shipped" "$(
    printf '%s\n' "$2" | while IFS= read -r rc_st_file; do
      rc_st_sum=$(sha256sum 2>/dev/null <"$rc_st_file") || rc_st_sum=0
      printf '%64.64s %s\n' "$rc_st_sum" "$rc_st_file"
    done
  )" || rc_fail write-failed
}
