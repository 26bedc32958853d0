# The next two functions run in the parent directory. A removed tree is saved for the rollback, if there is one.
rc_my_remove_tree() {
  local path="$1"
  [ -e "$rc_my_name" ] || [ -L "$rc_my_name" ] || return 0
  rc_my_why=not-removable
  if findmnt -ln -o TARGET | sed 's|.*|:&/|' | grep -qF ":$(pwd -P)/${rc_my_name#./}/"; then
    rc_fail not-removable "a file system is mounted in $path"
  elif [ -n "$rc_attempt" ]; then
    mkdir -p -- "$rc_attempt/trees${path%/*}" || return
    rc_my_save_tree "$rc_attempt/trees$path"
  else
    rm -rf -- "$rc_my_name"
  fi
}

rc_my_is_beside_backup() { [ "$(findmnt -no TARGET -T .)" = "$(findmnt -no TARGET -T "$rc_attempt")" ]; }

# Moves the tree to its backup. Between file systems, mv would delete it before its copy is on disk.
rc_my_save_tree() {
  local backup="$1" partial="$rc_attempt/tree.new"
  if rc_my_is_beside_backup; then
    mv -T -- "$rc_my_name" "$backup"
    return
  fi
  rm -rf -- "$partial" || return
  cp -aT -- "$rc_my_name" "$partial" || return
  rc_flush_disks "$rc_attempt" || return
  mv -T -- "$partial" "$backup" || return
  sync "${backup%/*}" || return
  rm -rf -- "$rc_my_name"
}

rc_my_restore_tree() {
  local backup="$rc_attempt/trees$1"
  [ -e "$backup" ] || [ -L "$backup" ] || return 0
  if rc_my_is_beside_backup; then
    mv -T -- "$backup" "$rc_my_name"
  else
    cp -aT --remove-destination -- "$backup" "$rc_my_name"
  fi
}

# Takes "OWNER:GROUP MODE PATH" records, where - leaves a value alone. It acts on an open descriptor whose path it has
# checked, so that a link which someone swaps in cannot redirect chmod.
# shellcheck disable=SC2016
rc_my_attribute_setter='
for record; do
  owner=${record%% *} record=${record#* }
  mode=${record%% *} file=${record#* }
  if [ -L "$file" ] || [ ! -e "$file" ]; then continue; fi
  {
    [ "$(readlink /proc/self/fd/4; echo .)" = "$file
." ] || { echo "$file changed meanwhile"; exit 255; }
    [ "$owner" = - ] || chown "$owner" /proc/self/fd/4 || exit 255
    [ "$mode" = - ] || chmod "0000$mode" /proc/self/fd/4 || exit 255
  } 4<"$file"
done'

# PATH JOURNAL OWNER GROUP DIRECTORY_MODE FILE_MODE FIND_TEST...: sets the non-empty attributes recursively, and saves
# the old values in JOURNAL.
rc_my_set_attributes() {
  local path="$1" saved="${rc_attempt:+$rc_attempt/$2}" user="$3" group="$4" directory_mode="$5" file_mode="$6" base
  shift 6
  [ -e "$rc_my_name" ] || rc_fail write-failed "$path does not exist; declare what creates it above" || return
  [ ! -L "$rc_my_name" ] || rc_fail link-in-the-way "$path is a link" || return
  rc_my_known passwd "$user" || rc_fail no-such-owner "there is no user $user" || return
  rc_my_known group "$group" || rc_fail no-such-owner "there is no group $group" || return
  base=$(pwd -P | sed 's/\\/\\\\/g; s/%/%%/g; s|/$||')
  set -- "$rc_my_name" -xdev "$@" '(' -type f -o -type d ')'
  if [ -n "$saved" ] && [ ! -e "$saved" ]; then
    find "$@" '(' -false ${user:+-o ! -user "$user"} ${group:+-o ! -group "$group"} \
      ${directory_mode:+-o -type d ! -perm "$directory_mode"} \
      ${file_mode:+-o -type f ! -perm "$file_mode"} ')' -printf "%U:%G %m $base/%p\\0" >"$saved" || return 1
    sync "$saved" || return 1
  fi
  rc_my_set_owners "$base" "$user${group:+:$group}" "$@" \
    '(' -false ${user:+-o ! -user "$user"} ${group:+-o ! -group "$group"} ')' || return 1
  rc_my_set_modes "$base" d "$directory_mode" "$@" || return
  rc_my_set_modes "$base" f "$file_mode" "$@"
}

# BASE OWNER FIND_ARGUMENT...: BASE is the working directory, escaped for find's -printf. `chown -h` of uutils 0.8
# follows a link to a directory, so it gets the slower way through descriptors.
rc_my_set_owners() {
  local base="$1" owner="$2"
  shift 2
  case $(chown --version 2>&1) in
    *uutils*) find "$@" -printf "$owner - $base/%p\0" | rc_my_apply_records ;;
    *) rc_timed find "$@" -execdir chown -h "$owner" '{}' + ;;
  esac
}

# BASE TYPE MODE FIND_ARGUMENT...
rc_my_set_modes() {
  local base="$1" type="$2" mode="$3"
  shift 3
  [ -n "$mode" ] || return 0
  find "$@" -type "$type" ! -perm "$mode" -printf "- $mode $base/%p\\0" | rc_my_apply_records
}

rc_my_apply_records() {
  sed -z 's|/\./|/|' | timeout "$rc_timeout" xargs -0 -r sh -c "$rc_my_attribute_setter" sh
}

# Prints records for the paths on stdin that belong to the working directory's owner, and have another group than it or
# pass a test of find. A program that runs as that owner would not restore these attributes.
rc_my_unusual_attributes() {
  local find_test="$1"
  # shellcheck disable=SC2016
  test=$find_test base=$(pwd -P | sed 's/\\/\\\\/g; s/%/%%/g') xargs -0 -r sh -c '
    find "$@" -maxdepth 0 ! -type l ! -perm /6000 -uid "$(stat -c %u .)" "(" ! -gid "$(stat -c %g .)" -o $test ")" \
      -printf ":%G %m $base/%p\0"' sh 2>/dev/null
}
