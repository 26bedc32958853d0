rc_is_there() { [ -e "$1" ] || [ -L "$1" ]; }
rc_my_like() { stat -c '%f %u %g %s %y' -- "$1"; }
rc_my_untouched() {
  local backup="$1" path="$2"
  if [ -L "$backup" ] || [ -L "$path" ]; then
    # A saved link may be the very link that is still in place, and mv refuses to replace a file with itself.
    [ -L "$backup" ] && [ -L "$path" ] && [ "$(stat -c '%d %i' -- "$backup")" = "$(stat -c '%d %i' -- "$path")" ]
    return
  fi
  [ ! "$backup" -ef "$path" ] || return 0
  [ "$(rc_my_like "$backup")" = "$(rc_my_like "$path")" ] && cmp -s -- "$backup" "$path"
}

rc_my_restore() {
  local path="$1" backup="$rc_attempt/before$1" status
  rc_my_untouched "$backup" "$rc_my_name" && return 0
  [ -L "$rc_my_name" ] || ! rc_my_in_the_way "$path" || return 1
  rc_my_stage || return 1
  { cp -al -- "$backup" .rollcall.new 2>/dev/null || cp -a -- "$backup" .rollcall.new; } &&
    mv -f -T .rollcall.new "../$rc_my_name" &&
    sync ..
  status=$?
  rc_my_unstage
  return "$status"
}

rc_my_restore_in_place() {
  local path="$1" backup="$rc_attempt/before$1"
  rc_my_untouched "$backup" "$rc_my_name" && return 0
  if [ -f "$rc_my_name" ] && [ ! -L "$rc_my_name" ]; then
    rc_my_overwrite "$backup" "$rc_my_name"
  else
    rc_my_restore "$path"
  fi
}
