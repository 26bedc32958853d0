import { readdirSync, readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { parse } from "yaml";
import { loadDesired } from "../../../src/desired/load-desired.ts";
import { contentText } from "../../../src/model/text-content.ts";
import { role, textFiles } from "../../support/desired/text-files.ts";

const LIBRARY = Object.fromEntries(
  readdirSync("library", { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => `${parentPath}/${name}`)
    .map((path) => [path.replace("library", "host-roles"), readFileSync(path, "utf8")]),
);

/** Renders one role of the library for the first of some nodes. Returns its files, or the errors. */
function render(name: string, ...variables: Record<string, unknown>[]): string {
  const nodes = variables.map(({ codename = "trixie", ...vars }, index) => [
    `roster/nodes/n${index}.yaml`,
    JSON.stringify({
      name: `n${index}`,
      class: "x",
      address: `2001:db8::${index}`,
      roles: [name],
      facts: { codename },
      vars,
    }),
  ]);
  const fleet = {
    "roster/fleet.yaml": "version: 3\ngeneration: 1\ncounters: derived\n",
    "host-roles/host.yaml": role("host"),
  };
  const { state, diagnostics } = loadDesired(textFiles({ ...LIBRARY, ...fleet, ...Object.fromEntries(nodes) }));
  if (diagnostics.length > 0) return diagnostics.map(({ message }) => `error: ${message}`).join("\n");
  const { resources } = state.roles.get(name).byNode.get("n0");
  return resources.map(({ spec, content }) => (content && spec.type !== "assert" ? contentText(content) : "")).join("");
}

const peer = (number: number, more = {}) => ({
  wireguard_key: "k",
  wireguard_key_public: `p${number}`,
  wireguard_address: `10.9.0.${number}`,
  ...more,
});

it.each([
  [
    "firewall",
    [{ firewall_allow: [{ port: 53, protocol: "udp", from: ["10.0.0.0/8", "fd00::/8"] }] }],
    /ip saddr 10.0.0.0\/8 udp dport 53 accept\n +ip6 saddr fd00::\/8 udp dport 53 accept/,
  ],
  ["firewall", [{ firewall_allow: [{ interface: "wg0" }] }], /iifname "wg0" accept/],
  [
    "firewall",
    [{ firewall_allow: [{ port: 5432, form: "10.0.0.1" }] }],
    /^error: the key firewall_allow\[0\].form is unknown/,
  ],
  ["firewall", [{ firewall_allow: [{}] }], /^error: firewall_allow\[0\] must have at least 1 key/],
  ["firewall", [{ firewall_tcp_ports: 443 }], /^error: firewall_tcp_ports must be a list/],
  ["firewall", [{ firewall_tcp_port: [80] }], /^error: no role uses the variable firewall_tcp_port/],
  ["firewall", [{ firewall_tcp_ports: ["80/tcp"] }], /^error: firewall_tcp_ports\[0\] must match/],
  [
    "firewall",
    [{ firewall_allow: [{ from: ["10.0.0.7 # office"] }] }],
    /^error: firewall_allow\[0\].from\[0\] must match/,
  ],
  ["firewall", [{ firewall_allow: [{ from: "10.0.0.300" }] }], /^error: .*10.0.0.300, which is no address/],
  [
    "firewall",
    [{ firewall_allow: [{ interface: 'a" accept #' }] }],
    /^error: firewall_allow\[0\].interface must match/,
  ],
  ["firewall", [{ firewall_allow: [{ port: [80, 443] }] }], /tcp dport 80 accept\n +tcp dport 443 accept/],
  ["firewall", [{ firewall_allow: [{ port: 80, from: [] }] }], /tcp dport 22 accept\n(?!.*accept)/s],
  ["sshd", [{ sshd_settings: { Banner: "none\nPermitRootLogin yes" } }], /^error: sshd_settings.Banner must match/],
  ["docker", [{ docker_settings: { "live-restore": "no" } }], /^error: docker_settings.live-restore must be a boolean/],
  ["postgresql", [{ postgresql_databases: [{ name: "a", ower: "b" }] }], /^error: the key .*ower is unknown/],
  ["postgresql", [{ postgresql_settings: { "a.b": "\\1\n" } }], /a.b = '\\\\1\\n'\n/],
  [
    "postgresql",
    [{ postgresql_access: [{ database: "my shop", user: "@a", from: "app.internal" }] }],
    /host "my shop" "@a" app.internal scram/,
  ],
  [
    "postgresql",
    [{ postgresql_access: [{ database: "a", user: "a", from: "10.0.0.0/33" }] }],
    /^error: .*10.0.0.0\/33, which is no address/,
  ],
  ["postgresql", [{ codename: "resolute" }], /^listen_addresses/],
  // Ubuntu 22.04 has psql 14, which lacks \getenv.
  ["postgresql", [{ codename: "jammy" }], /^listen_addresses(?!.*\n[^#\n]*\\getenv)/s],
  ["postgresql", [{ codename: "unknown" }], /^error: set postgresql_version/],
  ["postgresql", [{ codename: "unknown", postgresql_version: 19 }], /^listen_addresses/],
  ["wireguard", [peer(1, { wireguard_address: "10.9.0.1/24" })], /^error: wireguard_address must be a valid ipv4/],
  [
    "sshd",
    [{ sshd_settings: { X11Forwarding: true, Port: [22, 2222] } }],
    /X11Forwarding yes\nPort 22\nPort 2222\n#.*\nListenStream=\nListenStream=22\nListenStream=2222\n/s,
  ],
  ["docker", [{ docker_settings: { "live-restore": false } }], /"live-restore": false,\s+"log-driver": "local"/],
  [
    "docker",
    [{ docker_settings: { "log-driver": "{{ none }}", debug: "{{ none }}" } }],
    /^{\s+"live-restore": true\s+}/,
  ],
  ["postgresql", [{}], /^listen_addresses = 'localhost'\n/],
  ["postgresql", [{ postgresql_settings: { log_line_prefix: "it's" } }], /log_line_prefix = 'it''s'/],
  [
    "postgresql",
    [{ postgresql_access: [{ database: "all", user: "a", from: "10.0.0.1" }] }],
    /'\*'.*host all a 10.0.0.1\/32 scram/s,
  ],
  [
    "wireguard",
    [peer(1), peer(2), peer(3, { wireguard_mesh: "staging" })],
    /PublicKey = p2\n.*\nEndpoint = \[2001:db8::1\]:51820\n(?!.*p3)/s,
  ],
  ["wireguard", [peer(1), peer(1)], /^error: n1 has the same wireguard_address/],
])("the role %s renders the variables %j", (name, variables, expected) => {
  expect(render(name, ...variables)).toMatch(expected);
});

it("only the firewall and the mesh are uninstalled when a node loses them", () => {
  const removed = Object.keys(LIBRARY).filter((path) => /^on_release: remove$/m.test(LIBRARY[path]));
  expect(removed.sort()).toEqual(["host-roles/firewall.yaml", "host-roles/wireguard.yaml"]);
});

it("the example fleet has the current version of each role that it takes from the library", () => {
  const vendored = Object.keys(parse(readFileSync("roster/vendor.yaml", "utf8")).roles);
  const paths = Object.keys(LIBRARY).filter((path) => vendored.includes(path.split(/[/.]/)[1]));
  expect(paths.length).toBeGreaterThan(vendored.length);
  const outdated = paths.filter((path) => readFileSync(path, "utf8") !== LIBRARY[path]);
  expect(outdated, "run rollcall vendor update").toEqual([]);
});
