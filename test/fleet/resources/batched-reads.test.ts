import { afterAll, beforeAll, expect, it } from "vitest";
import { RoleFleet } from "../role-fleet.ts";
import { TOOL_PACKAGES } from "./catalogue-contract.ts";

const COUNT = 6;
const OWNERS = ["root", "deploy"];
const KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8g";
const SYSCTLS = ["keepalive_time", "keepalive_intvl", "keepalive_probes", "fin_timeout", "retries2", "syn_retries"];

let host: RoleFleet;
let sha256 = "";
let commit = "";

beforeAll(async () => {
  host = await RoleFleet.start("batches", [...TOOL_PACKAGES, "gawk"]);

  const printed = await host.sh(String.raw`set -e; umask 022
    mkdir -p /srv/origin/sub; cd /srv/origin
    for name in plain 'a b' 'back\slash' 'ü: FAILED' sub/-x; do echo 1 >"$name"; done; ln -s plain link
    tar -cf ../app.tar .; sha256sum ../app.tar | cut -c-64
    git init -q; git add .; git -c user.name=t -c user.email=t@example.org commit -qm 1; git rev-parse HEAD
    git config --system safe.directory '*'
    for n in $(seq 0 ${COUNT}); do mkdir -p "/srv/tree $n/sub"; touch "/srv/tree $n/sub/f" /srv/edited$n; done
    systemd-run -q busybox httpd -f -p 127.0.0.1:8099 -h /srv`);
  [sha256, commit] = printed.split("\n");
}, 600_000);
afterAll(() => host?.fleet.stop());

function resources(count, checkouts) {
  const url = "http://127.0.0.1:8099/app.tar";
  const numbers = (length) => [...Array(length).keys()];
  return [
    ...numbers(count).flatMap((n) => [
      { type: "group", name: `team${n}` },
      { type: "user", name: `person${n}`, authorized_keys: [KEY] },
      { type: "directory", path: `/srv/tree ${n}`, recurse: true, owner: `person${n}`, group: n, file_mode: "0640" },
      { type: "directory", path: `/srv/purged${n}`, purge: true },
      { type: "link", path: `/srv/link${n}`, target: "origin" },
      { type: "line", path: `/srv/edited${n}`, line: "one" },
      { type: "block", path: `/srv/edited${n}`, name: "two", content: "two" },
      { type: "sysctl", name: `net.ipv4.tcp_${SYSCTLS[n]}`, value: 20 },
      { type: "cron", name: `job${n}`, schedule: "@yearly", run: "true" },
      { type: "package_repository", name: `vendor${n}`, state: "absent" },
      { type: "download", url, sha256, path: `/srv/file${n}` },
      { type: "download", url, sha256, path: `/srv/app=${n} %s`, unpack: true, owner: OWNERS[n % 2] },
    ]),
    ...numbers(checkouts).map((n) => ({
      type: "git",
      repo: "/srv/origin",
      commit,
      path: `/srv/git ${n}`,
      owner: OWNERS[n % 2],
    })),
  ];
}

async function differences() {
  const { reports } = JSON.parse((await host.fleet.repository.rollcall("check", "--json")).stdout);
  return Object.fromEntries(
    reports[0].items
      .filter(({ severity }) => severity !== "warn")
      .map(({ declared, action_to_apply: { params } }) => [declared.path, params.modified?.sort() ?? params.reasons]),
  );
}

/**
 * Counts a check's processes from the kernel's last PID. The minimum of several checks excludes unrelated processes.
 */
async function processesOfCheck() {
  const lastId = async () => Number(await host.sh("read -r _ _ _ _ last </proc/loadavg; echo $last"));
  const counts = [];
  for (let time = 0; time < 5; time++) {
    const before = await lastId();
    expect(await differences()).toEqual({});
    counts.push((await lastId()) - before);
  }
  return Math.min(...counts);
}

it("check starts no more processes for more resources, except one git per checkout", async () => {
  await host.applies(resources(1, 2));
  const few = await processesOfCheck();
  await host.applies(resources(COUNT, 2));
  expect(await processesOfCheck()).toBe(few);
  await host.applies(resources(COUNT, COUNT));
  expect(await processesOfCheck()).toBe(few + COUNT - 2);
}, 600_000);

it.each(["mawk", "gawk"])(
  "a batched check attributes each difference to the right resource with %s",
  async (awk) => {
    await host.sh(String.raw`set -e; update-alternatives --set awk /usr/bin/${awk}; cd /srv
    echo 2 | tee 'app=0 %s/back\slash' 'app=0 %s/ü: FAILED' 'git 1/a b' 'git 4/plain' 'app=5 %s/own'
    rm 'app=1 %s/sub/-x' 'app=2 %s/plain'; mkfifo 'app=2 %s/plain'; ln -sfn sub 'app=3 %s/link'
    chown person0 'tree 1/sub/f'; chgrp 0 'tree 2/sub'; chmod 4640 'tree 3/sub/f'; chmod 700 'tree 4/sub'
    install /dev/null "tree 5/$(printf '\tnew\nline')"`);
    expect(await differences()).toEqual({
      "/srv/app=0 %s": ["/srv/app=0 %s/back\\slash", "/srv/app=0 %s/ü: FAILED"],
      "/srv/app=1 %s": ["/srv/app=1 %s/sub/-x"],
      "/srv/app=2 %s": ["/srv/app=2 %s/plain"],
      "/srv/app=3 %s": ["/srv/app=3 %s/link"],

      "/srv/git 1": ["/srv/git 1/a b"],
      "/srv/git 4": ["/srv/git 4/plain"],
      "/srv/tree 1": ["nested-attributes"],
      "/srv/tree 2": ["nested-attributes"],
      "/srv/tree 3": ["nested-attributes"],
      "/srv/tree 5": ["nested-attributes"],
    });
    expect(await host.rollcall("apply", host.node.name)).toMatchObject({ code: 0 });
    expect(await differences()).toEqual({});
  },
  600_000,
);
