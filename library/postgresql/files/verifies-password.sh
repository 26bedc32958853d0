# Succeeds if standard input is a SCRAM verifier of $PGPASSWORD. A login would prove nothing, because pg_hba.conf may
# trust or refuse any password. PostgreSQL's own packages depend on Perl.
verifies_password() {
  perl -MDigest::SHA=hmac_sha256 -MMIME::Base64 -MUnicode::Normalize=NFKC -e '
    my ($rounds, $salt, $server_key) = <STDIN> =~ /^SCRAM-SHA-256\$(\d+):(.+)\$.+:(.+)/ or exit 1;
    # The server normalizes a password, unless it has characters that SCRAM prohibits.
    my $normalized = $ENV{PGPASSWORD};
    utf8::encode($normalized = NFKC($normalized)) if utf8::decode($normalized);
    for my $password ($ENV{PGPASSWORD}, $normalized) {
      my $key = my $block = hmac_sha256(decode_base64($salt) . pack("N", 1), $password);
      $key ^= $block = hmac_sha256($block, $password) for 2 .. $rounds;
      exit 0 if hmac_sha256("Server Key", $key) eq decode_base64($server_key);
    }
    exit 1'
}
