# systemd stops and restarts a unit together with those that it needs. These are the properties in both directions.
# The hooks of certificates contain this file, so a change of its text is drift on their nodes.
rc_needed_units=Requires,Requisite,BindsTo,PartOf,StopPropagatedFrom
rc_dependent_units=RequiredBy,RequisiteOf,BoundBy,ConsistsOf,PropagatesStopTo

# PROPERTIES UNIT SYSTEMCTL...: prints the units to which the properties lead from a unit, directly or not, the nearest first.
rc_follow_units() (
  local properties="$1" level="$2" known=" $2 " found unit
  shift 2
  set -f
  unset IFS
  while [ -n "$level" ]; do
    # A name with a backslash is printed in quotes, with the backslash doubled.
    # shellcheck disable=SC2086 # One word for each unit.
    found=$("$@" show --value -p "$properties" -- $level 2>/dev/null | sed 's/"//g; s/\\\\/\\/g')
    level=''
    for unit in $found; do
      case $known in *" $unit "*) continue ;; esac
      known="$known$unit " level="$level $unit"
      printf '%s\n' "$unit"
    done
  done
)
