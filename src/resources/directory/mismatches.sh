# Lists the files and directories below each directory whose attributes differ from the stated ones.
# A key is OWNER:GROUP:DIRECTORY_MODE:FILE_MODE:PATH. One find reads all trees, and one awk compares them.
rc_list_trees() {
  local users='' groups='' key rest path
  for key; do
    shift
    rest=${key#*:}
    users="$users ${key%%:*}" groups="$groups ${rest%%:*}"
    [ ! -d "/${key#*/}" ] || set -- "$@" "/${key#*/}"
  done
  [ $# -gt 0 ] || return 0
  # Without any name, getent would list the whole database.
  getent passwd root $users | sed 's/^/user:/'
  getent group root $groups | sed 's/^/group:/'
  {
    find "$@" -xdev -ignore_readdir_race \
      '(' -type f -o -type d ')' -printf '%H\t%y\t%U\t%G\t%m\t%P\0' ||
      for path; do
        # The exit status does not identify the tree that failed, so each tree is checked separately.
        find "$path" -xdev -ignore_readdir_race -printf %m >/dev/null || printf '%s\tfailed\0' "$path"
      done
  } | tr '\n\0' '?\n'
}

rc_list_trees "$@" | awk -F '\t' -v probe="$rc_probe" -v most="$rc_most" '
  function answer(key, line) { print probe " " keys[key] "\t" line }

  # An account that does not exist yet has no id, which is a difference too.
  function other_account(kind, stated, found) {
    return stated != "" && (stated ~ /^[0-9]+$/ ? stated : ids[kind, stated]) "" != found ""
  }

  function differs(key,    mode) {
    if (relative == "" && NF == 6) return 0
    mode = type == "d" ? directory_modes[key] : file_modes[key]
    return (mode != "" && mode + 0 != found_mode + 0) || other_account("user", owners[key], uid) || other_account("group", groups[key], gid)
  }

  BEGIN {
    for (key = 1; key < ARGC; key++) {
      keys[key] = ARGV[key]
      split(keys[key], fields, ":")
      owners[key] = fields[1]
      groups[key] = fields[2]
      directory_modes[key] = fields[3]
      file_modes[key] = fields[4]
      path = substr(keys[key], index(keys[key], "/"))
      keys_of[path, ++key_count[path]] = key
    }
    ARGC = 1
  }
  /^(user|group):/ { split($0, fields, ":"); ids[fields[1], fields[2]] = fields[4]; next }
  { tree = $1; type = $2; uid = $3; gid = $4; found_mode = $5; relative = $6 }
  type == "failed" { for (place = 1; place <= key_count[tree]; place++) answer(keys_of[tree, place], "/"); next }
  {
    for (place = 1; place <= key_count[tree]; place++) {
      key = keys_of[tree, place]
      # A directory that differs stands for everything below it.
      if (reported[key] >= most + 0 || (key in skipped && index(relative, skipped[key]) == 1) || !differs(key)) continue
      name = NF > 6 ? relative "?" : relative
      reported[key]++
      skipped[key] = name "/"
      answer(key, name)
    }
  }' "$@" || for rc_key; do rc_answer "$rc_key" /; done
