# SOURCE SETTINGS_FILE WANTED fresh|any: succeeds if a certificate has exactly the wanted names, the wanted settings and its account.
rc_my_cert_matches() {
  rc_my_found=$(rc_my_cert_read "$1" && rc_my_cert_settings "$2") || return 1
  ! printf '%s\n' "$3" | grep -qvxF -e "$rc_my_found" &&
    ! printf '%s\n' "$rc_my_found" | grep -e '^name ' -e '^no-account$' | grep -qvxF -e "$3" &&
    { [ "$4" = any ] || ! printf '%s\n' "$rc_my_found" | grep -qx overdue; }
}

# NAME WANTED fresh|any CREDENTIALS ARGUMENT...: makes the lineage match. It orders only if no earlier certificate does.
rc_my_cert_obtain() {
  rc_my_cert_paths "$1"
  rc_my_wanted=$2 rc_my_age=$3 rc_my_credentials=$4
  shift 4
  case $(rc_my_cert_condition) in
    damaged)
      rc_fail order-failed "certbot's files for $rc_my_lineage are damaged; restore them, or remove $rc_my_conf, $rc_my_live and $rc_my_archive"
      return 1
      ;;
    none)
      (umask 077 && mkdir -p -- "$rc_my_shelf") && : >"$rc_my_shelf/created" || { rc_fail write-failed; return 1; }
      ;;
    intact)
      ! rc_my_cert_matches "$rc_my_live" "$rc_my_conf" "$rc_my_wanted" "$rc_my_age" || return 0
      for rc_my_earlier in "$rc_my_shelf"/*/; do
        rc_my_cert_matches "$rc_my_earlier" "$rc_my_earlier/renewal.conf" "$rc_my_wanted" fresh || continue
        rc_my_cert_unshelve "$rc_my_earlier" || rc_fail write-failed
        return
      done
      rc_my_cert_shelve || { rc_fail write-failed; return 1; }
      # certbot would ignore changed settings.
      set -- "$@" --force-renewal
      ;;
  esac
  while IFS= read -r rc_my_option; do [ -z "$rc_my_option" ] || set -- "$@" "$rc_my_option"; done <<END
$(rc_my_cert_inherited_options)
END
  rc_my_cert_order "$@" && return 0
  [ "$(rc_my_cert_condition)" != none ] || { rm -f -- "$rc_my_shelf/created"; rmdir -- "$rc_my_shelf" "${rc_my_shelf%/*}" 2>/dev/null; }
  return 1
}

# Prints one option a line for what the node has and no declaration covers. An order discards every setting that it does not repeat.
rc_my_cert_inherited_options() {
  rc_my_entries=$(rc_my_cert_entries "$rc_my_conf" 2>/dev/null)
  # With several accounts, certbot would ask which one to use.
  rc_my_accounts=$(rc_my_cert_accounts "$(printf '%s\n' "$rc_my_wanted" | sed -n 's/^server //p')")
  grep -qs '^ *account *=' /etc/letsencrypt/cli.ini ||
    for rc_my_account in "$rc_my_accounts/$(rc_my_cert_entry account)" "$rc_my_accounts"/*; do
      [ ! -f "$rc_my_account/private_key.json" ] || { echo "--account=${rc_my_account##*/}"; break; }
    done
  [ -n "$rc_my_entries" ] || return 0
  # Older versions do not store the type of the key.
  case $(openssl x509 -in "$rc_my_live/cert.pem" -noout -text) in *rsaEncryption*) echo --key-type=rsa ;; *) echo --key-type=ecdsa ;; esac
  # A standalone lineage's hooks stop and start the web server, which must now answer the challenge.
  rc_my_around='pre_hook|post_hook|'
  [ "$(rc_my_cert_entry authenticator)" != standalone ] || [ -z "$(rc_my_cert_entry pre_hook)" ] || rc_my_around=''
  printf '%s\n' "$rc_my_entries" | awk -v kept="^(${rc_my_around}renew_hook|deploy_hook|rsa_key_size|elliptic_curve|reuse_key|preferred_chain|preferred_profile|required_profile)\$" '
    $1 == "renewalparams" && $2 ~ kept {
      value = substr($0, length($1 $2) + 3)
      option = $2 == "renew_hook" ? "deploy_hook" : $2; gsub(/_/, "-", option)
      if (value !~ /^(False|None)?$/) print "--" option (value == "True" ? "" : "=" value)
    }'
}

# ARGUMENT...: runs certbot. Its output may quote the credentials, so it stays out of the step's log.
rc_my_cert_order() {
  if [ -n "$rc_my_credentials" ] && [ ! -f "$rc_my_credentials" ]; then
    rc_fail order-failed "$rc_my_credentials does not exist; declare it as a file with mode 0600"
    return 1
  fi
  rc_my_output=$rc_state/certbot-output rc_my_log=/var/log/letsencrypt/letsencrypt.log rc_my_waited=0
  while :; do
    rc_my_logged=$(stat -c '%i %s' "$rc_my_log" 2>/dev/null)
    rc_timed env "PATH=$PATH:/snap/bin" certbot certonly "$@" >"$rc_my_output" 2>&1
    rc_my_status=$?
    # While the timer's certbot holds the lock, this one ends before it contacts the authority.
    [ "$rc_my_status" != 0 ] && [ "$rc_my_waited" -lt "$rc_timeout" ] && grep -q '^Another instance of Certbot' "$rc_my_output" || break
    sleep 3
    rc_my_waited=$((rc_my_waited + 4))
  done
  if [ "$rc_my_status" != 0 ]; then
    rc_my_cause=$({ cat "$rc_my_output"; echo rc_log; rc_my_cert_new_log; } | rc_my_cert_hide_credentials | rc_my_cert_cause)
    rc_fail "${rc_my_cause%% *}" "${rc_my_cause#* }"
  fi
  rm -f -- "$rc_my_output"
  return "$rc_my_status"
}

# Prints what the last run of certbot has logged. Depending on its configuration, it appends or starts a new file.
rc_my_cert_new_log() {
  [ "$(stat -c %i "$rc_my_log" 2>/dev/null)" = "${rc_my_logged% *}" ] || rc_my_logged=0
  tail -c "+$((${rc_my_logged#* } + 1))" "$rc_my_log" 2>/dev/null
}

# Hides every longer word of the credentials file, except the names of its settings.
rc_my_cert_hide_credentials() {
  awk -v file="${rc_my_credentials:-/dev/null}" '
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
