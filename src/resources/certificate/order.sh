# Succeeds if a certificate has exactly the names and settings in rc_my_wanted, and its account. Its age is fresh or any.
rc_my_cert_matches() {
  local source="$1" settings_file="$2" age="$3" found
  found=$(rc_my_cert_read "$source" && rc_my_cert_settings "$settings_file") || return 1
  ! printf '%s\n' "$rc_my_wanted" | grep -qvxF -e "$found" || return 1
  ! printf '%s\n' "$found" | grep -e '^name ' -e '^no-account$' | grep -qvxF -e "$rc_my_wanted" || return 1
  [ "$age" = any ] || ! printf '%s\n' "$found" | grep -qx overdue
}

# NAME WANTED fresh|any CREDENTIALS ARGUMENT...: sets rc_my_wanted, and makes the lineage match it. It orders only if no
# earlier certificate does.
rc_my_cert_obtain() {
  local name="$1" age="$3" credentials="$4" earlier option
  rc_my_wanted=$2
  shift 4
  rc_my_cert_paths "$name"
  case $(rc_my_cert_condition) in
    damaged)
      rc_fail order-failed \
        "certbot's files for $name are damaged; restore them, or remove $rc_my_conf, $rc_my_live and $rc_my_archive"
      return 1
      ;;
    none)
      (umask 077 && mkdir -p -- "$rc_my_shelf") || rc_fail write-failed || return
      : >"$rc_my_shelf/created" || rc_fail write-failed || return
      ;;
    intact)
      ! rc_my_cert_matches "$rc_my_live" "$rc_my_conf" "$age" || return 0
      for earlier in "$rc_my_shelf"/*/; do
        rc_my_cert_matches "$earlier" "$earlier/renewal.conf" fresh || continue
        rc_my_cert_unshelve "$earlier" || rc_fail write-failed
        return
      done
      rc_my_cert_shelve || rc_fail write-failed || return
      # certbot would ignore changed settings.
      set -- "$@" --force-renewal
      ;;
  esac
  while IFS= read -r option; do [ -z "$option" ] || set -- "$@" "$option"; done <<END
$(rc_my_cert_inherited_options)
END
  rc_my_cert_order "$credentials" "$@" && return 0
  if [ "$(rc_my_cert_condition)" = none ]; then
    rm -f -- "$rc_my_shelf/created"
    rmdir -- "$rc_my_shelf" "${rc_my_shelf%/*}" 2>/dev/null
  fi
  return 1
}

# Prints one option a line for what the node has and no declaration covers. An order discards every setting that it does
# not repeat.
rc_my_cert_inherited_options() {
  local entries accounts account kept
  entries=$(rc_my_cert_entries "$rc_my_conf" 2>/dev/null)
  # With several accounts, certbot would ask which one to use.
  accounts=$(rc_my_cert_accounts "$(printf '%s\n' "$rc_my_wanted" | sed -n 's/^server //p')")
  grep -qs '^ *account *=' /etc/letsencrypt/cli.ini ||
    for account in "$accounts/$(rc_my_cert_entry account "$entries")" "$accounts"/*; do
      [ ! -f "$account/private_key.json" ] || { echo "--account=${account##*/}"; break; }
    done
  [ -n "$entries" ] || return 0
  # Older versions do not store the type of the key.
  case $(openssl x509 -in "$rc_my_live/cert.pem" -noout -text) in
    *rsaEncryption*) echo --key-type=rsa ;;
    *) echo --key-type=ecdsa ;;
  esac
  kept='renew_hook|deploy_hook|rsa_key_size|elliptic_curve|reuse_key|preferred_chain|preferred_profile|required_profile'
  # A standalone lineage's hooks stop and start the web server, which must now answer the challenge.
  if [ "$(rc_my_cert_entry authenticator "$entries")" != standalone ] ||
    [ -z "$(rc_my_cert_entry pre_hook "$entries")" ]; then
    kept="pre_hook|post_hook|$kept"
  fi
  printf '%s\n' "$entries" | awk -v kept="^($kept)\$" '
    $1 == "renewalparams" && $2 ~ kept {
      value = substr($0, length($1 $2) + 3)
      option = $2 == "renew_hook" ? "deploy_hook" : $2; gsub(/_/, "-", option)
      if (value !~ /^(False|None)?$/) print "--" option (value == "True" ? "" : "=" value)
    }'
}

# CREDENTIALS ARGUMENT...: runs certbot. Its output may quote the credentials, so it stays out of the step's log.
rc_my_cert_order() {
  local credentials="$1" output="$rc_state/certbot-output" log=/var/log/letsencrypt/letsencrypt.log
  local waited=0 logged status cause
  shift
  [ -z "$credentials" ] || [ -f "$credentials" ] ||
    rc_fail order-failed "$credentials does not exist; declare it as a file with mode 0600" || return
  while :; do
    logged=$(stat -c '%i %s' "$log" 2>/dev/null)
    rc_timed env "PATH=$PATH:/snap/bin" certbot certonly "$@" >"$output" 2>&1
    status=$?
    [ "$status" != 0 ] && [ "$waited" -lt "$rc_timeout" ] || break
    # While the timer's certbot holds the lock, this one ends before it contacts the authority.
    grep -q '^Another instance of Certbot' "$output" || break
    sleep 3
    waited=$((waited + 4))
  done
  if [ "$status" != 0 ]; then
    cause=$({ cat "$output"; echo rc_log; rc_my_cert_new_log "$log" "$logged"; } |
      rc_my_cert_hide_credentials "$credentials" | rc_my_cert_cause)
    rc_fail "${cause%% *}" "${cause#* }"
  fi
  rm -f -- "$output"
  return "$status"
}

# Prints what certbot has logged since its log had this "INODE SIZE". Depending on its configuration, it appends or
# starts a new file.
rc_my_cert_new_log() {
  local log="$1" logged="$2"
  [ "$(stat -c %i "$log" 2>/dev/null)" = "${logged% *}" ] || logged=0
  tail -c "+$((${logged#* } + 1))" "$log" 2>/dev/null
}

# Hides every longer word of the credentials file, except the names of its settings.
rc_my_cert_hide_credentials() {
  local credentials="$1"
  awk -v file="${credentials:-/dev/null}" '
    BEGIN {
      while ((getline line <file) > 0) {
        sub(/^[ \t]*[a-z0-9_:]*dns_[a-z0-9_]+[ \t]*=/, "", line)
        count = split(line, words, "[^A-Za-z0-9+/_.-]+")
        for (at = 1; at <= count; at++) if (length(words[at]) >= 6) secrets[words[at]] = 1
      }
    }
    {
      for (secret in secrets) {
        shown = ""
        while ((at = index($0, secret)) > 0) { shown = shown substr($0, 1, at - 1) "***"; $0 = substr($0, at + length(secret)) }
        $0 = shown $0
      }
      print
    }'
}

# Reads certbot's output, the line rc_log and its log, and prints a failure code and the cause in one line. Some versions
# crash while they report the authority's answer, which is then only in the log.
rc_my_cert_cause() {
  awk -v is_dns="$rc_my_is_dns" '
    function short(text) { if (length(text) > 300) { text = substr(text, 1, 300); sub(/ [^ ]*$/, " ...", text) } return text }
    function advice(type) {
      if (type == "dns") return "check the DNS records of the name"
      if (type == "caa") return "allow this authority in the CAA record"
      if (type == "connection") return "check that DNS points to this node, also for IPv6, and that port 80 is open"
      if (type != "unauthorized") return ""
      if (is_dns) return "check that the plugin updates the public zone, or increase dns.wait"
      return "check that DNS points to this node, and that it serves /.well-known/acme-challenge/ from the webroot"
    }
    $0 == "rc_log" { in_log = 1; next }
    in_log {
      if (match($0, /"type": *"urn:ietf:params:acme:error:[A-Za-z]+/)) { error = substr($0, RSTART, RLENGTH); sub(/.*:/, "", error) }
      if (error != "" && match($0, /"detail": *"([^"\\]|\\.)*/)) {
        if (error != "badNonce" && answer_type != "rateLimited") {
          answer_type = error; answer = substr($0, RSTART, RLENGTH); sub(/^"detail": *"/, "", answer); gsub(/\\"/, "\"", answer)
        }
        error = ""
      }
      if (tolower($1) == "retry-after:") { retry = $0; sub(/^[^:]*: */, "", retry); sub(/\r/, "", retry) }
      next
    }
    { value = $0; sub(/^ *[A-Za-z]+: */, "", value) }
    $1 == "Domain:" || $1 == "Identifier:" { domain = value; next }
    $1 == "Type:" { type = value; next }
    $1 == "Detail:" { if (++failed == 1) { first = domain ": " short(value); first_type = type } else others = others " " domain; next }
    /^(Saving debug log|Ask for help|Account registered|Requesting a cert|Renewing an existing|Waiting [0-9]|- - -| *$)/ { next }
    { said = said (said == "" ? "" : " ") $0 }
    END {
      if (answer_type == "rateLimited") {
        if (retry != "" && tolower(answer) !~ /retry after/) answer = short(answer) "; retry after " retry (retry ~ /^[0-9]+$/ ? " seconds" : "")
        else answer = short(answer)
        print "rate-limited " answer
      } else if (failed) {
        print "order-failed " first (others == "" ? "" : "; also failed:" short(others)) (advice(first_type) == "" ? "" : "; " advice(first_type))
      } else if (answer != "") print "order-failed " short(answer)
      else print "order-failed " short(said == "" ? "certbot failed; see /var/log/letsencrypt/letsencrypt.log" : said)
    }'
}
