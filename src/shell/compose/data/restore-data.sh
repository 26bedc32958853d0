# A release's snapshot has the files in the data as that release had edited them. Those that this run changes back must stay.
rc_st_keep_reverted_files() {
  local request="$rc_state/data/compose:$rc_st_name/request" text
  grep -qsxE '(closed|rollback) yes' "$request" || return 0
  text=$(cat -- "$request" && printf '%s\n' "${rc_overwrites-}" | sed -n 's/^foreign [^ ]* /keep /p') || rc_fail write-failed || return
  rc_my_store_for_backup "$request" "$text
"
}
