# A CHANGE is NAME, NAME=VERSION, or NAME- for a removal.

# Parses a package change into rc_my_package, rc_my_pin and rc_my_removes.
rc_my_parse_change() {
  local change="$1"
  rc_my_package=${change%%=*} rc_my_pin='' rc_my_removes=''
  if [ "$rc_my_package" != "$change" ]; then
    rc_my_pin=${change#*=}
  elif [ "${change%-}" != "$change" ]; then
    rc_my_package=${change%-} rc_my_removes=yes
  fi
}

rc_my_query() {
  local package="$1"
  dpkg-query -W -f='${Status}|${Version}|${Architecture}\n' "$package" 2>/dev/null
}

rc_my_held() {
  local package="$1"
  rc_my_query "$package" | grep -q '^hold '
}

rc_my_offered() {
  local change="$1"
  if rc_my_uses_dnf; then rc_my_rpm_offered "$change"; return; fi
  [ -n "$(apt-cache show --no-all-versions -- "$change" 2>/dev/null)" ]
}

# Succeeds if the node already satisfies CHANGE. A name without an architecture means the node's native architecture.
rc_my_satisfied() {
  local change="$1" found status version architecture
  if rc_my_uses_dnf; then rc_my_rpm_satisfied "$change"; return; fi
  rc_my_parse_change "$change"
  rc_my_native=${rc_my_native:-$(dpkg --print-architecture)}
  found=$(rc_my_query "$rc_my_package")
  while IFS='|' read -r status version architecture; do
    case $status in '' | *' not-installed' | *' config-files') continue ;; esac
    case $rc_my_package in *:*) ;; *) case $architecture in all | "$rc_my_native") ;; *) continue ;; esac ;; esac
    [ -z "$rc_my_removes" ] || return 1
    case $status in *' ok installed') [ "${rc_my_pin:-$version}" != "$version" ] || return 0 ;; esac
  done <<RC_FOUND
$found
RC_FOUND
  [ -n "$rc_my_removes" ]
}

# Sets rc_my_due to the changes that are still needed, and rc_my_coming and rc_my_going to their names.
rc_my_select() {
  local change
  rc_my_due='' rc_my_coming='' rc_my_going='' rc_my_pinned=''
  for change in "$@"; do
    rc_my_satisfied "$change" && continue
    rc_my_due="$rc_my_due $change" rc_my_pinned=$rc_my_pinned$rc_my_pin
    if [ -n "$rc_my_removes" ]; then
      rc_my_going="$rc_my_going $rc_my_package"
    else
      rc_my_coming="$rc_my_coming $rc_my_package"
    fi
  done
}

# Prints the packages that apt would remove unexpectedly, or would install during a removal.
rc_my_side_effects() {
  local verb name
  rc_my_apt -s install ${rc_my_pinned:+--allow-downgrades} $rc_my_due | while read -r verb name _; do
    if [ "$verb" = Remv ]; then
      case "$rc_my_going " in *" $name "* | *" $name:$rc_my_native "*) ;; *) printf ' %s' "$name" ;; esac
    elif [ "$verb" = Inst ] && [ -z "$rc_my_coming" ]; then
      printf ' +%s' "$name"
    fi
  done
}

rc_my_refuse_side_effects() {
  local others
  others=$(rc_my_side_effects 2>/dev/null)
  [ -n "$others" ] || return 0
  if [ -n "$rc_my_going" ]; then
    rc_fail would-remove-others "removing$rc_my_going would also change:$others"
  else
    rc_fail would-remove-others "installing$rc_my_coming would remove:$others"
  fi
}

# Succeeds if the transaction brings back a removed package that lacks a conffile. A rollback deletes the conffiles that
# the change edited, and dpkg would take that for an administrator's wish.
rc_my_lacks_conffiles() {
  local removed name file flag
  removed=$(dpkg-query -W -f='${db:Status-Status} ${binary:Package}=${Version}\n' 2>/dev/null |
    sed -n 's/^config-files \([^=]*\)=.*/\1/p' | while read -r name; do
    dpkg-query -W -f='${Conffiles}\n' "$name" 2>/dev/null | while read -r file _ flag; do
      [ -z "$file" ] || [ -n "$flag" ] || [ -e "$file" ] || echo "Inst ${name%%:*} "
    done
  done)
  [ -n "$removed" ] && rc_my_apt -s install "$@" $rc_my_due 2>/dev/null | grep -qF "$removed"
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
  local package
  [ -z "$rc_code" ] || return 0
  for package in $rc_my_coming $rc_my_going; do
    if rc_my_held "$package"; then
      rc_fail package-held "$package is on hold; rollcall keeps the hold"
      return 0
    elif rc_my_query "$package" | grep -qE ' (half-|unpacked)'; then
      echo "dpkg could not configure $package"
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
    if [ -n "$(rc_my_unfinished)" ]; then
      rc_my_update || [ -z "$rc_code" ] || return 1
    fi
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
  local digest_before files_before
  digest_before=$(rc_my_sources_digest)
  files_before=$(printf '%s\n' /etc/apt/sources.list.d/*)
  rc_my_apt_transaction "$@" || return 1
  [ "$digest_before" != "$(rc_my_sources_digest)" ] || return 0
  rc_my_sources_broken || return 0
  rc_my_disable_new_sources "$files_before"
  rc_fail package-failed "a package changed apt's sources, and apt cannot read them any more: $rc_my_said"
}

# Removing a package may leave the sources that its scripts wrote, so a rollback alone would leave apt broken.
rc_my_disable_new_sources() {
  local files_before="$1" added
  for added in /etc/apt/sources.list.d/*.list /etc/apt/sources.list.d/*.sources; do
    if [ ! -f "$added" ] || printf '%s\n' "$files_before" | grep -qxF -- "$added"; then continue; fi
    mv -f -- "$added" "$added.disabled" || continue
    rc_my_said="$rc_my_said; renamed to ${added##*/}.disabled"
  done
}

# Handles a package that no source offers. An earlier package of the transaction may add its source, so those are
# installed first.
rc_my_explain_unknown() {
  local first change error
  first=''
  for change in $rc_my_due; do
    rc_my_parse_change "$change"
    if [ -n "$rc_my_removes" ]; then continue; fi
    if rc_my_offered "$change"; then
      first="$first $change"
      continue
    fi
    if [ -n "$first" ] && [ -z "$rc_my_split" ]; then
      rc_my_split=yes
      rc_my_select $first
      rc_my_try_transaction || break
      rc_my_select "$@"
      rc_my_apt_transaction "$@"
      return
    fi
    [ -z "$rc_my_update_error" ] || break
    rc_fail package-unknown \
      "no source of the node offers $rc_my_package${rc_my_pin:+ in version $rc_my_pin; declare a version that is offered, with hold: true if upgrades must not replace it}"
    return 1
  done
  error=$(rc_my_dpkg_error)
  # Outdated lists explain a failed download.
  case $error in 'E: Failed to fetch '*) error=${rc_my_update_error:-$error} ;; esac
  rc_fail package-failed "${error:-$rc_my_update_error}"
}

# Prints NAME=VERSION of every package that is at least partly installed.
rc_my_inventory() {
  if rc_my_uses_dnf; then rc_my_rpm_inventory; return; fi
  dpkg-query -W -f='${db:Status-Status} ${binary:Package}=${Version}\n' | grep -vE '^(not-installed|config-files) ' | cut -d ' ' -f 2
}

# Sets the path of a transaction's journal, which holds the package inventories before and after it. It is stored with
# the rollback, under the name of the first package.
rc_my_locate_journal() {
  local change="$1"
  rc_my_parse_change "$change"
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
  local named change marked
  named=''
  for change in "$@"; do
    rc_my_parse_change "$change"
    [ -n "$rc_my_removes" ] || named="$named $rc_my_package"
  done
  marked=$(rc_my_automatic_among $named)
  [ -z "$marked" ] || rc_my_unlocked rc_timed apt-mark manual $marked
}

# CHANGE...: applies the changes in one transaction, and journals it for a rollback.
rc_my_journaled_transaction() {
  local status
  rc_my_select "$@"
  [ -n "$rc_my_due" ] || return 0
  rc_my_locate_journal "$1"
  if [ -n "$rc_my_journal" ]; then
    rc_my_await_locks || return 1
    rc_my_inventory >"$rc_my_journal.new" && sync "$rc_my_journal.new" && mv -f "$rc_my_journal.new" "$rc_my_journal.before"
  fi
  if rc_my_uses_dnf; then rc_my_dnf_transaction rc_my_dnf_install; else rc_my_checked_apt_transaction "$@"; fi
  status=$?
  [ -z "$rc_my_journal" ] || rc_my_inventory >"$rc_my_journal.after"
  return "$status"
}

# Prints the changes that undo a journalled transaction, except for versions that no source offers any more.
rc_my_reverse_journal() {
  local change
  [ -s "$rc_my_journal.before" ] || return 0
  [ -s "$rc_my_journal.after" ] || return 0
  grep -vxFf "$rc_my_journal.after" "$rc_my_journal.before" | while read -r change; do
    if rc_my_offered "$change"; then echo "$change"; fi
  done
  awk -F= 'NR == FNR { known[$1] = 1; next } !($1 in known) { print $1 "-" }' "$rc_my_journal.before" "$rc_my_journal.after"
}

rc_my_all_offered() {
  local change
  for change in "$@"; do
    rc_my_satisfied "$change" && continue
    [ -z "$rc_my_removes" ] || continue
    rc_my_offered "$change" && continue
    echo "$rc_my_package $rc_my_pin cannot be installed any more"
    return 1
  done
}

# Succeeds if the old package versions can be installed. If the change switched repositories, the old sources are
# restored first.
rc_my_can_revert() {
  local lacking
  lacking=$(rc_my_all_offered "$@") && return 0
  rc_my_sources=$(cd "$rc_attempt/before" 2>/dev/null &&
    find etc/apt usr/share/keyrings etc/yum.repos.d etc/pki/rpm-gpg -type f ! -path '*[!A-Za-z0-9_./+-]*' 2>/dev/null)
  if [ -n "$rc_my_sources" ] && rc_my_copy_sources '' "$rc_attempt/sources"; then
    rc_my_use_sources "$rc_attempt/before"
    rc_my_all_offered "$@" >/dev/null && return 0
    rc_my_use_sources "$rc_attempt/sources"
  fi
  echo "$lacking"
  return 1
}

# Copies the package source files in rc_my_sources from one root directory to another.
rc_my_copy_sources() {
  local from_root="$1" to_root="$2" source
  for source in $rc_my_sources; do
    if [ -e "$from_root/$source" ]; then
      mkdir -p "$to_root/${source%/*}" || return 1
      cp -a "$from_root/$source" "$to_root/$source~" || return 1
      mv -f "$to_root/$source~" "$to_root/$source"
    else
      rm -f "$to_root/$source"
    fi || return 1
  done
}

rc_my_use_sources() {
  local root="$1"
  (rc_my_copy_sources "$root" '' && rc_my_refresh_repository '') >&2
}

rc_my_revert_packages() {
  rc_my_revert_transaction "$@" || return 1
  if rc_my_uses_dnf; then rc_my_dnf_finish_revert; fi
}

# Reverses a package transaction. The lists are not refreshed, because that could drop the old versions.
rc_my_revert_transaction() {
  local along automatic
  rc_my_repair='' rc_my_recommends=false rc_my_reverts=yes
  rc_my_locate_journal "$1"
  if [ -s "$rc_my_journal.before" ] && [ ! -s "$rc_my_journal.after" ]; then rc_my_inventory >"$rc_my_journal.after"; fi
  if rc_my_interrupted; then rc_my_finish || return 1; fi
  # Removing a package needs no sources, and that package may have broken them.
  if ! rc_my_uses_dnf && rc_my_sources_broken; then rc_my_limit_sources /dev/null; fi
  along=$(rc_my_reverse_journal)
  rc_my_select "$@" $along
  [ -n "$rc_my_due" ] || return 0
  # Naming a dependency makes apt mark it as manually installed.
  automatic=${rc_my_coming:+$(apt-mark showauto $rc_my_coming 2>/dev/null)}
  if rc_my_try_transaction; then
    [ -z "$automatic" ] || apt-mark auto $automatic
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
