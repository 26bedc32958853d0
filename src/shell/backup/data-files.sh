# Reads paths of files, and succeeds at the first whose content is not in rollcall's record of what it has written.
# The directories are not compared, because a role may name one through a link.
rc_has_data_file() {
  local record="$1" path sums sum
  while IFS= read -r path; do
    sums=$(path=/${path##*/} awk '$2 != "?" && substr($0, length($0) - length(ENVIRON["path"]) + 1) == ENVIRON["path"] { print $1 }' "$record" 2>/dev/null)
    [ -n "$sums" ] || return 0
    sum=$(timeout 5 sha256sum <"$path") || return 0
    printf '%s\n' "$sums" | grep -qxF -- "${sum%% *}" || return 0
  done
  return 1
}
