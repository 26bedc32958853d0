# Fails if the first apply would change the password with which the clients of $NAME log in.
set +e
[ ! -e /usr/local/bin/postgresql-ensure ] || exit 0
stored=$(echo "select rolpassword from pg_authid where rolname = :'name'" | runuser -u postgres -- psql -XwAt -v "name=$NAME" postgres 2>/dev/null)
[ -n "$stored" ] || exit 0
[ "$stored" != "md5$(printf %s "$PGPASSWORD$NAME" | md5sum | cut -c 1-32)" ] || exit 0
{% include 'verifies-password.sh' %}

printf '%s\n' "$stored" | verifies_password || {
  echo "The user $NAME has another password, so its clients would be locked out. Store the present one in its secret, and rotate it later"
  exit 1
}
