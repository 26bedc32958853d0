rc_my_answer_each() {
  local key="$1" prefix="$2" line
  while IFS= read -r line; do rc_answer "$key" "$prefix$line"; done
}

rc_my_cert_report() {
  local name="$1" timers="$2" is_copied='' condition current issued copy
  rc_my_cert_paths "$name"
  condition=$(rc_my_cert_condition)
  current=$rc_my_served/current
  printf '%s\n' "$timers" | rc_my_answer_each "$name" ''
  if [ "$condition" = intact ]; then
    if issued=$(rc_my_cert_read "$rc_my_live"); then
      rc_answer "$name" "id $(rc_my_cert_id "$rc_my_live")"
      { printf '%s\n' "$issued"; rc_my_cert_settings "$rc_my_conf"; } | rc_my_answer_each "$name" 'lineage '
      [ "$(cd "$rc_my_live" && cat cert.pem chain.pem fullchain.pem privkey.pem fullchain.pem privkey.pem)" != \
        "$(cd "$current" && cat cert.pem chain.pem fullchain.pem privkey.pem combined.pem)" ] || is_copied=yes
    else
      condition=damaged
    fi
  fi
  if [ -s "$current/fullchain.pem" ] && [ -s "$current/privkey.pem" ] && [ -s "$current/combined.pem" ]; then
    copy=$(readlink "$current")
    rc_answer "$name" "copy $copy"
    stat -L -c '%a %u %G %g' "$current/privkey.pem" "$current/combined.pem" | rc_my_answer_each "$name" 'key '
    if [ -n "$is_copied" ]; then
      rc_answer "$name" copied
    elif [ "$copy" != placeholder ]; then
      rc_my_cert_read "$current" | rc_my_answer_each "$name" 'served '
    fi
  fi
  if [ -e "$rc_my_served/reload-due" ]; then
    rc_answer "$name" reload-due
    copy=$(cat "$rc_my_served/reload-due")
    case $copy in issued-*) rc_my_cert_read "$rc_my_served/$copy" | rc_my_answer_each "$name" 'loaded ' ;; esac
  fi
  # This comes last, so that an answer without it counts as not observed.
  rc_answer "$name" "condition $condition"
}

rc_my_timers=$(timeout 20 systemctl show -p Id,LoadState,ActiveState,UnitFileState,Result -- $rc_my_timer_units | awk -F= '
  function report() {
    if (unit["LoadState"] == "loaded" && unit["Id"] ~ /timer$/) print "timer " unit["Id"] " " unit["ActiveState"] " " unit["UnitFileState"]
    else if (unit["LoadState"] == "loaded" && unit["Result"] != "success") print "failed " unit["Id"]
    else if (unit["LoadState"] == "masked") print "masked " unit["Id"]
    split("", unit)
  }
  NF { unit[$1] = $2; next }
  { report() }
  END { report() }')

for rc_key; do rc_my_cert_report "$rc_key" "$rc_my_timers"; done
