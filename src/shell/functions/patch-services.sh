# Finds the services that ran before a patch and no longer do. Package scripts ignore a failed restart, and some stop a service without
# starting it again. Declared services are compared with their roles later, so these functions matter for the others.

# A retry keeps the first list, so that it does not forget what the first attempt broke.
rc_pa_note_running() {
  [ ! -e "$rc_pa_home/running" ] && [ -d /run/systemd/system ] || return 0
  rc_store "$rc_pa_name/running" "$(timeout 20 systemctl list-units --plain --no-legend --type=service --state=running | cut -d ' ' -f 1)"
}

rc_pa_note_declared() { [ -n "$1" ] || rc_pa_declared="$rc_pa_declared$2 "; }

# Prints "STATE UNIT FILE" for each enabled service that is down, except those that start on demand and may exit when they are idle.
# STATE is "failed", "stopped", or "dependent" for a stopped service that requires another.
rc_pa_list_down() {
  [ -s "$rc_pa_home/changes" ] && grep -qs . "$rc_pa_home/running" || return 0
  xargs -d '\n' timeout 20 systemctl show -p Id,ActiveState,SubState,UnitFileState,TriggeredBy,Type,FragmentPath,Requires,BindsTo -- \
    <"$rc_pa_home/running" |
    awk -v RS= -F '\n' '{
      split("", unit)
      for (at = 1; at <= NF; at++) unit[substr($at, 1, index($at, "=") - 1)] = substr($at, index($at, "=") + 1)
      if (unit["UnitFileState"] !~ /^(enabled|generated)$/) next
      if (unit["ActiveState"] == "failed" || unit["SubState"] == "auto-restart") print "failed", unit["Id"], unit["FragmentPath"]
      else if (unit["ActiveState"] == "inactive" && unit["TriggeredBy"] == "" && unit["Type"] != "dbus")
        print (unit["Requires"] unit["BindsTo"] ~ /\.service/ ? "dependent" : "stopped"), unit["Id"], unit["FragmentPath"]
    }'
}

# Sets rc_pa_stopped to the undeclared services that are down. A patch that may restart services fails for one that has failed, that
# requires another service, or whose unit file was updated. Any other may have finished its work.
rc_pa_check_services() {
  rc_pa_declared=' '
  rc_pa_each_service rc_pa_note_declared
  while read -r rc_pa_how rc_pa_unit rc_pa_file; do
    case $rc_pa_declared in *" $rc_pa_unit "*) continue ;; esac
    [ -n "$rc_pa_unit" ] || continue
    rc_pa_stopped="$rc_pa_stopped $rc_pa_unit"
    "$rc_pa_guards_services" || continue
    [ "$rc_pa_how" != stopped ] || [ -n "$(find "$rc_pa_file" -cnewer "$rc_pa_home/running" 2>/dev/null)" ] || continue
    [ "$rc_pa_how" = failed ] || rc_pa_how=stopped
    rc_pa_said=$(timeout 20 journalctl -q --no-pager -o cat -n 6 -u "$rc_pa_unit" 2>/dev/null | rc_tail "$rc_words_kept" | tr '\n' ' ')
    rc_fail restart-failed "$rc_pa_unit ran before the updates, and has $rc_pa_how${rc_pa_said:+: ${rc_pa_said% }}; start or disable it, then retry"
    return 1
  done <<DOWN
$(rc_pa_list_down)
DOWN
}
