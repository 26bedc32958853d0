# The next two functions run in the parent directory. A removed tree is saved for the rollback, if there is one.
rc_my_remove_tree() {
  [ -e "$rc_my_name" ] || [ -L "$rc_my_name" ] || return 0
  rc_my_why=not-removable
  if findmnt -ln -o TARGET | sed 's|.*|:&/|' | grep -qF ":$(pwd -P)/${rc_my_name#./}/"; then
    rc_fail not-removable "a file system is mounted in $1"
  elif [ -n "$rc_attempt" ]; then
    mkdir -p -- "$rc_attempt/trees${1%/*}" && rc_my_save_tree "$rc_attempt/trees$1"
  else
    rm -rf -- "$rc_my_name"
  fi
}

rc_my_is_beside_backup() { [ "$(findmnt -no TARGET -T .)" = "$(findmnt -no TARGET -T "$rc_attempt")" ]; }

# COPY: moves the tree there. Between file systems, mv would delete it before its copy is on disk.
rc_my_save_tree() {
  if rc_my_is_beside_backup; then
    mv -T -- "$rc_my_name" "$1"
  else
    rm -rf -- "$rc_attempt/tree.new" && cp -aT -- "$rc_my_name" "$rc_attempt/tree.new" && rc_flush_disks "$rc_attempt" &&
      mv -T -- "$rc_attempt/tree.new" "$1" && sync "${1%/*}" && rm -rf -- "$rc_my_name"
  fi
}

rc_my_restore_tree() {
  [ -e "$rc_attempt/trees$1" ] || [ -L "$rc_attempt/trees$1" ] || return 0
  if rc_my_is_beside_backup; then
    mv -T -- "$rc_attempt/trees$1" "$rc_my_name"
  else
    cp -aT --remove-destination -- "$rc_attempt/trees$1" "$rc_my_name"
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
  [ -e "$rc_my_name" ] || { rc_fail write-failed "$1 does not exist; declare what creates it above"; return 1; }
  [ ! -L "$rc_my_name" ] || { rc_fail link-in-the-way "$1 is a link"; return 1; }
  rc_my_known passwd "$3" || { rc_fail no-such-owner "there is no user $3"; return 1; }
  rc_my_known group "$4" || { rc_fail no-such-owner "there is no group $4"; return 1; }
  rc_my_saved=${rc_attempt:+$rc_attempt/$2} rc_my_user=$3 rc_my_group=$4 rc_my_directory_mode=$5 rc_my_file_mode=$6
  rc_my_base=$(pwd -P | sed 's/\\/\\\\/g; s/%/%%/g; s|/$||')
  shift 6
  set -- "$rc_my_name" -xdev "$@" '(' -type f -o -type d ')'
  if [ -n "$rc_my_saved" ] && [ ! -e "$rc_my_saved" ]; then
    find "$@" '(' -false ${rc_my_user:+-o ! -user "$rc_my_user"} ${rc_my_group:+-o ! -group "$rc_my_group"} \
      ${rc_my_directory_mode:+-o -type d ! -perm "$rc_my_directory_mode"} \
      ${rc_my_file_mode:+-o -type f ! -perm "$rc_my_file_mode"} ')' -printf "%U:%G %m $rc_my_base/%p\\0" >"$rc_my_saved" &&
      sync "$rc_my_saved" || return 1
  fi
  rc_my_set_owners "$rc_my_user${rc_my_group:+:$rc_my_group}" "$@" \
    '(' -false ${rc_my_user:+-o ! -user "$rc_my_user"} ${rc_my_group:+-o ! -group "$rc_my_group"} ')' || return 1
  rc_my_set_modes d "$rc_my_directory_mode" "$@" && rc_my_set_modes f "$rc_my_file_mode" "$@"
}

# OWNER FIND_ARGUMENT...: `chown -h` of uutils 0.8 follows a link to a directory, so it gets the slower way through descriptors.
rc_my_set_owners() {
  rc_my_owner=$1
  shift
  case $(chown --version 2>&1) in
    *uutils*) find "$@" -printf "$rc_my_owner - $rc_my_base/%p\0" | rc_my_apply_records ;;
    *) rc_timed find "$@" -execdir chown -h "$rc_my_owner" '{}' + ;;
  esac
}

rc_my_set_modes() {
  [ -n "$2" ] || return 0
  rc_my_kind=$1 rc_my_mode=$2
  shift 2
  find "$@" -type "$rc_my_kind" ! -perm "$rc_my_mode" -printf "- $rc_my_mode $rc_my_base/%p\\0" | rc_my_apply_records
}

rc_my_apply_records() {
  sed -z 's|/\./|/|' | timeout "$rc_timeout" xargs -0 -r sh -c "$rc_my_attribute_setter" sh
}

# FIND_TEST: prints records for the paths on stdin that belong to the working directory's owner, and have another group
# than it or pass the test. A program that runs as that owner would not restore these attributes.
rc_my_unusual_attributes() {
  # shellcheck disable=SC2016
  test=$1 base=$(pwd -P | sed 's/\\/\\\\/g; s/%/%%/g') xargs -0 -r sh -c '
    find "$@" -maxdepth 0 ! -type l ! -perm /6000 -uid "$(stat -c %u .)" "(" ! -gid "$(stat -c %g .)" -o $test ")" \
      -printf ":%G %m $base/%p\0"' sh 2>/dev/null
}
