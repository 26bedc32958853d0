import { expect, it } from "vitest";
import { readFleet } from "../../../../src/desired/draft.ts";
import { importedNodeYaml } from "../../../../src/desired/edit/imported-node.ts";
import { overlayWrites } from "../../../../src/desired/edit/overlay.ts";
import { nodeFile } from "../../../../src/desired/layout.ts";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { importInventory } from "../../../../src/features/ansible-import/inventory/import-inventory.ts";
import type { InventoryFile } from "../../../../src/features/ansible-import/inventory/inventory.ts";
import { FLEET, textFiles } from "../../../support/desired/text-files.ts";

const files = textFiles({ "roster/fleet.yaml": FLEET });
const defaults = readFleet(files).value?.value.defaults;

function imported(texts: Readonly<Record<string, string>>, classes: readonly string[] = []) {
  if (defaults === undefined) throw new Error("the fleet's file is valid");
  const read = Object.entries(texts).map(([path, text]): InventoryFile => {
    const [, kind, name = ""] = /^(group|host)_vars\/([^/.]+)/.exec(path) ?? [];
    return { path, text, about: kind === undefined ? null : { kind: kind as "group" | "host", name } };
  });
  return importInventory(read, defaults, classes);
}

/** Returns one imported node, with its variables and labels as plain objects. */
function node(texts: Readonly<Record<string, string>>, name: string, classes?: readonly string[]) {
  const found = imported(texts, classes).nodes.find((one) => one.name === name);
  return (
    found && {
      ...found,
      labels: Object.fromEntries(found.labels),
      vars: Object.fromEntries([...found.vars].map(([key, { text }]) => [key, text])),
    }
  );
}

it.each([
  { hosts: "h1 workers=6 tls=False build=\"'6'\" version=1.10 umask=0644\n" },
  { hosts: "h1\n", "host_vars/h1": 'workers: 6\ntls: no\nbuild: "6"\nversion: 1.10\numask: 0644\n' },
])("inventory import keeps the integers and booleans of %j, and its text", (texts) => {
  const writes = imported(texts).nodes.map((one) => ({ path: nodeFile(one.name), text: importedNodeYaml(one) }));
  const { state } = loadDesired(overlayWrites(files, writes));
  expect(state?.nodes[0]?.vars).toEqual({ workers: 6, tls: false, build: "6", version: "1.10", umask: "0644" });
});

it("inventory import merges group and host variables in Ansible's order of precedence", () => {
  // The expected values come from `ansible-inventory --list`.
  const texts = {
    hosts:
      '[g1]\nh1 y=\'a b\' q="say \\"hi\\"" n=007\n[g2]\nh1\n[top:children]\ng1\nmid\n[mid:children]\ng2\n' +
      '[g1:vars]\np=g1\nk = v with spaces\nc=five # not a comment\nd="quoted" # comment\n[g2:vars]\np=g2\n' +
      "[top:vars]\np=top\nprio=top\nansible_group_priority=10\n[mid:vars]\nprio=mid\n[zz]\nh1\n[zz:vars]\n" +
      "ansible_group_priority=5\nwho=zz\n[zzz]\nh1\n[zzz:vars]\nwho=zzz\n[all:vars]\np=all\nbase=all\n",
    "group_vars/all/a.yml": "base: a\n",
    "group_vars/all/b.yml": "base: b\n",
    "group_vars/g1.yml": "f: file\nnothing: ~\n",
    "host_vars/h1": "f: host\n",
  };
  const said = { y: "a b", q: 'say "hi"', n: "007", k: "v with spaces", c: "five # not a comment", d: "quoted" };
  const vars = { ...said, p: "g2", prio: "mid", who: "zz", base: "b", f: "host", nothing: "" };
  expect(node(texts, "h1")?.vars).toEqual(vars);
});

it("inventory import reads YAML with nested groups, anchors and merge keys", () => {
  const text = `all:
  vars: { base: x }
  children:
    web:
      vars: &shared { one: "1", two: "2" }
      hosts:
        "w[01:02].example.org:2222": { own: yes }
      children:
        edge:
          hosts: { e1: }
          vars: { <<: *shared, three: "3" }
`;
  expect(imported({ "hosts.yml": text }).nodes.map(({ name }) => name)).toEqual([
    "w01.example.org",
    "w02.example.org",
    "e1",
  ]);
  expect(node({ "hosts.yml": text }, "w02.example.org")).toMatchObject({ port: "2222", class: "web" });
  expect(node({ "hosts.yml": text }, "e1")).toMatchObject({
    class: "edge",
    labels: { web: "yes", edge: "yes" },
    vars: { base: "x", one: "1", two: "2", three: "3" },
  });
  expect(node({ "hosts.yml": text }, "e1", ["db", "web"])?.class).toBe("web");
});

it("inventory import converts connection settings, and lists those that it cannot convert", () => {
  const text = `bastion ansible_host=198.51.100.1 ansible_user=root
inner ansible_host="{{ inventory_hostname }}.int" ansible_ssh_common_args='-o ProxyCommand="ssh -W %h:%p me@198.51.100.1"'
far ansible_ssh_common_args='-J elsewhere'
win ansible_connection=winrm
localhost ansible_connection=local
plain ansible_user=deploy ansible_port=22
`;
  expect(node({ hosts: text }, "bastion")).toMatchObject({ user: "root", become: "none", jump: null });
  expect(node({ hosts: text }, "inner")).toMatchObject({ address: "inner.int", jump: "bastion" });
  expect(node({ hosts: text }, "win")).toMatchObject({ os: "windows" });
  // Values that equal the fleet's defaults are omitted.
  expect(node({ hosts: text }, "plain")).toMatchObject({ user: null, port: null });
  expect(imported({ hosts: text }).leftOut).toEqual([
    { what: "ansible_ssh_common_args (me@198.51.100.1)", reason: "jump-login", host: "inner" },
    { what: "ansible_ssh_common_args (elsewhere)", reason: "jump", host: "far" },
    { what: "localhost", reason: "not-over-ssh", host: "localhost" },
  ]);
});

it("inventory import never copies a secret or a variable derived from one", () => {
  const texts = {
    hosts: "h1 ansible_password=hunter2hunter2 db_password=s3cr3ts3cr3t\n",
    "group_vars/all.yml": `dsn: "x://{{ db_password }}@db"
innocent: "{{ dsn }}"
vaulted: !vault |
  $ANSIBLE_VAULT;1.1;AES256
  6162
key: |
  -----BEGIN OPENSSH PRIVATE KEY-----
`,
    "group_vars/vault.yml": "$ANSIBLE_VAULT;1.1;AES256\n6162\n",
  };
  const { nodes, leftOut, unread } = imported(texts);
  expect(nodes[0]?.vars.size).toBe(0);
  const names = ["ansible_password", "db_password", "dsn", "innocent", "key", "vaulted"];
  expect(leftOut).toEqual(names.map((what) => ({ what, reason: "secret", host: "h1" })));
  expect(unread).toEqual([{ path: "group_vars/vault.yml", reason: "encrypted" }]);
});

it("inventory import lists every variable, file and group that it skips, with the reason", () => {
  const texts = {
    hosts: "[web]\nh1 list=[1,2] map={} a-b=1 ansible_python_interpreter=/x\n[empty]\n",
    "group_vars/web.yml": 'shout: "{{ list | upper }}"\nunknown: "{{ nowhere }}"\n',
    "aws.yml": "plugin: aws_ec2\n",
    dynamic: "#!/usr/bin/python3\n",
    "broken.yml": "a: [\n",
  };
  const { leftOut, unread, emptyGroups } = imported(texts);
  expect(Object.fromEntries(leftOut.map(({ what, reason }) => [what, reason]))).toEqual({
    "a-b": "name",
    ansible_python_interpreter: "setting",
    list: "list",
    map: "map",
    shout: "expression",
    unknown: "expression",
  });
  expect(unread.map(({ path, reason }) => `${path} ${reason}`)).toEqual([
    "aws.yml plugin",
    "dynamic program",
    "broken.yml syntax",
  ]);
  expect(emptyGroups).toEqual(["empty"]);
});

it("inventory import expands host ranges into 200 valid nodes with their variables intact", () => {
  const text = `[web]\nWEB_[001:150] text="it's: {a} # b" port=80\n[db]\ndb-[a:z].example.org\nd[00:23]\n`;
  const { nodes, leftOut } = imported({ hosts: text });
  const writes = nodes.map((one) => ({ path: nodeFile(one.name), text: importedNodeYaml(one) }));
  const { state, diagnostics } = loadDesired(overlayWrites(files, writes));
  expect({ diagnostics, leftOut, count: state?.nodes.length }).toEqual({ diagnostics: [], leftOut: [], count: 200 });
  const first = state?.nodes.find(({ name }) => name === "web_001");
  expect(first).toMatchObject({ class: "web", address: "WEB_001", vars: { text: "it's: {a} # b", port: 80 } });
});

it.each([
  "db_pw=x1",
  "secret_key_base=x2",
  "db_password_prod=x3",
  "db_password=/x4",
  "adminPass=1234",
  "wifi_psk=abc",
  "stripe_key=abc",
  "vault_db=abc",
  "options='-v --password abc'",
])("inventory import omits and lists the secret-like variable %s", (setting) => {
  const { nodes, leftOut } = imported({ hosts: `h1 ${setting} password_file=/x keyboard=de\n` });
  expect([...(nodes[0]?.vars.keys() ?? [])]).toEqual(["keyboard", "password_file"]);
  expect(leftOut).toMatchObject([{ reason: "secret" }]);
});

it("inventory import picks the login user as Ansible does, and never guesses an address or jump host", () => {
  const hosts = `a ansible_ssh_user=ops ansible_connection=ansible.builtin.ssh\nb ansible_host="{{ net.ip }}"\nc ansible_ssh_common_args="-J a,b"\n[all:vars]\nansible_user=root\n`;
  const { nodes, leftOut, unread } = imported({ hosts, broken: "x\ny z\n" });
  expect(nodes).toMatchObject([
    { name: "a", user: "ops" },
    { name: "c", jump: null },
  ]);
  expect(leftOut.map(({ reason }) => reason)).toEqual(["setting", "address", "jump-chain"]);
  expect(unread).toEqual([{ path: "broken", reason: "syntax", line: 2 }]);
});

it("inventory import names a tab as the reason why it cannot read a file", () => {
  const { unread } = imported({ "hosts.yml": "all:\n\thosts:\n\t\ta:\n" });
  expect(unread).toEqual([{ path: "hosts.yml", reason: "syntax", line: 2, hasTab: true }]);
});
