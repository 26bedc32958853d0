import { describe, expect, it } from "vitest";
import { payloadOf } from "../../../../src/model/node/step.ts";
import { textContent } from "../../../../src/model/text-content.ts";
import { findAccessFiles } from "../../../../src/plan/trust/access-files.ts";
import { trustChanges } from "../../../../src/plan/trust/trust-changes.ts";
import { findUnreviewedTrust } from "../../../../src/plan/trust/unreviewed-trust.ts";
import { resourceType, TYPE_NAMES } from "../../../../src/resources/index.ts";
import { node } from "../../../support/desired/text-files.ts";
import { examplesExcept } from "../../../support/resources/documented-examples.ts";
import { accessChanges, added, changed, file, revision, role } from "./access-changes.ts";

const RULE = "eve ALL=(ALL) NOPASSWD: ALL";
const SUDOERS = "/etc/sudoers.d/ops";
const BOTH = ["web-01", "web-02"];
const KEY = "AAAAC3NzaC1lZDI1NTE5AAAAIDJVuyQ5VxJbz0HAjoXZmDlmuPpVrqODmYpkOS8Q2Vog";
const SUM = "a".repeat(64);
const download = (path, more = {}) => ({ type: "download", path, url: "https://example.org/a", sha256: SUM, ...more });
const checkout = (path, digit = "b") => ({
  type: "git",
  path,
  repo: "https://example.org/r",
  commit: digit.repeat(40),
});

describe("every resource type", () => {
  const declarable = {
    block: [{ path: SUDOERS, name: "ops", content: RULE }, RULE],
    command: [{ run: `echo '${RULE}' > ${SUDOERS}`, unless: "test -e /x", id: "grant" }, "the commands of grant"],
    directory: [{ path: SUDOERS, owner: "eve" }, "owner eve"],
    download: [download(SUDOERS), `unknown content from https://example.org/a sha256:${SUM}`],
    env: [{ path: SUDOERS, vars: { A: "b", C: { secret_ref: "env:KEY" } } }, "A=b\nC=<secret env:KEY>"],
    file: [file(SUDOERS, RULE), RULE],
    git: [checkout(SUDOERS), "unknown files, which may grant access, from https://example.org/r at bbb"],
    line: [{ path: SUDOERS, line: RULE }, RULE],
    link: [{ path: SUDOERS, target: "/opt/rules" }, "a link to /opt/rules"],
  };
  const content = textContent(RULE);
  const upgrade = { program: "/opt/api", runtime: { type: "systemd", service: "api.service" }, artifacts: [] };
  const payload = payloadOf([
    { name: "install.sh", content: textContent(`cp rules ${SUDOERS}`) },
    { name: "rules", content },
  ]);
  const generated = {
    procedure: { apply: "sh install.sh", rollback: null, backup: [], payload },
    upgrade: { ...upgrade, configs: [{ path: SUDOERS, content }] },
    upgrade_config: { path: SUDOERS },
  };
  /** The declarations of these types cannot name a path to write. */
  const others = [
    // Its repository is a trust change of its own.
    "backup",
    "certificate",
    "certificate_order",
    // Its files are resources of their own.
    "assert",
    "compose",
    "cron",
    "facts",
    "group",
    "health",
    "package",
    "package_repository",
    "patch",
    // It writes only numbers, to a file that ends in .prom.
    "self_check",
    "session",
    "sysctl",
    "systemd_unit",
    "user",
  ];

  it("has a case here, unless it cannot write a path of the author's choice", () => {
    const tested = [...Object.keys({ ...declarable, ...generated }), "ansible_role"];
    const withPath = TYPE_NAMES.filter((type) => resourceType(type).file !== undefined);
    expect(withPath.length).toBeGreaterThan(5);
    expect(tested).toEqual(expect.arrayContaining(withPath));

    // A type that is not listed must write no path that its example names, and a generated type has no example.
    const listed = [...tested, ...others];
    const examples = examplesExcept(listed);
    expect(new Set([...listed, ...examples.map(({ type }) => type)])).toEqual(new Set(TYPE_NAMES));
    for (const example of examples) {
      const { schema, writes } = resourceType(example.type);
      const paths = writes({ role: "web", spec: schema.parse(example), content: null }).map(({ path }) => path);
      expect(paths.filter((path) => Object.values(example).includes(path))).toEqual([]);
    }
  });

  it.each(Object.entries(declarable))("is a trust change when a %s writes a sudoers file", (type, [keys, text]) => {
    expect(added([{ ...keys, type }])).toEqual([
      { code: "sudo", subject: SUDOERS, nodes: BOTH, from: null, to: expect.stringContaining(text) },
    ]);
  });

  it.each(Object.entries(generated))("shows the rule when the %s of a parcel writes a sudoers file", (type, keys) => {
    const resources = [{ role: "p", spec: { type, id: type, ...keys }, content }];
    const unit = { unit: "parcel:p", registeredAt: "2026-01-01T00:00:00Z", resources };
    const found = findAccessFiles(revision([]).state.nodes[0], [unit]).get(SUDOERS);
    expect(found?.statements.map(({ text }) => text)).toContain(RULE);
  });

  it("names the Ansible role whose task writes a sudoers file", () => {
    const files = [{ name: "a/tasks/main.yml", content: textContent(`- copy: { dest: ${SUDOERS}, content: x }`) }];
    const resources = [{ role: "web", spec: { type: "ansible_role", id: "legacy" }, content, files }];
    const found = findAccessFiles(revision([]).state.nodes[0], [{ unit: "role:web", registeredAt: null, resources }]);
    expect(found.get(SUDOERS)?.statements[0].text).toContain("the commands of legacy");
  });

  it.each([
    { type: "cron", name: "a", schedule: "@daily", run: "true" },
    { type: "sysctl", name: "vm.swappiness", value: "1" },
    { type: "package_repository", name: "a", url: "https://example.org" },
  ])("lists the files that a $type claims among its writes", (keys) => {
    const [resource] = revision([keys]).state.roles.get("web").resources;
    const type = resourceType(keys.type);
    const claimed = type.assets(resource.spec).filter((claim) => claim.startsWith("path:"));
    expect(claimed).not.toEqual([]);
    expect(type.writes(resource).map(({ path }) => `path:${path}`)).toEqual(expect.arrayContaining(claimed));
  });
});

describe("a new file", () => {
  it.each([
    ["/etc/sudoers", "sudo"],
    ["/private/etc/sudoers.d/a", "sudo"],
    ["/root/.ssh/authorized_keys", "ssh-keys"],
    ["/srv/git/.ssh/authorized_keys2", "ssh-keys"],
    ["/etc/ssh/auth_principals/root", "ssh-keys"],
    ["/etc/ssh/sshd_config.d/10-a.conf", "sshd"],
    ["/lib/systemd/system/ssh.service.d/a.conf", "sshd"],
    ["/etc/pam.d/sshd", "pam"],
    ["/lib/x86_64-linux-gnu/security/pam_unix.so", "pam"],
    ["/etc/polkit-1/rules.d/a.rules", "polkit"],
    ["/etc/apt/sources.list.d/a.list", "package-source"],
    ["/etc/yum.repos.d/a.repo", "package-source"],
    ["/etc/ld.so.preload", "system-trust"],
    ["/etc/motd", undefined],
    ["/etc/security/limits.d/a.conf", undefined],
    ["/opt/docs/sudoers.txt", undefined],
  ])("at %s is listed as %s", (path, code) => {
    expect(added([file(path, "a\n")]).map((change) => change.code)).toEqual(code === undefined ? [] : [code]);
  });

  it("shows an SSH key by its options, fingerprint and comment", () => {
    const [{ to }] = added([file("/root/.ssh/authorized_keys", `# Keys\nno-pty ssh-ed25519 ${KEY} eve@home\n`)]);
    expect(to).toMatch(/^no-pty ssh-ed25519 SHA256:\S{43} eve@home$/);
  });

  it("shows the lines of sudoers that only resemble comments or armor", () => {
    const lines = ["#include /opt/rules", "#1000 ALL=ALL", "-----BEGIN A-----", RULE, "-----END A-----"];
    expect(added([file(SUDOERS, `# Note\n${lines.join("\n")}\n`)])[0].to).toBe(lines.join("\n"));
  });

  it.each([
    [
      "/etc/ssh/ssh_host_ed25519_key",
      "-----BEGIN OPENSSH PRIVATE KEY-----\nhunter22\n-----END OPENSSH PRIVATE KEY-----",
    ],
    ["/etc/apt/auth.conf.d/a.conf", "machine example.org login a password hunter22"],
    ["/etc/apt/sources.list", "deb https://a:hunter22@example.org stable main"],
    ["/etc/yum.repos.d/a.repo", "[a]\npassword = hunter22"],
    ["/etc/shadow", "eve:$6$hunter22$x:1::::::"],
  ])("does not repeat the password or private key in %s, and still notices its change", (path, text) => {
    const changes = changed([file(path, text)], [file(path, text.replace("22", "33"))]);
    expect(changes).toHaveLength(1);
    expect(JSON.stringify(changes)).not.toContain("hunter");
  });

  it("is listed for each file of a shipped tree", () => {
    const tree = { type: "directory", path: "/etc", source: "etc" };
    const files = { "host-roles/web/files/etc/sudoers.d/ops": RULE, "host-roles/web/files/etc/motd": "hello" };
    expect(added([tree], files).map(({ subject }) => subject)).toEqual(["/etc/sudoers.d", SUDOERS]);
  });

  it.each([
    ["a link points to it", [{ type: "link", path: SUDOERS, target: "../../opt/rules" }], "/opt/rules"],
    ["sudoers includes its directory", [file(SUDOERS, "@includedir /opt/rules")], "/opt/rules/a"],
    ["sshd reads keys from it", [file("/etc/ssh/sshd_config", "AuthorizedKeysFile /var/keys/%u")], "/var/keys/root"],
    [
      "a source is signed by it",
      [file("/etc/apt/sources.list", "deb [signed-by=/opt/k.asc] https://a b")],
      "/opt/k.asc",
    ],
  ])("is listed when %s", (_title, others, path) => {
    expect(changed(others, [...others, file(path, RULE), file("/opt/other", "a")])).toMatchObject([
      { subject: path, to: RULE },
    ]);
  });
});

describe("modes and owners", () => {
  it.each([
    [file("/usr/local/bin/a", "x", { mode: "4755" }), ["setuid"]],
    [{ type: "file", path: "/bin/dash", mode: "2755" }, ["setuid"]],
    [download("/usr/local/bin/a", { mode: "4755" }), ["setuid"]],
    [{ type: "directory", path: "/opt/a", recurse: "true", file_mode: "4755" }, ["setuid"]],
    [{ type: "directory", path: "/srv/shared", mode: "2775" }, []],
    [{ type: "directory", path: "/etc", owner: "eve" }, ["system-trust"]],
    [{ type: "directory", path: "/home/ann", owner: "eve" }, ["ssh-keys"]],
    [{ type: "directory", path: "/home/ann", owner: "ann", group: "ann" }, []],
  ])("lists %j as %j", (resource, codes) => {
    expect(added([resource]).map(({ code }) => code)).toEqual(codes);
  });

  it("lists new content of a setuid file, also when an archive supplies it", () => {
    const mode = { type: "file", path: "/opt/a/run", mode: "4755" };
    const archive = (sha256) => download("/opt/a", { unpack: "true", sha256 });
    expect(changed([archive(SUM), mode], [archive("b".repeat(64)), mode])).toMatchObject([{ code: "setuid" }]);
  });

  it("lists a changed owner without the unchanged rules", () => {
    expect(changed([file(SUDOERS, RULE)], [file(SUDOERS, RULE, { owner: "eve" })])).toMatchObject([
      { from: "(mode 0644, owner root, group root)", to: "(mode 0644, owner eve, group root)" },
    ]);
  });
});

describe("unknown content", () => {
  it.each(["/etc", "/root", "/home/ann", "/etc/pam.d"])("is listed as such when it is unpacked into %s", (path) => {
    expect(added([download(path, { unpack: "true" })])).toMatchObject([
      { subject: path, to: expect.stringContaining("unknown files, which may grant access") },
    ]);
  });

  it("is listed in the home of an account that can log in, and not in that of a service", () => {
    const user = (shell) => ({ type: "user", name: "app", home: "/srv/app", shell });
    expect(added([user("/bin/sh"), checkout("/srv/app")])).toMatchObject([{ code: "ssh-keys" }]);
    expect(added([user("/usr/sbin/nologin"), checkout("/srv/app")])).toEqual([]);
  });
});

describe("a changed file", () => {
  const rules = (...lines) => [file(SUDOERS, `${lines.join("\n")}\n`)];

  it("shows only the rules that differ, and ignores comments", () => {
    expect(changed(rules("a", "b"), rules("# Note", "a", RULE))).toMatchObject([{ from: "b", to: RULE }]);
    expect(changed(rules("a"), rules("# Note", "a"))).toEqual([]);
  });

  it("is listed when only the order of its rules changes", () => {
    expect(changed(rules("a", "b"), rules("b", "a"))).toHaveLength(1);
  });

  it("says whether a rule is removed or only no longer declared", () => {
    const absent = { type: "file", path: SUDOERS, state: "absent" };
    expect(changed(rules(RULE), [absent])).toMatchObject([{ from: RULE, to: "(removed)" }]);
    expect(changed(rules(RULE), [])).toMatchObject([{ from: RULE, to: "(no longer declared)" }]);
  });

  it("is listed for the node that newly gets the role, and when a role starts to be enforced", () => {
    const without = revision(rules(RULE), { "roster/nodes/web-02.yaml": node("web-02") });
    expect(accessChanges(without, revision(rules(RULE)))).toMatchObject([{ nodes: ["web-02"], to: RULE }]);
    const observed = revision([], { "host-roles/web.yaml": role(rules(RULE), { mode: "observe" }) });
    expect(accessChanges(observed, revision(rules(RULE)))).toMatchObject([{ nodes: BOTH, to: RULE }]);
  });

  it("is not repeated in full for a new node if it is long and another node has it", () => {
    const long = rules(...Array.from({ length: 40 }, (_, index) => `u${index} ALL=ALL`));
    const more = { "roster/nodes/web-03.yaml": node("web-03", "roles: [web]\n") };
    expect(accessChanges(revision(long), revision(long, more))).toMatchObject([
      { nodes: ["web-03"], to: "(the same content as on web-01)" },
    ]);
  });

  it.each([
    ["Jinja", "{{ admin }} ALL=ALL", {}],
    ["a simple template", "{{ node.vars.admin }} ALL=ALL", {}],
  ])("is listed when a variable changes it through %s", (_how, text, keys) => {
    const withAdmin = (admin) =>
      revision([], {
        "host-roles/web.yaml": role([file(SUDOERS, text, { template: "true" })], keys),
        "roster/nodes/web-01.yaml": node("web-01", "roles: [web]\nvars: { admin: ann }\n"),
        "roster/nodes/web-02.yaml": node("web-02", `roles: [web]\nvars: { admin: ${admin} }\n`),
      });
    expect(accessChanges(withAdmin("ann"), withAdmin("eve"))).toMatchObject([
      { nodes: ["web-02"], from: "ann ALL=ALL", to: "eve ALL=ALL" },
    ]);
  });

  it("is listed once for nodes whose lines differ only by their own name", () => {
    expect(added([file(SUDOERS, `${RULE}\nann {{ node.name }}=ALL\n`, { template: "true" })])).toMatchObject([
      { nodes: BOTH, to: `${RULE}\nann <node name>=ALL` },
    ]);
  });

  it("counts as reviewed only if reviewed plans cover every step to its new content", () => {
    const [none, one, two] = [rules("a"), rules("a", "b"), rules("a", "b", "c")].map((resources) =>
      revision(resources),
    );
    const [first, second, fresh] = [trustChanges(none, one), trustChanges(one, two), trustChanges(none, two)];
    expect(findUnreviewedTrust([...second, ...first], fresh)).toEqual([]);
    expect(findUnreviewedTrust(first, fresh)).toMatchObject([{ nodes: BOTH }]);
    expect(findUnreviewedTrust(second, fresh)).toMatchObject([{ nodes: BOTH }]);
  });
});
