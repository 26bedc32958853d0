rc_packaged_paths "$@" | while IFS= read -r rc_key; do
  rc_answer "$rc_key" package-file
done
for rc_key; do
  [ ! -f "$rc_key" ] || [ -L "$rc_key" ] || ! rc_has_written_content "$rc_key" || rc_answer "$rc_key" own
done
