// Runs the opening example of each guide on real nodes. Each starts from the fleet that the tutorial has applied.
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { MAIN } from "../../fleet/command-line.ts";
import { type Fleet, startFleet } from "../../fleet/fleet.ts";
import { runProcess } from "../../fleet/run-process.ts";
import { type CodeBlock, codeBlocks, findExample } from "../../support/docs/code-blocks.ts";
import { sampled } from "../../tiers.ts";
import { sh } from "../compose/support/docker-node.ts";
import { offerDebianPackages } from "../debian-packages.ts";
import { asShell, tutorialBlocks } from "./tutorial-blocks.ts";

interface Example {
  readonly page: string;
  /** Shell that creates the situation which the page assumes. */
  readonly before?: string;
  /** Shell that runs once the example is applied. `on` logs in to a node without rollcall. */
  readonly after?: string;
  /** What `after` prints, or else the example itself. */
  readonly prints: RegExp;
}

const ANSIBLE_PROJECT = `mkdir ~/infra; printf '[web]\\nweb1\\n' >~/infra/inventory
echo '[{ hosts: web, become: true, roles: [motd] }]' >~/infra/site.yml; mkdir -p ~/infra/roles/motd/tasks
echo '[{ copy: { dest: /etc/motd, content: Hello } }]' >~/infra/roles/motd/tasks/main.yml`;

const EXAMPLES: readonly Example[] = [
  {
    page: "guides/troubleshooting",
    before: `git grep -l 'listen ' host-roles | xargs sed -i 's/listen /nonsense /'; git commit -qam typo
rollcall reconcile >/dev/null || git revert --no-edit HEAD; rollcall reconcile >/dev/null`,
    prints: /units applied.*web-01.*unknown directive "nonsense".*state-missing/s,
  },
  { page: "guides/monitoring", prints: /^rollcall_targets\{.*"rollcall\.rollout\.completed"/ms },
  { page: "guides/upgrading-rollcall", prints: /^valid$/m },
  { page: "guides/example-fleet", after: "ls ~/fleet/host-roles", prints: /^lb\.yaml$/m },
  {
    page: "guides/coming-from-ansible",
    before: ANSIBLE_PROJECT,
    after: "cat ~/fleet/host-roles/motd.yaml",
    prints: /path: \/etc\/motd/,
  },
  {
    page: "guides/drift",
    before: `on "$WEB1" sudo sed -i s/Hello/Edited/ /etc/nginx/conf.d/hello.conf`,
    after: `on "$WEB1" cat /etc/nginx/conf.d/hello.conf`,
    prints: /Hello from web-01/,
  },
  { page: "guides/variables", after: `on "$WEB2" curl -s localhost:8080`, prints: /^Howdy from web-02$/m },
  { page: "guides/health", after: `on "$WEB2" curl -s localhost:8081`, prints: /^shop$/ },
  { page: "guides/roles", after: `on "$WEB1" redis-cli config get maxmemory`, prints: /^268435456$/m },
  { page: "guides/secrets", after: `on "$WEB1" sudo cat /etc/app.conf`, prints: /app:[A-Za-z0-9]{32}@db/ },
  { page: "guides/access", after: `on "$WEB1" sudo cat /home/ana/.ssh/authorized_keys`, prints: /ana@laptop/ },
  { page: "guides/agents", after: `on "$WEB1" pgrep -lu monitor`, prints: / top$/m },
  { page: "guides/nodes", after: `on "$WEB3" curl -s localhost:8080`, prints: /^Hello from web-03$/m },
  { page: "guides/generated-nodes", after: `on "$WEB3" cat /etc/rollcall-managed`, prints: /rollcall/ },
  {
    page: "guides/private-networks",
    before: `rollcall node set web-02 address="$(on "$WEB2" hostname -I | cut -d' ' -f1)"`,
    prints: /1 as declared/,
  },
  {
    page: "faq",
    before: `on "$WEB2" sudo mkdir /var/cache/shop`,
    after: `on "$WEB2" 'ls /var/cache/shop || true'`,
    prints: /No such file/,
  },
  {
    page: "guides/shared-roles",
    // The firewall would refuse to close the port that an earlier example has left open.
    before: `for node in "$WEB1" "$WEB2"; do on "$node" 'sudo rm -f /etc/nginx/conf.d/shop.conf; sudo systemctl restart nginx'; done`,
    after: `on "$WEB1" sudo nft list ruleset`,
    prints: /tcp dport 8080 accept.*192\.0\.2\.7 tcp dport 5432.*udp dport 514/s,
  },
  { page: "guides/restarts", after: "rollcall history reboot:nodes", prints: /new kernel/ },
  { page: "guides/ssh", prints: /1 as declared/ },
  { page: "guides/rollouts", prints: /paused → completed/ },
  { page: "guides/history", prints: /"rollcall\.rollout\.completed"/ },
  { page: "reference/freezes", after: "rollcall history", prints: /database incident/ },
  {
    page: "guides/without-github",
    before:
      "export FLEET_URL=~/remote.git BRANCH=change; git clone -q --bare . $FLEET_URL; git push -q $FLEET_URL HEAD:change",
    prints: /2 as declared/,
  },
  // This comes last, because its rollback holds the tutorial's role.
  { page: "guides/incidents", prints: /site is down/ },
];

/** CI runs those among the manual's first ten pages. */
const TESTED = sampled(EXAMPLES, ({ page }) => ["guides/drift", "guides/roles", "guides/secrets"].includes(page));

const END_OF_EXAMPLE = "--- end of example ---";
const APPLY = "git add -A; git commit -qm change --allow-empty; rollcall reconcile";
const directory = mkdtempSync(join(tmpdir(), "rollcall-guides-"));
let fleet: Fleet;

/** Runs a script as a reader would, with a new home directory and the addresses of the test's nodes. */
async function runAsReader(lines: readonly string[]): Promise<string> {
  const [{ port }] = fleet.nodes;
  const script = [
    `exec 2>&1; set -o pipefail; cd '${directory}'; export HOME=$(mktemp -dp "$PWD") PATH=$PWD:$PATH NO_COLOR=1`,
    `export ROLLCALL_SSH_KEY_FILE='${fleet.keyFile}' GIT_{AUTHOR,COMMITTER}_{NAME=reader,EMAIL=reader@example.org}`,
    `WEB1=203.0.113.11 WEB2=203.0.113.12 WEB3=203.0.113.13 SSH_PORT=${port}`,
    `ssh-keyscan() { command ssh-keyscan -p ${port} "$@"; }`,
    ...lines,
  ]
    .join("\n")
    .replace(/203\.0\.113\.1([1-3])/g, (_, number) => fleet.nodes[Number(number) - 1].address);
  const { code, stdout } = await runProcess("bash", ["-ec", script], { timeoutMs: 400_000 });
  expect(code, stdout).toBe(0);
  return stdout;
}

/** Returns the code blocks of the first section that has any. */
function openingBlocks(page: string): CodeBlock[] {
  const section =
    readFileSync(page, "utf8")
      .split(/^## /m)
      .find((text) => text.includes("```")) ?? "";
  return codeBlocks(page).filter(({ text }) => section.includes(text));
}

/** A list of resources without a path is added to the base role. */
function asReaderShell(block: CodeBlock): string {
  if (block.language !== "yaml") return asShell(block);
  if (block.path !== undefined) return `mkdir -p $(dirname ${block.path})\n${asShell(block)}`;
  return `sed 's/^/  /' >>host-roles/host.yaml <<'YAML'\n${block.text}YAML`;
}

const [, createFleet, defineOn, role, assignRole] = tutorialBlocks().onMachines.map(asShell);

beforeAll(async () => {
  fleet = await startFleet({ id: "guides", nodes: 3 });
  await offerDebianPackages(fleet.nodes, ["nginx", "curl", "redis-server"]);
  symlinkSync(MAIN, join(directory, "rollcall"));
  const settings = `sed -i "s/^defaults: {/rollout: { health_wait: 1s }\\n& port: $SSH_PORT,/" roster/fleet.yaml`;
  await runAsReader([createFleet, settings, role, assignRole, APPLY, "git tag tutorial"]);
});

afterAll(async () => {
  await fleet?.stop();
  rmSync(directory, { recursive: true });
});

it("a release without containers restarts its service from the new directory", async () => {
  const [node] = fleet.nodes;
  await sh(
    node,
    `printf '[Service]\\nExecStart=/bin/busybox httpd -f -p 8090 -h /opt/shop/current\\n[Install]\\nWantedBy=multi-user.target\\n' >/etc/systemd/system/shop.service
systemctl daemon-reload; mkdir /srv/releases; systemd-run -q -u releases busybox httpd -f -p 127.0.0.1:8091 -h /srv/releases`,
  );
  await runAsReader([
    "cd fleet; echo '{ role: archive, description: A shop., resources: [] }' >host-roles/archive.yaml",
    "rollcall node set web-01 roles+=archive",
  ]);
  for (const release of ["1.4.0", "1.5.0"]) {
    const pack = `cd /srv/releases; echo ${release} >index.html; tar -cz index.html | tee shop-${release}.tar.gz | sha256sum`;
    const example = findExample("docs/guides/releases.md", "type: download")
      .replace("1.4.0", release)
      .replace("https://releases.example.org", "http://127.0.0.1:8091")
      .replace(/\w{64}/, (await sh(node, pack)).slice(0, 64));
    writeFileSync(`${directory}/fleet/host-roles/archive.yaml`, `role: archive\ndescription: A shop.\n${example}`);
    await runAsReader(["cd fleet", APPLY]);
    expect(await sh(node, "curl -sS 127.0.0.1:8090")).toBe(release);
  }
  // The example of the firewall would refuse to close their ports.
  await sh(node, "systemctl -q disable --now shop; systemctl stop releases");
});

it.each(TESTED)("the opening example of $page works on real nodes", async ({ page, before, after, prints }) => {
  const blocks = openingBlocks(`docs/${page}.md`);
  expect(blocks).not.toEqual([]);
  const output = await runAsReader([
    `cd fleet; git add -A; git read-tree -u --reset tutorial; ${APPLY} >/dev/null`,
    defineOn,
    before ?? "",
    ...blocks.map(asReaderShell),
    // Some examples move to another directory, whose nodes are placeholders that must not be contacted.
    `cd '${directory}/fleet'`,
    ...(after === undefined ? [] : [APPLY, `echo '${END_OF_EXAMPLE}'`, after]),
  ]);
  expect(output.split(END_OF_EXAMPLE).at(-1).trim()).toMatch(prints);
});
