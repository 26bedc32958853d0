import { describe, expect, it } from "vitest";
import { loadDesired } from "../../../src/desired/load-desired.ts";
import { refuseNewWarnings } from "../../../src/desired/refuse-new-warnings.ts";
import { FLEET, textFiles } from "../../support/desired/text-files.ts";

interface Stack {
  /** The keys of each service. */
  readonly services: Readonly<Record<string, object>>;
  readonly networks?: object;
  readonly role?: object;
  readonly stack?: object;
  readonly above?: readonly object[];
}

/** Each stack is in a role of its name. By default, the node n1 has all of them. */
function fleet(stacks: Readonly<Record<string, Stack>>, nodes: Record<string, string[]> = { n1: Object.keys(stacks) }) {
  const roles = Object.entries(stacks).flatMap(([name, { services, networks, role, stack, above = [] }]) => {
    const resources = [...above, { type: "compose", name, source: name, ...stack }];
    const whole = Object.entries(services).map(([key, more]) => [key, { image: "app:1", restart: "always", ...more }]);
    return [
      [`host-roles/${name}.yaml`, { role: name, version: 1, description: "A stack.", resources, ...role }],
      [`host-roles/${name}/files/${name}/compose.yaml`, { services: Object.fromEntries(whole), networks }],
    ];
  });
  const roster = Object.entries(nodes).map(([name, own]) => [
    `roster/nodes/${name}.yaml`,
    { name, class: "web", address: `${name}.example.org`, roles: own },
  ]);
  const files = [...roles, ...roster].map(([path, value]) => [path, JSON.stringify(value)]);
  return textFiles({ "roster/fleet.yaml": FLEET, ...Object.fromEntries(files) });
}

function problems(...given: Parameters<typeof fleet>): string[] {
  return loadDesired(fleet(...given)).diagnostics.map(({ code, message }) => `${code}: ${message}`);
}

const app = (keys: object, more: Omit<Stack, "services"> = {}): Stack => ({ services: { app: keys }, ...more });

describe("published ports", () => {
  const publishing = (one: unknown, other: unknown) => ({ shop: app({ ports: [one] }), wiki: app({ ports: [other] }) });

  it.each([
    ["8080:80", "8080:3000", "8080"],
    ["127.0.0.1:8080:80", "8080:80", "8080"],
    ["0.0.0.0:8080:80", { host_ip: "127.0.0.1", published: 8080, target: 80 }, "8080"],
    ["8000-8010:8000-8010", "8005:80", "8005"],
    ["53:53/udp", "[::1]:53:53/udp", "53/udp"],
  ])("%j collides with %j", (one, other, port) => {
    expect(problems(publishing(one, other))).toEqual([
      `stack-collision: on n1, shop/app and wiki/app both publish port ${port}`,
    ]);
  });

  it.each([
    ["8080:80", "8081:80"],
    ["53:53/udp", "53:53"],
    ["127.0.0.1:8080:80", "127.0.0.2:8080:80"],
    ["0.0.0.0:8080:80", "[::]:8080:80"],
    ["80", "80"],
    ["127.0.0.1::80", "127.0.0.1:0:80"],
    ["8000-8010:80", "8000-8010:80"],
  ])("%j does not collide with %j", (one, other) => {
    expect(problems(publishing(one, other))).toEqual([]);
  });

  it("collide only on the nodes that get both services", () => {
    const { shop, wiki } = publishing("80:80", "80:80");
    expect(problems({ shop, wiki }, { n1: ["shop"], n2: ["wiki"] })).toEqual([]);
    expect(problems({ shop, wiki: app({ ports: ["80:80"], profiles: ["debug"] }) }).join()).not.toContain("collision");
    const nodes = { n1: ["shop", "wiki"], n2: ["shop", "wiki"], n3: ["wiki", "shop"] };
    expect(problems({ shop, wiki: { ...wiki, stack: { only: ["n1", "n3"] } } }, nodes)).toEqual([
      "stack-collision: on n1, n3, shop/app and wiki/app both publish port 80",
    ]);
  });

  it("are compared as they are rendered for each node", () => {
    const stack = { templates: ["compose.yaml"] };
    const port = "{{ 80 if node.name == 'n2' else 81 }}:80";
    const stacks = {
      shop: app({ ports: ["80:80"] }),
      wiki: app({ ports: [port] }, { role: {}, stack }),
    };
    expect(problems(stacks, { n1: ["shop", "wiki"], n2: ["shop", "wiki"] })).toEqual([
      "stack-collision: on n2, shop/app and wiki/app both publish port 80",
    ]);
  });

  it("are an error only if their collision is new", () => {
    const colliding = fleet(publishing("80:80", "80:80"));
    const severities = (base: typeof colliding) =>
      refuseNewWarnings(base, loadDesired(colliding).diagnostics).map(({ severity }) => severity);
    expect(severities(fleet(publishing("80:80", "81:80")))).toEqual(["error"]);
    expect(severities(colliding)).toEqual(["warning"]);
  });
});

it.each([
  ["web", "web"],
  [undefined, "shop-app-1"],
])("the container names %s and %s collide", (one, other) => {
  const files = fleet({ shop: app({ container_name: one }), wiki: app({ container_name: other }) });
  expect(loadDesired(files).diagnostics).toMatchObject([
    { file: "host-roles/wiki.yaml", isErrorIfNew: true, message: expect.stringContaining(`a container ${other}`) },
  ]);
});

it("a router of Traefik belongs to one stack", () => {
  const routed = (name: string) => ({ labels: [`traefik.http.routers.${name}.rule=Host(\`a\`)`] });
  expect(problems({ shop: app(routed("web")), wiki: app(routed("web")) })).toEqual([
    "stack-collision: on n1, shop/app and wiki/app both define traefik.http.routers.web",
  ]);
  expect(problems({ shop: { services: { a: routed("web"), b: routed("web") } }, wiki: app(routed("wiki")) })).toEqual(
    [],
  );
});

const edge: Stack = { services: { proxy: { networks: ["web"] } }, networks: { web: { name: "web" } } };
const joining = (services: Stack["services"], more: Partial<Stack> = {}): Stack => ({
  services,
  networks: { web: { external: true } },
  role: { requires: ["edge"] },
  ...more,
});
const ON_WEB = { networks: ["web"] };

describe("an external network", () => {
  it("is created by a stack or command that comes first", () => {
    expect(problems({ edge, shop: joining({ app: ON_WEB }) })).toEqual([]);
    const above = [{ type: "command", run: "docker network create web", creates: "/run/web" }];
    expect(problems({ shop: joining({ app: ON_WEB }, { role: {}, above }) })).toEqual([]);
  });

  it("is named if it is misspelled", () => {
    const networks = { web: { external: true, name: "wbe" } };
    expect(problems({ edge, shop: joining({ app: ON_WEB, worker: ON_WEB }, { networks }) })).toEqual([
      "network-missing: on n1, shop joins the external network wbe, which nothing creates",
    ]);
  });

  it("is named if its role is not required", () => {
    expect(problems({ edge, shop: joining({ app: ON_WEB }, { role: {} }) })).toEqual([
      "network-missing: on n1, shop joins the external network web, which the role edge may create only later",
    ]);
  });
});

describe("a name on a shared network", () => {
  const aliased = (alias: string) => ({ networks: { web: { aliases: [alias] } } });

  it("is ambiguous if two stacks have it", () => {
    expect(problems({ edge, shop: joining({ db: ON_WEB }), wiki: joining({ db: ON_WEB, app: aliased("x") }) })).toEqual(
      ["ambiguous-service: on n1, shop/db and wiki/db both answer to db on the network web"],
    );
    expect(problems({ edge, shop: joining({ a: aliased("site") }), wiki: joining({ b: aliased("site") }) })).toEqual([
      "ambiguous-service: on n1, shop/a and wiki/b both answer to site on the network web",
    ]);
  });

  it("may repeat if each service has another one, or on the stacks' own networks", () => {
    const wiki = joining({ app: { ...ON_WEB, container_name: "wiki" }, db: {} });
    expect(problems({ edge, shop: joining({ app: aliased("shop"), db: {} }), wiki })).toEqual([]);
  });

  it("must not hide the dependency of another stack's service", () => {
    const shop = joining({ shop: { networks: ["web", "default"], depends_on: ["db"] }, db: {} });
    expect(problems({ edge, shop, wiki: joining({ db: ON_WEB }) })).toEqual([
      "ambiguous-service: on n1, shop/shop depends on db, but wiki/db answers to that name on the network web",
    ]);
  });
});

describe("a mount that leaves source", () => {
  const mounting = (volume: unknown, more = {}) => app({ volumes: [volume] }, more);

  it.each([
    "../shared/app.conf:/etc/app.conf:ro",
    "./../shared/app.conf:/etc/app.conf",
    { type: "bind", source: "../shared/app.conf", target: "/a", read_only: true },
  ])("is named if it is written %j", (volume) => {
    expect(problems({ shop: mounting(volume) })).toEqual([
      "mount-missing: on n1, shop/app mounts /srv/shared/app.conf from outside its source directory, and nothing provides it",
    ]);
  });

  it("is fine if it is data, absolute, or provided by a role of the node", () => {
    expect(problems({ shop: mounting("../data:/data"), wiki: mounting("../data/a:/a:ro") })).toEqual([]);
    expect(problems({ shop: mounting("/srv/shared/app.conf:/etc/app.conf:ro") })).toEqual([]);
    expect(problems({ shop: mounting("../wiki/compose.yaml:/a:ro"), wiki: app({}) })).toEqual([]);
  });
});

describe("Docker's address pools", () => {
  const many = (count: number) =>
    Object.fromEntries(Array.from({ length: count }, (_, index) => [`s${index}`, app({})]));
  const settings = (content: object) => [
    { type: "file", path: "/etc/docker/daemon.json", content: JSON.stringify(content) },
  ];
  const pools = settings({ "default-address-pools": [{ base: "10.200.0.0/16", size: 24 }] });
  const subnet = (range: string) => ({ networks: { default: { ipam: { config: [{ subnet: range }] } } } });
  const shared = (web: object) =>
    app({ networks: ["web"] }, { networks: { web: { external: true } }, stack: { ensure_networks: { web } } });

  it.each([
    ["a default network", true, app({})],
    ["a shared network", true, shared({})],
    ["only an IPv6 subnet", true, app({}, subnet("fd00::/64"))],
    ["other settings of Docker", true, app({}, { above: settings({ "live-restore": true }) })],
    ["its own subnet", false, app({}, subnet("10.9.0.0/24"))],
    ["a shared network with a subnet", false, shared({ subnet: "10.9.0.0/24" })],
    ["the host's network", false, app({ network_mode: "host" })],
    ["larger pools", false, app({}, { above: pools })],
    ["larger pools in a Jinja role", false, app({}, { above: pools, role: {} })],
  ])("a 26th stack with %s is warned of: %s", (_what, isWarned, last) => {
    const warning =
      "address-pools: on n1, the stacks need 26 networks, and Docker's default address pools have room for at most 30";
    expect(problems({ ...many(25), last })).toEqual(isWarned ? [warning] : []);
  });

  it.each([
    ["nothing", {}, "Declare"],
    ["a role", { above: settings({}) }, "to the /etc/docker/daemon.json of the role last"],
    [
      "the library's role",
      { above: settings({}), role: { vars: { docker_settings: "" } } },
      "variable docker_settings",
    ],
  ])("the hint fits a node on which %s declares Docker's settings", (_what, more, hint) => {
    const { diagnostics } = loadDesired(fleet({ ...many(25), last: app({}, more) }));
    expect(diagnostics.find(({ code }) => code === "address-pools").hint).toContain(hint);
  });

  it("larger pools in a Jinja role also count for the stacks of other roles", () => {
    expect(problems({ ...many(30), engine: app({}, { above: pools, role: {} }) })).toEqual([]);
  });
});
