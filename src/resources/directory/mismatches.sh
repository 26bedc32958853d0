# Lists the files and directories below each directory whose attributes differ from the stated ones.
for rc_key; do
  IFS=: read -r rc_user rc_group rc_directory_mode rc_file_mode rc_path <<RC_KEY
$rc_key
RC_KEY
  [ -d "$rc_path" ] || continue
  {
    # find fails for an owner that does not exist yet, which is a difference too.
    find "$rc_path" -xdev -ignore_readdir_race -mindepth 1 '(' -type f -o -type d ')' \
      '(' -false ${rc_user:+-o ! -user "$rc_user"} ${rc_group:+-o ! -group "$rc_group"} \
      ${rc_directory_mode:+-o -type d ! -perm "$rc_directory_mode"} ${rc_file_mode:+-o -type f ! -perm "$rc_file_mode"} ')' \
      -printf '%P\n' -prune || echo .
  } | head -n "$rc_most" | while IFS= read -r rc_line; do rc_answer "$rc_key" "$rc_line"; done
done
