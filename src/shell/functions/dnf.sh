rc_my_uses_dnf() { ! command -v dpkg-query >/dev/null && command -v dnf >/dev/null; }

# dnf waits for its own locks. A failing scriptlet does not change its exit status, so its report is read.
rc_my_dnf() {
  rc_my_spend
  rc_timed dnf -y --setopt=clean_requirements_on_remove=false ${rc_my_recommends:+--setopt=install_weak_deps="$rc_my_recommends"} "$@" \
    >"$rc_state/dnf-output" 2>&1
  set -- $?
  cat "$rc_state/dnf-output"
  rc_my_said=$(grep -iE '^Error|scriptlet failed|No match' "$rc_state/dnf-output" | head -n 2 | tr '\n' ' ')
  case "$1 $rc_my_said" in *'scriptlet failed'*) ;; '0 '*) return 0 ;; esac
  rc_fail package-failed "$rc_my_said"
}

rc_my_rpm_inventory() { rpm -qa --qf '%{NAME}:%{ARCH}=%{EVR}\n' | grep -v '^gpg-pubkey:'; }

# Sets rc_my_spec to a CHANGE in rpm's notation, NAME-VERSION.ARCH.
rc_my_rpm_spec() {
  rc_my_parse_change "$1"
  rc_my_spec=${rc_my_package%:*}${rc_my_pin:+-$rc_my_pin}
  [ "$rc_my_package" = "${rc_my_package#*:}" ] || rc_my_spec=$rc_my_spec.${rc_my_package#*:}
}

rc_my_rpm_offered() {
  rc_my_rpm_spec "$1"
  [ -n "$(timeout "$rc_timeout" dnf -q repoquery "$rc_my_spec" 2>/dev/null)" ]
}

rc_my_rpm_satisfied() {
  rc_my_rpm_spec "$1"
  if rpm -q --quiet "$rc_my_spec"; then [ -z "$rc_my_removes" ]; else [ -n "$rc_my_removes" ]; fi
}

# dnf would also remove whatever depends on the packages, so rpm is asked first.
rc_my_dnf_remove() {
  [ -n "$rc_my_going" ] || return 0
  rc_my_said=$(rpm -e --test $rc_my_going 2>&1) ||
    rc_fail would-remove-others "removing$rc_my_going would also change: $(echo "$rc_my_said" | sed -n 's/.*(installed) //p' | xargs)" || return 1
  rc_my_dnf remove $rc_my_going && rc_my_going=''
}

# Removals and installs are one transaction each. Removals go first if they can, to make room for a replacement.
rc_my_dnf_transaction() {
  rc_my_coming='' rc_my_going=''
  for rc_my_one in $rc_my_due; do
    rc_my_rpm_spec "$rc_my_one"
    if [ -n "$rc_my_removes" ]; then rc_my_going="$rc_my_going $rc_my_spec"; else rc_my_coming="$rc_my_coming $rc_my_spec"; fi
  done
  if [ -n "$rc_my_coming" ]; then
    if [ -n "$rc_my_going" ] && rpm -e --test $rc_my_going 2>/dev/null; then rc_my_dnf_remove || return 1; fi
    rc_my_dnf "$@" install $rc_my_coming || return 1
  fi
  rc_my_dnf_remove
}

# NAME
rc_my_refresh_repository() {
  if rc_my_uses_dnf; then rc_my_dnf makecache --refresh --repo="$1"; else rc_my_refresh; fi
}
