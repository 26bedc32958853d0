# A CHANGE is NAME, NAME=VERSION, or NAME- for a removal.

# CHANGE: parses a package change into rc_my_package, rc_my_pin and rc_my_removes.
rc_my_parse_change() {
  rc_my_package=${1%%=*} rc_my_pin='' rc_my_removes=''
  if [ "$rc_my_package" != "$1" ]; then
    rc_my_pin=${1#*=}
  elif [ "${1%-}" != "$1" ]; then
    rc_my_package=${1%-} rc_my_removes=yes
  fi
}

rc_my_query() { dpkg-query -W -f='${Status}|${Version}|${Architecture}\n' "$1" 2>/dev/null; }
rc_my_held() { rc_my_query "$1" | grep -q '^hold '; }

rc_my_offered() {
  if rc_my_uses_dnf; then rc_my_rpm_offered "$1"; return; fi
  [ -n "$(apt-cache show --no-all-versions -- "$1" 2>/dev/null)" ]
}

# Succeeds if the node already satisfies CHANGE. A name without an architecture means the node's native architecture.
rc_my_satisfied() {
  if rc_my_uses_dnf; then rc_my_rpm_satisfied "$1"; return; fi
  rc_my_parse_change "$1"
  rc_my_native=${rc_my_native:-$(dpkg --print-architecture)}
  rc_my_found=$(rc_my_query "$rc_my_package")
  while IFS='|' read -r rc_my_status rc_my_version rc_my_arch; do
    case $rc_my_status in '' | *' not-installed' | *' config-files') continue ;; esac
    case $rc_my_package in *:*) ;; *) case $rc_my_arch in all | "$rc_my_native") ;; *) continue ;; esac ;; esac
    [ -z "$rc_my_removes" ] || return 1
    case $rc_my_status in *' ok installed') [ "${rc_my_pin:-$rc_my_version}" != "$rc_my_version" ] || return 0 ;; esac
  done <<RC_FOUND
$rc_my_found
RC_FOUND
  [ -n "$rc_my_removes" ]
}

# Sets rc_my_due to the changes that are still needed, and rc_my_coming and rc_my_going to their names.
rc_my_select() {
  rc_my_due='' rc_my_coming='' rc_my_going='' rc_my_pinned=''
  for rc_my_change in "$@"; do
    rc_my_satisfied "$rc_my_change" && continue
    rc_my_due="$rc_my_due $rc_my_change" rc_my_pinned=$rc_my_pinned$rc_my_pin
    if [ -n "$rc_my_removes" ]; then
      rc_my_going="$rc_my_going $rc_my_package"
    else
      rc_my_coming="$rc_my_coming $rc_my_package"
    fi
  done
}

# Prints the packages that apt would remove unexpectedly, or would install during a removal.
rc_my_side_effects() {
  rc_my_apt -s install ${rc_my_pinned:+--allow-downgrades} $rc_my_due | while read -r rc_my_verb rc_my_name _; do
    if [ "$rc_my_verb" = Remv ]; then
      case "$rc_my_going " in *" $rc_my_name "* | *" $rc_my_name:$rc_my_native "*) ;; *) printf ' %s' "$rc_my_name" ;; esac
    elif [ "$rc_my_verb" = Inst ] && [ -z "$rc_my_coming" ]; then
      printf ' +%s' "$rc_my_name"
    fi
  done
}

rc_my_refuse_side_effects() {
  rc_my_more=$(rc_my_side_effects 2>/dev/null)
  [ -n "$rc_my_more" ] || return 0
  if [ -n "$rc_my_going" ]; then
    rc_fail would-remove-others "removing$rc_my_going would also change:$rc_my_more"
  else
    rc_fail would-remove-others "installing$rc_my_coming would remove:$rc_my_more"
  fi
}

# Succeeds if the transaction brings back a removed package that lacks a conffile. A rollback deletes the conffiles that
# the change edited, and dpkg would take that for an administrator's wish.
rc_my_lacks_conffiles() {
  rc_my_removed=$(dpkg-query -W -f='${db:Status-Status} ${binary:Package}=${Version}\n' 2>/dev/null |
    sed -n 's/^config-files \([^=]*\)=.*/\1/p' | while read -r rc_my_name; do
    dpkg-query -W -f='${Conffiles}\n' "$rc_my_name" 2>/dev/null | while read -r rc_my_file _ rc_my_flag; do
      [ -z "$rc_my_file" ] || [ -n "$rc_my_flag" ] || [ -e "$rc_my_file" ] || echo "Inst ${rc_my_name%%:*} "
    done
  done)
  [ -n "$rc_my_removed" ] && rc_my_apt -s install "$@" $rc_my_due 2>/dev/null | grep -qF "$rc_my_removed"
}

rc_my_try_transaction() {
  if rc_my_uses_dnf; then rc_my_dnf_transaction rc_my_dnf_reinstate; return; fi
  set -- --no-remove
  if [ -n "$rc_my_going" ]; then
    rc_my_refuse_side_effects || return 1
    set --
  fi
  [ -z "$rc_my_recommends" ] || set -- "$@" -o "APT::Install-Recommends=$rc_my_recommends"
  if [ -n "$rc_my_coming" ] && [ -z "$rc_my_reverts" ] && rc_my_lacks_conffiles "$@" ${rc_my_pinned:+--allow-downgrades}; then
    set -- "$@" -o Dpkg::Options::=--force-confmiss
  fi
  rc_my_apt install "$@" ${rc_my_pinned:+--allow-downgrades} ${rc_my_repair:+--reinstall} $rc_my_due
}

# Reports the cause of a failed transaction and succeeds, or fails if refreshing the package lists might help.
rc_my_explain_failure() {
  [ -z "$rc_code" ] || return 0
  for rc_my_one in $rc_my_coming $rc_my_going; do
    if rc_my_held "$rc_my_one"; then
      rc_fail package-held "$rc_my_one is on hold; rollcall keeps the hold"
      return 0
    elif rc_my_query "$rc_my_one" | grep -qE ' (half-|unpacked)'; then
      echo "dpkg could not configure $rc_my_one"
      rc_fail package-failed "$(rc_my_dpkg_error)"
      return 0
    fi
  done
  ! rc_my_refuse_side_effects
}

rc_my_apt_transaction() {
  if [ -n "$rc_my_repair" ] || rc_my_interrupted; then
    rc_my_finish || return 1
    rc_my_select "$@"
    [ -n "$rc_my_due" ] || return 0
    # A package that dpkg cannot finish may have a fixed version by now.
    [ -z "$(rc_my_unfinished)" ] || rc_my_update || [ -z "$rc_code" ] || return 1
  fi
  if [ -n "$rc_my_coming" ] && rc_my_sources_changed; then rc_my_refresh || return 1; fi
  rc_my_try_transaction && return 0
  rc_my_explain_failure && return 1
  rc_my_update || [ -z "$rc_code" ] || return 1
  rc_my_try_transaction && return 0
  rc_my_explain_failure && return 1
  rc_my_explain_unknown "$@"
}

# Vendor packages add sources of their own, which can contradict a declared one and so break every later use of apt.
rc_my_checked_apt_transaction() {
  rc_my_sources_before=$(rc_my_sources_digest)
  rc_my_source_files=$(printf '%s\n' /etc/apt/sources.list.d/*)
  rc_my_apt_transaction "$@" || return 1
  [ "$rc_my_sources_before" != "$(rc_my_sources_digest)" ] && rc_my_sources_broken || return 0
  rc_my_disable_new_sources
  rc_fail package-failed "a package changed apt's sources, and apt cannot read them any more: $rc_my_said"
}

# Removing a package may leave the sources that its scripts wrote, so a rollback alone would leave apt broken.
rc_my_disable_new_sources() {
  for rc_my_added in /etc/apt/sources.list.d/*.list /etc/apt/sources.list.d/*.sources; do
    if [ ! -f "$rc_my_added" ] || printf '%s\n' "$rc_my_source_files" | grep -qxF -- "$rc_my_added"; then continue; fi
    mv -f -- "$rc_my_added" "$rc_my_added.disabled" || continue
    rc_my_said="$rc_my_said; renamed to ${rc_my_added##*/}.disabled"
  done
}

# Handles a package that no source offers. An earlier package of the transaction may add its source, so those are
# installed first.
rc_my_explain_unknown() {
  rc_my_first=''
  for rc_my_one in $rc_my_due; do
    rc_my_parse_change "$rc_my_one"
    if [ -n "$rc_my_removes" ]; then continue; fi
    if rc_my_offered "$rc_my_one"; then
      rc_my_first="$rc_my_first $rc_my_one"
      continue
    fi
    if [ -n "$rc_my_first" ] && [ -z "$rc_my_split" ]; then
      rc_my_split=yes
      rc_my_select $rc_my_first
      rc_my_try_transaction || break
      rc_my_select "$@"
      rc_my_apt_transaction "$@"
      return
    fi
    [ -z "$rc_my_update_error" ] || break
    rc_fail package-unknown "no source of the node offers $rc_my_package${rc_my_pin:+ in version $rc_my_pin}"
    return 1
  done
  rc_my_said=$(rc_my_dpkg_error)
  # Outdated lists explain a failed download.
  case $rc_my_said in 'E: Failed to fetch '*) rc_my_said=${rc_my_update_error:-$rc_my_said} ;; esac
  rc_fail package-failed "${rc_my_said:-$rc_my_update_error}"
}

# Prints NAME=VERSION of every package that is at least partly installed.
rc_my_inventory() {
  if rc_my_uses_dnf; then rc_my_rpm_inventory; return; fi
  dpkg-query -W -f='${db:Status-Status} ${binary:Package}=${Version}\n' | grep -vE '^(not-installed|config-files) ' | cut -d ' ' -f 2
}

# Sets the path of a transaction's journal, which holds the package inventories before and after it. It is stored with
# the rollback, under the name of the first package.
rc_my_locate_journal() {
  rc_my_parse_change "$1"
  rc_my_journal=${rc_attempt:+$rc_attempt/packages-$rc_my_package}
  rc_my_configs=${rc_my_journal:+$rc_my_journal.configs}
}

# REPAIR RECOMMENDS CHANGE...
rc_my_change_packages() {
  rc_my_repair=$1 rc_my_recommends=$2 rc_my_split='' rc_my_reverts=''
  shift 2
  rc_my_journaled_transaction "$@" && rc_my_mark_manual "$@"
}

# CHANGE...: an earlier step may have installed one of these as a dependency, which autoremove would take away.
rc_my_mark_manual() {
  rc_my_named=''
  for rc_my_change in "$@"; do
    rc_my_parse_change "$rc_my_change"
    [ -n "$rc_my_removes" ] || rc_my_named="$rc_my_named $rc_my_package"
  done
  rc_my_marked=$(rc_my_automatic_among $rc_my_named)
  [ -z "$rc_my_marked" ] || rc_my_unlocked rc_timed apt-mark manual $rc_my_marked
}

# CHANGE...: applies the changes in one transaction, and journals it for a rollback.
rc_my_journaled_transaction() {
  rc_my_select "$@"
  [ -n "$rc_my_due" ] || return 0
  rc_my_locate_journal "$1"
  if [ -n "$rc_my_journal" ]; then
    rc_my_await_locks || return 1
    rc_my_inventory >"$rc_my_journal.new" && sync "$rc_my_journal.new" && mv -f "$rc_my_journal.new" "$rc_my_journal.before"
  fi
  if rc_my_uses_dnf; then rc_my_dnf_transaction rc_my_dnf_install; else rc_my_checked_apt_transaction "$@"; fi
  set -- $?
  [ -z "$rc_my_journal" ] || rc_my_inventory >"$rc_my_journal.after"
  return "$1"
}

# Prints the changes that undo a journalled transaction, except for versions that no source offers any more.
rc_my_reverse_journal() {
  [ -s "$rc_my_journal.before" ] && [ -s "$rc_my_journal.after" ] || return 0
  grep -vxFf "$rc_my_journal.after" "$rc_my_journal.before" | while read -r rc_my_one; do
    if rc_my_offered "$rc_my_one"; then echo "$rc_my_one"; fi
  done
  awk -F= 'NR == FNR { known[$1] = 1; next } !($1 in known) { print $1 "-" }' "$rc_my_journal.before" "$rc_my_journal.after"
}

rc_my_all_offered() {
  for rc_my_one in "$@"; do
    rc_my_satisfied "$rc_my_one" || [ -n "$rc_my_removes" ] || rc_my_offered "$rc_my_one" || {
      echo "$rc_my_package $rc_my_pin cannot be installed any more"
      return 1
    }
  done
}

# Succeeds if the old package versions can be installed. If the change switched repositories, the old sources are
# restored first.
rc_my_can_revert() {
  rc_my_lacking=$(rc_my_all_offered "$@") && return 0
  rc_my_sources=$(cd "$rc_attempt/before" 2>/dev/null &&
    find etc/apt usr/share/keyrings etc/yum.repos.d etc/pki/rpm-gpg -type f ! -path '*[!A-Za-z0-9_./+-]*' 2>/dev/null)
  if [ -n "$rc_my_sources" ] && rc_my_copy_sources '' "$rc_attempt/sources"; then
    rc_my_use_sources "$rc_attempt/before"
    rc_my_all_offered "$@" >/dev/null && return 0
    rc_my_use_sources "$rc_attempt/sources"
  fi
  echo "$rc_my_lacking"
  return 1
}

# FROM_ROOT TO_ROOT: copies the package source files in rc_my_sources from one root directory to another.
rc_my_copy_sources() {
  for rc_my_source in $rc_my_sources; do
    if [ -e "$1/$rc_my_source" ]; then
      mkdir -p "$2/${rc_my_source%/*}" && cp -a "$1/$rc_my_source" "$2/$rc_my_source~" && mv -f "$2/$rc_my_source~" "$2/$rc_my_source"
    else
      rm -f "$2/$rc_my_source"
    fi || return 1
  done
}

rc_my_use_sources() { (rc_my_copy_sources "$1" '' && rc_my_refresh_repository '') >&2; }

rc_my_revert_packages() {
  rc_my_revert_transaction "$@" || return 1
  if rc_my_uses_dnf; then rc_my_dnf_finish_revert; fi
}

# Reverses a package transaction. The lists are not refreshed, because that could drop the old versions.
rc_my_revert_transaction() {
  rc_my_repair='' rc_my_recommends=false rc_my_reverts=yes
  rc_my_locate_journal "$1"
  if [ -s "$rc_my_journal.before" ] && [ ! -s "$rc_my_journal.after" ]; then rc_my_inventory >"$rc_my_journal.after"; fi
  if rc_my_interrupted; then rc_my_finish || return 1; fi
  # Removing a package needs no sources, and that package may have broken them.
  if ! rc_my_uses_dnf && rc_my_sources_broken; then rc_my_limit_sources /dev/null; fi
  rc_my_along=$(rc_my_reverse_journal)
  rc_my_select "$@" $rc_my_along
  [ -n "$rc_my_due" ] || return 0
  # Naming a dependency makes apt mark it as manually installed.
  rc_my_automatic=${rc_my_coming:+$(apt-mark showauto $rc_my_coming 2>/dev/null)}
  if rc_my_try_transaction; then
    [ -z "$rc_my_automatic" ] || apt-mark auto $rc_my_automatic
    return 0
  fi
  # Other packages may now need the new dependencies, so only the declared packages are reverted.
  rc_code='' rc_detail=''
  rc_my_select "$@"
  [ -n "$rc_my_due" ] || return 0
  rc_my_try_transaction && return 0
  rc_my_explain_failure || rc_fail package-failed "$(rc_my_dpkg_error)"
  return 1
}
