import { afterAll, beforeAll, expect, it } from "vitest";
import { FAILING, RoleFleet } from "../role-fleet.ts";
import { CONTRACT_PACKAGES } from "./catalogue-contract.ts";

let host: RoleFleet;

const SETUP = `set -e; umask 022; mkdir -p /srv/in/app; cd /srv/in/app; git init -q
for v in 1 2; do
  echo $v >main; echo same >conf; tar -czf ../v$v main conf
  git add -A; git -c user.name=t -c user.email=t@example.org commit -qm $v; git tag v$v
done`;

beforeAll(async () => {
  host = await RoleFleet.start("copies", CONTRACT_PACKAGES);
  await host.sh(SETUP);
}, 600_000);

afterAll(() => host?.fleet.stop());

const file = (path: string, content: string) => ({ type: "file", path, content });
const twoFiles = (first: string) => [file("/etc/a", first), file("/etc/b", "b")];
const everyCopy = () =>
  host.sh("find /var/lib/rollcall/saved -type f 2>/dev/null | cut -d/ -f7- | LC_ALL=C sort | xargs");
const forgetCopies = () => host.sh("rm -rf /var/lib/rollcall/saved");

/** Reads the copy that the text names for this path. */
function copyOf(path: string, text: string): Promise<string> {
  const [, copy] =
    new RegExp(`${path}(?: \\(not written by rollcall\\))? as (/var/lib/rollcall/saved/[^\\s,;]+)`).exec(text) ?? [];
  expect(copy, text).toBeDefined();
  return host.sh(`cat ${copy}`);
}

async function reconciled(resources: readonly object[]): Promise<string> {
  host.merge(resources);
  const { code, text } = await host.rollcall("reconcile");
  expect(code, text).toBe(0);
  return text;
}

it("no backup is saved of content that rollcall wrote itself, even after a rollback", async () => {
  await host.applies(twoFiles("1"));
  await host.fails([...twoFiles("2"), FAILING], "rolled-back");
  await host.applies(twoFiles("3"));
  expect(await everyCopy()).toBe("");
});

it("an overwritten manual edit is saved for root only, and the result and the log give its path", async () => {
  await host.sh("echo night >/etc/b");
  const text = await reconciled(twoFiles("4"));
  expect(await copyOf("manual edit of /etc/b", text)).toBe("night");
  expect(await copyOf("manual edit of /etc/b", (await host.rollcall("history")).text)).toBe("night");
  expect(await host.sh("cat /etc/b")).toBe("b");
  expect(await everyCopy()).toBe("etc/b");
  expect(await host.sh("find /var/lib/rollcall/saved /var/lib/rollcall/written -perm /077 -o ! -user root")).toBe("");
});

it("a file reverted by hand counts as a manual edit, and its backup is listed by apply --json", async () => {
  await host.sh("printf 3 >/etc/a; touch -d '+1 minute' /etc/a");
  const [{ saved }] = JSON.parse((await host.fleet.repository.rollcall("apply", "--json")).stdout).outcomes;
  expect(saved).toEqual([{ path: "/etc/a", manual_edit: true, copy: expect.any(String), skipped: null }]);
  expect(await host.sh(`cat ${saved[0].copy}`)).toBe("3");
});

it("apply reports when an overwritten manual edit was too large to save", async () => {
  await forgetCopies();
  await host.sh("truncate -s 11M /etc/b");
  expect((await host.rollcall("apply")).text).toContain("did not save the manual edit of /etc/b (too large to keep");
  expect(await everyCopy()).toBe("");
});

it("no file is overwritten when the backup of a manual edit cannot be written", async () => {
  await host.sh("echo night >/etc/b; touch /var/lib/rollcall/saved");
  await host.fails(twoFiles("5"), "no copy of /etc/b could be saved");
  expect(await host.sh("cat /etc/a /etc/b")).toBe("4night");
  await forgetCopies();
});

it("backups of manual edits are kept for the last 20 runs", async () => {
  await host.sh(
    "for n in $(seq 25); do mkdir -p /var/lib/rollcall/saved/old-$n; touch -d @$n /var/lib/rollcall/saved/old-$n; done",
  );
  expect(await copyOf("/etc/b", await reconciled(twoFiles("6")))).toBe("night");
  expect(await host.sh("cd /var/lib/rollcall/saved; ls | wc -l; ls -tr | head -n 1")).toBe("20\nold-7");
});

it("an overwritten file is backed up on a node last managed by an earlier release", async () => {
  await host.sh("rm /var/lib/rollcall/written; echo earlier >/etc/b");
  expect(await copyOf("existing /etc/b", (await host.rollcall("apply")).text)).toBe("earlier");
});

it("a file that the rollback of its first change restored is saved again, and not called a manual edit", async () => {
  await host.sh("echo found >/etc/c");
  await host.fails([...twoFiles("6"), file("/etc/c", "1"), FAILING], "rolled-back");
  expect(await copyOf("existing /etc/c", await reconciled([...twoFiles("6"), file("/etc/c", "2")]))).toBe("found");
  await host.sh("echo night >/etc/c");
  expect(await copyOf("manual edit of /etc/c", (await host.rollcall("apply")).text)).toBe("night");
});

it("every resource type that overwrites content backs up manual edits, and nothing else", async () => {
  const sha256 = (name: string) => host.sh(`sha256sum </srv/in/${name} | cut -c-64`);
  const key = await host.sh("ssh-keygen -q -t ed25519 -N '' -f /srv/in/key; cat /srv/in/key.pub");
  const role = async (version: string) => [
    { type: "env", path: "/etc/app.env", vars: { A: version } },
    { type: "line", path: "/etc/lines", create: "true", match: "^a=", line: `a=${version}` },
    { type: "block", name: "app", path: "/etc/blocks", create: "true", content: `${version}\n` },
    { type: "cron", name: "job", schedule: "0 1 * * *", run: `echo ${version}` },
    { type: "user", name: "ann", authorized_keys: [key] },
    { type: "download", url: `file:///srv/in/${version}`, sha256: await sha256(version), path: "/opt/file" },
    {
      type: "download",
      url: `file:///srv/in/${version}`,
      sha256: await sha256(version),
      path: "/opt/tar",
      unpack: "true",
    },
    {
      type: "git",
      repo: "/srv/in/app",
      path: "/opt/git",
      commit: await host.sh(`git -C /srv/in/app rev-parse ${version}`),
    },
    { type: "line", path: "/opt/tar/main", match: "^[0-9]", line: "declared" },
  ];
  await forgetCopies();
  await host.applies(await role("v1"));
  await host.applies(await role("v2"));
  expect(await everyCopy()).toBe("");

  const replaced = [
    "/etc/app.env",
    "/etc/cron.d/rollcall-job",
    "/home/ann/.ssh/authorized_keys",
    "/opt/file",
    "/opt/git/conf",
    "/opt/tar/conf",
  ];
  await host.sh(`for path in ${replaced.join(" ")} /etc/linked; do echo night >$path; done
    sed -i s/v2/night/ /etc/lines /etc/blocks`);
  await host.applies([...(await role("v1")), { type: "link", path: "/etc/linked", target: "hosts", force: "true" }]);
  const edited = [...replaced, "/etc/lines", "/etc/blocks", "/etc/linked"].sort();
  expect(await everyCopy()).toBe(edited.map((path) => path.slice(1)).join(" "));
  expect(await host.sh("grep -rL night /var/lib/rollcall/saved || true")).toBe("");
  expect(await host.sh(`grep -l night ${edited.join(" ")} || true`)).toBe("");
});

it("a secret that was edited by hand in an adopted file is saved, and its copy is reported", async () => {
  const { environment, repository } = host.fleet;
  environment.APP_TOKEN = "zq-declared";
  repository.write({ "roster/fleet.yaml": `${repository.read("roster/fleet.yaml")}\nsecrets: { env: [APP_TOKEN] }\n` });
  const env = { type: "env", path: "/etc/adopted.env", mode: "0600", vars: { TOKEN: { secret_ref: "env:APP_TOKEN" } } };
  await host.sh("umask 077; echo TOKEN=zq-declared >/etc/adopted.env");
  const inode = await host.sh("stat -c %i /etc/adopted.env");
  await host.applies([env]);
  expect(await host.sh("stat -c %i /etc/adopted.env"), "adopted without a write").toBe(inode);

  await host.sh("echo TOKEN=zq-night >/etc/adopted.env");
  await host.rollcall("audit");
  // Without a history of its values, the edit can count as a rotation, so either command may overwrite it.
  const text = (await host.rollcall("reconcile")).text + (await host.rollcall("apply")).text;
  expect(await copyOf("/etc/adopted.env", text)).toBe("TOKEN=zq-night");
  expect(await host.sh("cat /etc/adopted.env")).toContain("zq-declared");
  expect(text).not.toContain("zq-");
});
