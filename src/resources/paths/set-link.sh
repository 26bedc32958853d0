# PATH TARGET: creates the link from within its directory, and renames it into place so that readers never find it
# missing.
rc_my_set_link() {
  [ -L "$rc_my_name" ] || ! rc_my_in_the_way "$1" || return 1
  rc_my_stage || return 1
  ln -s -- "$2" .rollcall.new && mv -f -T .rollcall.new "../$rc_my_name" && rc_label "../$rc_my_name" && sync ..
  set -- $?
  rc_my_unstage
  return "$1"
}
