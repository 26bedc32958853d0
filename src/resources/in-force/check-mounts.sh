# Reports why a declared mount is not in force. A key is `POINT SOURCE KIND FLAGS`, with the escapes of fstab, and with
# - for what is not compared. KIND is device, bind, swap or -.

# POINT FLAGS: prints `absent`, `lacks FLAG`, or `mounted DEVICE PATH` with the directory that the mount hides.
rc_read_mount() {
  rc_point=$1 awk -v flags="$2" '
    { parent[$1] = $2; device[$1] = $3; root[$1] = $4; place[$1] = $5 }
    $5 == ENVIRON["rc_point"] { top = $1; options = "," $6 ","; is_automatic = / - autofs / }
    END {
      if (top == "") { print "absent"; exit }
      if (is_automatic) exit
      for (at = split(flags, wanted, ","); at > 0; at--)
        if (wanted[at] != "-" && !index(options, "," wanted[at] ",")) { print "lacks", wanted[at]; exit }

      below = parent[top]
      while (below in place && place[below] == place[top] && parent[below] != below) below = parent[below]
      hidden = root[below] "/" substr(place[top], length(place[below]) + 1)
      gsub(/\/+/, "/", hidden)
      is_same = device[below] == device[top] && hidden == root[top]
      print "mounted", (below in place && place[top] != "/" && !is_same ? device[below] " " hidden : "")
    }' /proc/self/mountinfo
}

# DEVICE PATH: prints the id of a process in another mount namespace that has this directory, or one in it, mounted.
rc_find_hidden_user() {
  grep -H " $1 " /proc/self/mountinfo /proc/[0-9]*/mountinfo | rc_hidden=$2 awk -v device="$1" '
    $3 != device || index($4 "/", ENVIRON["rc_hidden"] "/") != 1 { next }
    $1 ~ /^\/proc\/self\// { is_shared[$4, $5] = 1; next }
    !(($4, $5) in is_shared) { split($1, name, "/"); print name[3]; exit }'
}

# POINT SOURCE KIND: fails only if something else is known to be mounted there. A dead server must not stop the check.
rc_has_source() {
  local point="$1" source="$2" kind="$3"
  case $kind in
    device) timeout -k 1 5 findmnt -rn -S "$source" -M "$point" >/dev/null ;;
    bind) timeout -k 1 5 test "$source" -ef "$point" ;;
  esac
  [ "$?" != 1 ]
}

rc_check_swap() {
  local source="$1" path
  case $source in *=*) path=$(timeout -k 1 5 findfs "$source") ;; *) path=$source ;; esac
  path=$(readlink -f -- "$path") && grep -qF -- "$path " /proc/swaps || rc_answer "$rc_key" 'no-swap'
}

rc_check_mount() {
  local point="$1" source="$2" kind="$3" flags="$4" state real pid name
  source=$(printf '%b' "$source")
  if [ "$kind" = swap ]; then
    rc_check_swap "$source"
    return
  fi

  state=$(rc_read_mount "$point" "$flags")
  if [ "$state" = absent ] && real=$(timeout -k 1 5 readlink -f -- "$point"); then
    state=$(rc_read_mount "$real" "$flags")
  fi
  case $state in
    '') return ;;
    mounted*) ;;
    *)
      rc_answer "$rc_key" "$state"
      return
      ;;
  esac

  if ! rc_has_source "$(printf '%b' "$point")" "$source" "$kind"; then
    rc_answer "$rc_key" other-source
    return
  fi

  read -r _ real state <<RC_STATE
$state
RC_STATE
  [ -n "$state" ] && pid=$(rc_find_hidden_user "$real" "$state") && read -r name <"/proc/${pid:-none}/comm" || return 0
  rc_answer "$rc_key" "hidden $name"
}

for rc_key; do
  read -r rc_point rc_source rc_kind rc_flags <<RC_KEY
$rc_key
RC_KEY
  rc_check_mount "$rc_point" "$rc_source" "$rc_kind" "$rc_flags"
done
