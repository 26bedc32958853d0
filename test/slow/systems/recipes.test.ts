import { readFileSync } from "node:fs";
import { afterAll, beforeAll, expect, it } from "vitest";
import { parse } from "yaml";
import { FleetRepository, fleetFile } from "../../fleet/command-line.ts";
import { type Fleet, startFleet } from "../../fleet/fleet.ts";
import { codeBlocks, findExample } from "../../support/docs/code-blocks.ts";

const PACKAGES = [
  "python3-venv",
  "curl",
  "fail2ban",
  "python3-systemd",
  "mariadb-server",
  "logrotate",
  "postfix",
  "libsasl2-modules",
  "ca-certificates",
  "python3-aiosmtpd",
  "restic",
  "acl",
  "locales",
  "e2fsprogs",
  "cron",
];
const PAGES = ["files", "software", "services", "scripts", "system", "disks", "databases"];

/** These examples need the internet, or would change the kernel or clock that nodes share with this machine. */
const NOT_RUN = /package_repository|npm|deploy_key|timesyncd|modprobe|^# roster\//;

const RECIPES = [
  ...PAGES.flatMap((page) => codeBlocks(`docs/guides/${page}.md`)),
  ...codeBlocks("docs/guides/https.md").filter(({ text }) => text.includes("id: self-signed")),
].filter(({ language, text }) => language === "yaml" && !NOT_RUN.test(text));

/** The node has no route out, so it builds the wheel, the program and the package that the recipes name. */
const OFFLINE = `set -e; mkdir -p /srv/wheels/shop-1.0.dist-info; cd /srv/wheels/shop-1.0.dist-info
printf 'Metadata-Version: 2.1\\nName: shop\\nVersion: 1.0\\n' >METADATA; printf 'Wheel-Version: 1.0\\nRoot-Is-Purelib: true\\n' >WHEEL; : >RECORD
cd ..; echo 'print("imported")' >shop.py; python3 -m zipfile -c shop-1.0-py3-none-any.whl shop.py shop-1.0.dist-info
printf '[global]\\nno-index = true\\nfind-links = /srv/wheels\\n' >/etc/pip.conf
mkdir -p /srv/tool/DEBIAN; printf 'Package: tool\\nVersion: 1.2\\nArchitecture: all\\nMaintainer: x\\nDescription: x\\n' >/srv/tool/DEBIAN/control
dpkg-deb -b /srv/tool /srv/tool_1.2.deb >/dev/null
printf '#!/bin/sh\\necho probed\\n' >/srv/probe-1.0
printf '#!/bin/sh\\n[ "$1" = cleanup ] && echo "$PORT" >/srv/cleaned || exec sleep infinity\\n' >/usr/local/bin/shop; chmod +x /usr/local/bin/shop
mkdir /etc/shop; : >/etc/shop/old.bak; : >/etc/old.conf
truncate -s 8M /var/disk.img; : >/srv/fstab; echo unnamed >/etc/hostname; hostname unnamed
echo built`;

/** Starts a proxy that only logs, and a mail relay that demands TLS and a login. Both listen on the node's loopback. */
const SERVERS = `set -e; cd /srv
ln -s /bin/true /usr/local/bin/shop-report
systemd-run -qu proxy -p StandardError=file:/srv/proxy.log python3 -m http.server -b 127.0.0.1 3128
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost -keyout key -out cert
cat cert >>/etc/ssl/certs/ca-certificates.crt
cat >relay.py <<'PYTHON'
import signal, ssl
from aiosmtpd import controller, handlers
tls = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
tls.load_cert_chain("/srv/cert", "/srv/key")
controller.Controller(handlers.Debugging(), hostname="127.0.0.1", port=587, tls_context=tls, auth_required=True,
    auth_callback=lambda _, user, password: (user, password) == (b"shop", b"relayed")).start()
signal.pause()
PYTHON
systemd-run -qu relay -p StandardOutput=file:/srv/relay.log python3 -u /srv/relay.py
echo started`;

/** Nodes share this machine's kernel, so they must not enable swap, and they can reach no other server. */
const STAND_INS: readonly (readonly [RegExp, string])[] = [
  [/nfs-common/g, "mount"],
  [/(What|Type)=(files\..*|nfs)/g, "$1=tmpfs"],
  [/swapon \S+/g, "echo '/swap file' >/srv/swaps"],
  [/\/(?:proc|etc)\/(swaps|fstab)/g, "/srv/$1"],
  [/\/dev\/disk\/by-id\/virtio-data/g, "/var/disk.img"],
  [/-l 2G/g, "-l 1M"],
  [/proxy\.example\.org/g, "127.0.0.1"],
  [/\[smtp\.example\.org\]:587/g, "[localhost]:587\n      smtp_host_lookup = native"],
  [/s3:https:\/\/s3\.example\.org/g, "/var/local"],
  [/, redis-server/g, ""],
  [/age:shop_(db|token)/g, "env:APP_KEY"],
  [/age:smtp_login/g, "env:SMTP_LOGIN"],
  [/age:(backup_password|s3_key)/g, "env:BACKUP_KEY"],
];

const withStandIns = (recipe: string): string =>
  STAND_INS.reduce((text, [real, standIn]) => text.replace(real, standIn), recipe);

const environment = {
  APP_KEY: "firstPassword1",
  BACKUP_KEY: "backupPassword",
  SMTP_LOGIN: "[localhost]:587 shop:relayed",
};

let fleet: Fleet;
let repository: FleetRepository;

const sh = async (command: string): Promise<string> =>
  (await fleet.nodes[0].exec(command, { timeoutMs: 120_000 })).stdout.trim();

async function withLocalDownload(recipe: string): Promise<string> {
  const [url, name] = /https:\/\/example\.org\/(\S+)/.exec(recipe) ?? [];
  if (url === undefined) return recipe;
  return recipe.replace(url, `file:///srv/${name}`).replace(/\w{64}/, await sh(`sha256sum /srv/${name} | cut -c 1-64`));
}

async function succeeds(...words: string[]): Promise<void> {
  const { code, stdout, stderr } = await repository.rollcall(...words);
  expect(code, (stdout + stderr).replace(/\s+/g, " ")).toBe(0);
}

beforeAll(async () => {
  fleet = await startFleet({ id: "recipes", nodes: 1, extraPackages: PACKAGES });
  repository = new FleetRepository(fleet, environment);
  expect(await sh(OFFLINE)).toBe("built");
  expect(await sh(SERVERS)).toBe("started");
});
afterAll(async () => {
  repository?.remove();
  await fleet?.stop();
});

it("the recipes in the guides apply and work on a real node", async () => {
  const recipes = await Promise.all(RECIPES.map(({ text }) => withLocalDownload(withStandIns(text))));
  const declared = recipes.map((text) => parse(text, { schema: "failsafe" })).flatMap((one) => one.resources ?? one);
  // A role declares a service once, below its files, so only the last declaration of each is kept.
  const resources = declared.filter(
    (one, at) =>
      one.type !== "systemd_unit" ||
      at === declared.findLastIndex(({ type, name }) => type === one.type && name === one.name),
  );
  const host = { role: "host", version: "1", description: "Recipes.", resources };
  repository.writeFleet({ host: JSON.stringify(host) });
  repository.write({
    "roster/fleet.yaml": fleetFile()
      .replace(" 10s", " 20s")
      .replace("60s", "180s")
      .replace("APP_KEY", Object.keys(environment).join(", ")),
  });
  repository.commit();
  await succeeds("reconcile");
  expect(await sh("uname -n; date +%Z; /opt/venv/bin/python -c 'import shop'")).toBe("n1\nJST\nimported");
  expect(await sh("su - ops -c 'echo $EDITOR $LANG; locale charmap; ulimit -n'")).toBe("vim en_US.UTF-8\nUTF-8\n4000");
  expect(await sh("probe; dpkg-query -W tool")).toBe("probed\ntool\t1.2");
  expect(await sh("fail2ban-client status sshd")).toContain("Status for the jail: sshd");
  expect(await sh("debconf-show postfix")).toContain("mailname: example.org");
  expect(await sh("findmnt -no FSTYPE /mnt/shared")).toBe("tmpfs");
  expect(await sh("stat -c %a /swap; blkid -po value -s TYPE /swap")).toBe("600\nswap");
});

it("the script has run, the disk is formatted, and the certificate has a private key", async () => {
  expect(await sh("ls /var/cache/warmed; blkid -po value -s LABEL /var/disk.img")).toBe("/var/cache/warmed\ndata");
  expect(await sh("openssl x509 -in /etc/ssl/internal.pem -noout -checkhost internal")).toContain("does match");
  expect(await sh("stat -c %a /etc/ssl/private/internal.key")).toBe("600");
});

it("a new file in the shared directory has the team's group, and the account of the ACL can read it", async () => {
  await sh("echo draft >/srv/team/note");
  expect(await sh("stat -c %G /srv/team/note; runuser -u backup -- cat /srv/team/note")).toBe("editors\ndraft");
  await succeeds("check");
});

it("files are written, linked and deleted as the guide says", async () => {
  expect(await sh("cat /etc/shop/conf.d/main.conf; stat -c '%G %a' /etc/shop/shop.conf")).toBe("workers = 4\nadm 640");
  expect(await sh("ls /etc/shop /etc/old.conf /var/cache/shop-index")).toBe(
    "/var/cache/shop-index\n\n/etc/shop:\nconf.d\nshop.conf",
  );
});

it("the service runs, the drop-in and the mask are in force, and the timer's job gets its variables", async () => {
  expect(await sh("systemctl is-active shop; systemctl is-enabled apt-daily-upgrade.timer")).toBe("active\nmasked");
  expect(await sh("grep 'open files' /proc/$(systemctl show -P MainPID fail2ban)/limits")).toContain("8192");
  expect(await sh("systemctl start cleanup; cat /srv/cleaned")).toBe("3001");
});

it("MariaDB has no anonymous user, and no other account can log in as its root", async () => {
  expect(await sh(`mariadb -Nse "select count(*) from mysql.user where user = ''"`)).toBe("0");
  expect(await sh("runuser -u ops -- mariadb -u root -e 'select 1' 2>&1")).toContain("Access denied");
});

it("logrotate compresses the application's log", async () => {
  await sh("mkdir /var/log/shop; echo old >/var/log/shop/app.log; logrotate -f /etc/logrotate.d/shop");
  expect(await sh("zcat /var/log/shop/app.log.1.gz")).toBe("old");
});

it("apt sends its requests to the proxy", async () => {
  await sh("/usr/lib/apt/apt-helper download-file http://packages.invalid/index /tmp/index");
  expect(await sh("cat /srv/proxy.log")).toContain("GET http://packages.invalid/index");
});

it("mail reaches a relay that demands TLS and a login", async () => {
  await sh("echo 'Subject: relayed' | sendmail ana@mail.invalid");
  const logs = () => sh("cat /srv/relay.log; mailq");
  await expect.poll(logs, { timeout: 60_000 }).toContain("Subject: relayed");
});

it("the database of the recipe accepts only the new password after a rotation", async () => {
  const logIn = (password: string) => sh(`mariadb -u shop -p${password} -Nse 'select database()' shop 2>&1`);
  expect(await logIn("firstPassword1")).toBe("shop");
  environment.APP_KEY = "secondPassword2";
  await succeeds("reconcile");
  expect([await logIn("firstPassword1"), await logIn("secondPassword2")]).toEqual([
    expect.stringContaining("Access denied"),
    "shop",
  ]);
});

it("a packaged database that is marked as the guide says is backed up and restored", async () => {
  const [mark] = /\{ type: directory, path: \/var\/lib\/mysql.*\}/.exec(
    readFileSync("docs/guides/databases.md", "utf8"),
  );
  repository.write({
    "host-roles/backup.yaml": `${withStandIns(findExample("docs/guides/backups.md", "type: backup"))}\nversion: 1\n`,
    "host-roles/db.yaml": `role: db\nversion: 1\ndescription: Data.\nresources: [${mark}]\n`,
  });
  await succeeds("node", "set", "n1", "roles+=backup", "roles+=db");
  repository.commit();
  await succeeds("reconcile");
  await sh("mariadb shop -e 'create table orders as select 7'");
  await succeeds("backup", "role:db");
  expect(await sh("mariadb shop -Nse 'delete from orders; select count(*) from orders'")).toBe("0");
  await succeeds("restore", "role:db", "n1", "--snapshot", "latest", "--reason", "deleted orders");
  expect(await sh("mariadb shop -Nse 'select * from orders'")).toBe("7");
});
