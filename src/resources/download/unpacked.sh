# Compares unpacked archives with their records. A key is "RECORD PATH".
for rc_key; do
  rc_record=$rc_state/downloads/${rc_key%% *}
  read -r rc_version <"$rc_record/version" && cd -P "${rc_key#* }" || continue
  rc_answer "$rc_key" "$rc_version"
  [ ! -e "$rc_record/created" ] || rc_answer "$rc_key" created
  {
    if [ -s "$rc_record/sums" ]; then
      { timeout 50 sha256sum --quiet -c "$rc_record/sums"; [ $? -le 1 ] || echo './: FAILED'; } | sed 's/^\\//; s/: FAILED[a-z ]*$//'
    fi
    [ ! -s "$rc_record/links" ] || find . -xdev -type l -printf '%p\t%l\n' | grep -vxFf - "$rc_record/links" | cut -f 1
  } | head -n 500 | while IFS= read -r rc_line; do rc_answer "$rc_key" "$rc_line"; done
done
cd / || return
