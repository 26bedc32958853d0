# A package gives a service's account whatever number is free, while a container keeps its numbers. So the staged files go to the
# accounts with the same names if the data has writers, and otherwise only to those that roles declare.
map_owners() {
  local kind number name present
  grep -E '^(user|group) [0-9]+ [A-Za-z_][A-Za-z0-9_.-]*$' "$work/record" >"$work/accounts"
  : >"$work/owners"

  # All files are listed first, because two accounts may have exchanged their numbers.
  while read -r kind number name; do
    if [ "$kind" = user ]; then present=$(id -u -- "$name" 2>/dev/null); else present=$(getent group "$name" | cut -d : -f 3); fi
    [ "$present" != "$number" ] || continue
    if [ -n "$present" ] && follows_its_name "$name"; then
      list_owned "$kind" "$number" "$present" >>"$work/owners" || fail_to_write || return
    else
      note_result "renumbered $kind $name $number" || return
    fi
  done <"$work/accounts"

  while read -r present name; do
    xargs -0 -r chown -h -- "$present" <"$name" || fail "the restored files cannot be given to their accounts" || return
    rm -f -- "$name"
  done <"$work/owners"
}

follows_its_name() {
  local name="$1"
  [ -n "$(values_of writer "$own/declared")" ] || grep -qxF -- "account $name" "$own/request"
}

# Prints the argument for chown, and a file that lists the staged files of an account.
list_owned() {
  local kind="$1" number="$2" present="$3" test=-uid place
  [ "$kind" = user ] || test=-gid present=:$present
  while IFS=$tab read -r _ _ place; do
    find "$place" "$test" "$number" -print0 || return
  done <"$work/places" >"$work/owned-$kind-$number"
  echo "$present $work/owned-$kind-$number"
}
