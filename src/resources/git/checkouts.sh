# Reports the commit and the changed files of checkouts. A key is "UNTRACKED PATH", where UNTRACKED is no or normal.
for rc_key; do
  cd -P "${rc_key#* }" && [ -e .git ] || continue
  rc_ignored=no
  [ "${rc_key%% *}" = no ] || rc_ignored=traditional
  rc_my_as_owner git --git-dir=.git --work-tree=. --no-optional-locks -c core.fsmonitor= -c core.fileMode=false -c core.quotePath=false \
    status --porcelain=v2 --branch --no-renames --untracked-files="${rc_key%% *}" --ignored="$rc_ignored" |
    head -n 500 | while IFS= read -r rc_line; do rc_answer "$rc_key" "$rc_line"; done
done
cd / || return
