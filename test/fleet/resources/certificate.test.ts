// One node runs real certbot and nginx against Pebble and bind9. The tests depend on their order.
import { afterAll, beforeAll, expect, it } from "vitest";
import { AUTHORITY, DNS_KEY, startAuthority, startShortLivedAuthority } from "../authority.ts";
import { FAILING, RoleFleet } from "../role-fleet.ts";

let host: RoleFleet;

beforeAll(async () => {
  host = await RoleFleet.start("certificate");
  await startAuthority(host.node, { validates: true });
  const { repository, environment } = host.fleet;
  const settings = repository.read("roster/fleet.yaml").replace("health_wait: 100ms", "$&, health_timeout: 100ms");
  repository.write({ "roster/fleet.yaml": `${settings}secrets: { env: [DNS_KEY] }\n` });
  environment.DNS_KEY = DNS_KEY;
}, 900_000);
afterAll(() => host?.fleet.stop());

const step = (title: string, test: () => Promise<void>): void => it(title, test, 300_000);

/** 127.0.0.2 stands for another machine, nothing listens on 127.0.0.3, and port 14001 is Pebble with a rate limit. */
const NGINX = `events {}
pid /run/nginx.pid;
http {
  server { listen 127.0.0.1:80; root /var/www/acme; }
  server { listen 127.0.0.2:80; return 404; }
  server {
    listen 127.0.0.1:14001 ssl;
    ssl_certificate /opt/pebble/api.crt;
    ssl_certificate_key /opt/pebble/key.pem;
    proxy_set_header Host $http_host;
    location / { proxy_pass https://127.0.0.1:14000; }
    location /order-plz {
      default_type application/problem+json;
      return 429 '{"type": "urn:ietf:params:acme:error:rateLimited", "detail": "too many certificates, retry after 2031-01-02 03:04:05 UTC"}';
    }
  }
  server {
    listen 127.0.0.1:443 ssl;
    ssl_certificate /etc/ssl/rollcall/shop/fullchain.pem;
    ssl_certificate_key /etc/ssl/rollcall/shop/privkey.pem;
    return 200 shop;
  }
}
`;

const certificate = (name: string, domains: readonly string[], keys: object = { webroot: "/var/www/acme" }) => ({
  type: "certificate",
  name,
  domains,
  server: AUTHORITY,
  reloads: ["nginx.service"],
  ...keys,
});

const site = (domains: readonly string[], ...more: readonly object[]) => [
  { type: "package", names: ["nginx", "certbot", "python3-certbot-dns-rfc2136"] },
  certificate("shop", domains),
  ...more,
  { type: "file", path: "/etc/nginx/nginx.conf", content: NGINX, restarts: ["nginx.service"] },
  { type: "systemd_unit", name: "nginx.service", state: "started", enabled: true },
];

const ONE = ["shop.test"];
const TWO = ["shop.test", "www.shop.test"];
/** A health check is the only thing that can fail after the order. */
const FAILS_AT_THE_END = { health: ["test -e /srv/never"] };

const orders = async (): Promise<number> => Number(await host.sh("grep -c 'Added order' /run/pebble.log"));
const describeCertificate =
  "openssl x509 -noout -serial -ext subjectAltName | grep -o 'serial=.*\\|DNS:[^,]*' | sort | xargs";
const renewed = (name = "shop") => host.sh(`</etc/letsencrypt/live/${name}/cert.pem ${describeCertificate}`);

/** Returns the names and the serial number that a client gets, if it trusts Pebble's root. nginx reloads in the background. */
async function expectServed(expected: string): Promise<void> {
  const connect =
    "openssl s_client -connect 127.0.0.1:443 -CAfile /opt/pebble/root.pem -verify_return_error </dev/null";
  await expect
    .poll(() => host.sh(`${connect} 2>/dev/null | ${describeCertificate}`), { timeout: 60_000 })
    .toBe(expected);
}

/** Runs the service that the timer starts, with a certificate that is due. */
async function renewByTimer(): Promise<void> {
  await host.sh(`sed -i '1i renew_before_expiry = 100 days' /etc/letsencrypt/renewal/shop.conf
systemctl start certbot.service; sed -i '/^renew_before_expiry/d' /etc/letsencrypt/renewal/shop.conf`);
}

async function expectNoDrift(): Promise<void> {
  const { code, text } = await host.rollcall("audit");
  expect(code, text).toBe(0);
}

step("a rollback of the first certificate removes the certificates' directory only if it was new", async () => {
  await host.fails(site(ONE, FAILING), "rolled-back");
  expect(await host.sh("find /etc/ssl -path '*/rollcall*'")).toBe("");
  await host.sh("mkdir /etc/ssl/rollcall");
  await host.fails(site(ONE, FAILING), "rolled-back");
  expect(await host.sh("find /etc/ssl -path '*/rollcall*'")).toBe("/etc/ssl/rollcall");
  await host.sh("rmdir /etc/ssl/rollcall");
});

step("a fresh node serves an issued certificate after one run, and a second run orders nothing", async () => {
  await host.applies(site(ONE));
  expect(await renewed()).toMatch(/^DNS:shop.test serial=/);
  await expectServed(await renewed());
  expect(await host.sh("stat -Lc '%a %U' /etc/ssl/rollcall/shop/privkey.pem")).toBe("640 root");
  expect(await host.rollcall("apply")).toMatchObject({ code: 0 });
  expect(await orders()).toBe(1);
});

step("a rollback restores the earlier names, and the corrected change orders nothing", async () => {
  const first = await renewed();
  await host.fails(site(TWO), "rolled-back", FAILS_AT_THE_END);
  await expectServed(first);
  expect(await renewed()).toBe(first);
  expect(await orders()).toBe(2);
  await host.applies(site(TWO));
  expect(await renewed()).toMatch(/^DNS:shop.test DNS:www.shop.test serial=/);
  await expectServed(await renewed());
  expect(await orders()).toBe(2);
});

step("a renewal by the timer reaches nginx, is not drift, and shows its date", async () => {
  const before = await renewed();
  await renewByTimer();
  expect(await renewed()).toMatch(/^DNS:shop.test DNS:www.shop.test serial=/);
  expect(await renewed()).not.toBe(before);
  await expectServed(await renewed());
  await expectNoDrift();
  const end = await host.sh(
    `date +%s -d "$(openssl x509 -in /etc/letsencrypt/live/shop/cert.pem -noout -enddate | cut -d= -f2)"`,
  );
  expect((await host.rollcall("metrics")).text).toContain(`name="shop"} ${end} `);
});

step(
  "a reload that fails after a renewal, and a stopped timer, are drift that apply repairs without an order",
  async () => {
    const said = await host.sh(`cp /etc/nginx/nginx.conf /run/good.conf; echo broken >>/etc/nginx/nginx.conf
! RENEWED_LINEAGE=/etc/letsencrypt/live/shop /etc/letsencrypt/renewal-hooks/deploy/rollcall-shop 2>&1
cp /run/good.conf /etc/nginx/nginx.conf; systemctl -q disable --now certbot.timer`);
    expect(said).toMatch(/nginx.service did not reload.*unexpected end of file.*$/);
    expect(await host.sh("cat /etc/ssl/rollcall/shop/reload-due")).toMatch(/^issued-/);
    const before = await orders();
    expect(await host.rollcall("audit")).toMatchObject({
      code: 1,
      text: expect.stringMatching(/not-reloaded, renewal-off/),
    });
    expect(await host.rollcall("apply")).toMatchObject({ code: 0 });
    expect(await host.sh("systemctl is-enabled certbot.timer; systemctl is-active certbot.timer")).toBe(
      "enabled\nactive",
    );
    expect(await orders()).toBe(before);
  },
);

step("a masked renewal service is drift, and the repair names it", async () => {
  await host.sh("systemctl -q mask certbot.service");
  expect(await host.rollcall("audit")).toMatchObject({ code: 1, text: expect.stringContaining("renewal-off") });
  expect((await host.rollcall("apply")).text).toContain("certbot.service is masked");
  await host.sh("systemctl -q unmask certbot.service");
  expect(await host.rollcall("apply")).toMatchObject({ code: 0 });
});

for (const [domain, cause] of [
  ["elsewhere.test", /elsewhere\.test: .*404.*check that DNS points to this node, and/],
  ["closed.test", /closed\.test: .*connection refused.*port 80 is open/],
] as const)
  step(`a failed order for ${domain} names its cause, keeps the certificate, and is not repeated`, async () => {
    const [before, served] = [await orders(), await renewed()];
    await host.fails(site([...TWO, domain]), cause);
    expect(await host.rollcall("reconcile")).toMatchObject({ code: 1 });
    expect(await orders()).toBe(before + 1);
    await expectServed(served);
  });

step("a rate limit is reported with its time, and leaves nothing behind", async () => {
  const limited = certificate("limited", ["more.shop.test"], {
    webroot: "/var/www/acme",
    server: "https://localhost:14001/dir",
  });
  await host.fails(site(TWO, limited), "rate-limited: too many certificates, retry after 2031-01-02 03:04:05 UTC");
  expect(await host.sh("find /etc/letsencrypt /etc/ssl/rollcall -name '*limited*'")).toBe("");
});

const CREDENTIALS = "/etc/letsencrypt/dns.ini";
const wildcard = (line: string) => [
  {
    type: "file",
    path: CREDENTIALS,
    mode: "0600",
    template: true,
    content: `dns_rfc2136_server = 127.0.0.1\ndns_rfc2136_port = 5353\ndns_rfc2136_name = certbot\n${line}\n`,
  },
  certificate("all", ["*.wild.test"], { dns: { plugin: "rfc2136", credentials: CREDENTIALS, wait: "1s" } }),
];

step("a wildcard is issued through bind9, and the secret is in no output, even from a malformed line", async () => {
  const secret = "{{ key }}";
  const keys = { vars: { key: { secret_ref: "env:DNS_KEY" } } };
  host.merge(site(TWO, ...wildcard(`dns_rfc2136_secret ${secret}`)), keys);
  const failed = await host.rollcall("reconcile");
  expect(failed.text).toMatch(/order-failed: Error parsing credentials/);
  host.merge(site(TWO, ...wildcard(`dns_rfc2136_secret = ${secret}\ndns_rfc2136_algorithm = HMAC-SHA512`)), keys);
  const applied = await host.rollcall("reconcile");
  expect(applied.code, applied.text).toBe(0);
  expect(await host.sh(`</etc/ssl/rollcall/all/combined.pem ${describeCertificate}`)).toMatch(/^DNS:\*\.wild\.test /);
  expect(failed.text + applied.text + (await host.rollcall("history")).text).not.toContain(DNS_KEY.slice(0, 12));
});

step(
  "an existing lineage is adopted without an order, keeps its key and hook with a new name, and renews once it is removed",
  async () => {
    await host.sh(
      `certbot certonly -qn --server ${AUTHORITY} --cert-name old --webroot -w /var/www/acme/ -d old.shop.test \\
--key-type rsa --rsa-key-size 3072 --reuse-key --deploy-hook 'echo ran, once >>/run/old-hook'`,
    );
    const before = await orders();
    await host.applies(site(TWO, certificate("old", ["OLD.shop.test"])));
    expect(await host.sh(`</etc/ssl/rollcall/old/fullchain.pem ${describeCertificate}`)).toBe(await renewed("old"));
    expect(await host.sh("ls /etc/ssl/rollcall/old")).not.toContain("placeholder");
    expect(await orders()).toBe(before);
    const key = await host.sh("cat /etc/ssl/rollcall/old/privkey.pem");
    await host.applies(site(TWO, certificate("old", ["old.shop.test", "new.shop.test"])));
    expect(await host.sh("cat /etc/ssl/rollcall/old/privkey.pem")).toBe(key);
    expect(await host.sh("cat /run/old-hook")).toBe("ran, once\nran, once");
    await host.applies(site(TWO, ...["old", "all"].map((name) => ({ type: "certificate", name, state: "absent" }))));
    expect(await host.sh("ls /etc/ssl/rollcall; cd /etc/letsencrypt/renewal; grep autorenew *.conf")).toBe(
      "shop\nall.conf:autorenew = False",
    );
  },
);

step(
  "after certbot's files and the current link are lost, services get the issued copy and no placeholder",
  async () => {
    const served = await renewed();
    await host.sh("rm /etc/ssl/rollcall/shop/current /etc/letsencrypt/live/shop/fullchain.pem");
    const before = await orders();
    const { code, text } = await host.rollcall("apply");
    expect([code, text]).toEqual([1, expect.stringContaining("lineage-damaged")]);
    expect(await host.sh(`</etc/ssl/rollcall/shop/fullchain.pem ${describeCertificate}`)).toBe(served);
    expect(await orders()).toBe(before);
  },
);

step("another server orders again, and near the expiry the audit fails while other changes still apply", async () => {
  await host.sh("cd /etc/letsencrypt/live/shop; ln -s $(readlink cert.pem | sed s/cert/fullchain/) fullchain.pem");
  const server = await startShortLivedAuthority(host.node, 4);
  const resources = site(TWO).with(1, certificate("shop", TWO, { webroot: "/var/www/acme", server }));
  await host.applies(resources);
  await host.sh("while openssl x509 -in /etc/ssl/rollcall/shop/cert.pem -noout -checkend 0; do sleep 1; done");
  expect(await host.rollcall("audit")).toMatchObject({
    code: 1,
    text: expect.stringMatching(/certificate shop on n1 is valid until .*, and was not renewed in time/),
  });
  const expired = await renewed();
  await host.applies([...resources, { type: "file", path: "/srv/other", content: "x" }]);
  expect(await renewed()).toBe(expired);
});
