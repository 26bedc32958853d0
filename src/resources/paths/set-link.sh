# Creates the link from within its directory, and renames it into place so that readers never find it missing.
rc_my_set_link() {
  local path="$1" target="$2" status
  [ -L "$rc_my_name" ] || ! rc_my_in_the_way "$path" || return 1
  rc_my_stage || return 1
  ln -s -- "$target" .rollcall.new &&
    mv -f -T .rollcall.new "../$rc_my_name" &&
    rc_label "../$rc_my_name" &&
    sync ..
  status=$?
  rc_my_unstage
  return "$status"
}
