import { offerDebianPackages } from "../slow/debian-packages.ts";
import type { FleetNode } from "./fleet-node.ts";

/** The ACME directory of the Pebble that runs on the node itself. */
export const AUTHORITY = "https://localhost:14000/dir";

/** One list for all tests, so that the packages are downloaded once. */
const PACKAGES = ["pebble", "certbot", "nginx", "bind9", "python3-certbot-dns-rfc2136"];

/** The key with which certbot may update the zone `test`. */
export const DNS_KEY = "c2VjcmV0LW9mLXRoZS16b25lLWZvci10ZXN0cy1vbmx5";

/** bind9 answers only for `test`, where every name points to the node, except for those that tests need to fail. */
const START_DNS = `mkdir /var/cache/bind/test; cd /var/cache/bind/test
cat >named.conf <<'END'
options { directory "/var/cache/bind/test"; listen-on port 5353 { 127.0.0.1; }; listen-on-v6 { none; };
  recursion no; dnssec-validation no; notify no; pid-file none; };
controls { };
key certbot { algorithm hmac-sha512; secret "${DNS_KEY}"; };
zone "test" { type primary; file "zone"; allow-update { key certbot; }; };
END
cat >zone <<'END'
$TTL 1
@ SOA ns admin 1 1 1 1 1
@ NS ns
ns A 127.0.0.1
shop A 127.0.0.1
*.shop A 127.0.0.1
elsewhere A 127.0.0.2
closed A 127.0.0.3
END
systemd-run -q -u test-dns named -f -c "$PWD/named.conf"`;

/** Pebble would otherwise sleep, reject nonces and reuse validations at random. */
const FAST = "-E PEBBLE_VA_NOSLEEP=1 -E PEBBLE_WFE_NONCEREJECT=0 -E PEBBLE_AUTHZREUSE=0";

function startPebble(environment: string, options: string, seconds = 7_776_000): string {
  return `mkdir /opt/pebble; cd /opt/pebble
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=localhost \\
  -addext subjectAltName=DNS:localhost -keyout key.pem -out api.crt 2>/dev/null
cat api.crt >>/etc/ssl/certs/ca-certificates.crt; cp api.crt /usr/local/share/ca-certificates/
echo '{"pebble":{"listenAddress":"127.0.0.1:14000","managementListenAddress":"127.0.0.1:15000",
"certificate":"api.crt","privateKey":"key.pem","httpPort":80,"certificateValidityPeriod":${seconds}}}' >pebble.json
systemd-run -q -u pebble -p WorkingDirectory=/opt/pebble -p StandardOutput=append:/run/pebble.log \\
  ${FAST} ${environment} pebble -config pebble.json ${options}
curl -sf --retry 30 --retry-delay 1 --retry-connrefused -o root.pem https://localhost:15000/roots/0`;
}

/** Returns a script that starts an installed Pebble, which accepts every challenge. Its certificates last for these seconds. */
export function trustingAuthority(seconds?: number): string {
  return startPebble("-E PEBBLE_VA_ALWAYS_VALID=1", "", seconds);
}

/** Starts a second Pebble beside the first, whose certificates last for these seconds. Returns its ACME directory. */
export async function startShortLivedAuthority(node: FleetNode, seconds: number): Promise<string> {
  await node.exec(`cd /opt/pebble; sed 's/14000/14002/; s/15000/15002/; s/7776000/${seconds}/' pebble.json >short.json
systemd-run -q -p WorkingDirectory=/opt/pebble ${FAST} pebble -config short.json -dnsserver 127.0.0.1:5353
curl -sf --retry 30 --retry-delay 1 --retry-connrefused https://localhost:14002/dir`);
  return "https://localhost:14002/dir";
}

/**
 * Starts an ACME authority on the node. With `validates`, it checks challenges through its own DNS server, and certbot and
 * nginx are left for a role to install. Otherwise it accepts every challenge, and certbot is installed.
 */
export async function startAuthority(node: FleetNode, { validates }: { readonly validates: boolean }): Promise<void> {
  await offerDebianPackages([node], PACKAGES);
  const install = (names: string) =>
    `apt-get -qq update; apt-get -qq install --no-install-recommends ${names} >/dev/null`;
  const script = validates
    ? [
        "systemctl -q mask named.service",
        install("pebble bind9"),
        START_DNS,
        startPebble("", "-dnsserver 127.0.0.1:5353"),
      ]
    : [
        install("pebble certbot"),
        // A renewal run at a random time would show up in snapshots.
        "systemctl stop certbot.timer; rm /etc/apt/sources.list.d/debian.list",
        trustingAuthority(),
      ];
  const { code, stdout, stderr } = await node.exec(`set -e\n${script.join("\n")}`, { timeoutMs: 300_000 });
  if (code !== 0) throw new Error(`the authority did not start: ${stderr}${stdout}`);
}
