import { stringify } from "yaml";

type Files = Record<string, string>;

/** One way in which a fleet grows. Every fleet has `VALUE` in the file `changed`, which the benchmark later edits. */
export interface Dimension {
  readonly name: string;
  /** The usual size. The benchmark also runs ten times that. */
  readonly size: number;
  readonly fleet: (size: number) => Files;
  readonly changed?: string;
  readonly environment?: (size: number) => Files;
  /** Whether the size counts earlier versions of a role, which were each rolled out. */
  readonly isHistory?: true;
}

const times = (count: number, make) => Array.from({ length: count }, (_, index) => make(index));
const file = (path: string, content: string, more = {}) => ({ type: "file", path, content, ...more });
const template = (path: string, content: string) => file(path, content, { template: true });

function role(name: string, resources: readonly object[], more = {}): Files {
  return {
    [`host-roles/${name}.yaml`]: stringify({ role: name, description: "A role.", ...more, resources }),
  };
}

/** A service with twelve resources. */
function service(name: string, extra: readonly object[] = [], more = {}): Files {
  const resources = [
    { type: "directory", path: `/etc/${name}` },
    file(`/etc/${name}/main.conf`, "size = VALUE\n"),
    ...times(8, (index) => file(`/etc/${name}/part-${index}.conf`, `[part]\nnumber = ${index}\n`)),
    ...extra,
    file(
      `/etc/systemd/system/${name}.service`,
      "[Service]\nExecStart=/bin/sleep infinity\n[Install]\nWantedBy=multi-user.target\n",
    ),
    {
      type: "systemd_unit",
      name: `${name}.service`,
      state: "started",
      enabled: true,
      restart_on: [`file:/etc/${name}/main.conf`],
    },
  ];
  return role(name, resources, more);
}

function nodes(count: number, more = (_index: number) => ({})): Files {
  const entries = times(count, (index) => {
    const name = `node-${String(index).padStart(5, "0")}`;
    const node = {
      name,
      class: "server",
      address: `10.0.${index >> 8}.${index & 255}`,
      roles: ["app"],
      ...more(index),
    };
    return [`roster/nodes/${name}.yaml`, stringify(node)];
  });
  return Object.fromEntries(entries);
}

function fleet(files: Files, more = {}): Files {
  const settings = { version: 3, counters: "derived", generation: 1, signatures: "off", rollout: { parallel: 50 } };
  return { "roster/fleet.yaml": stringify({ ...settings, ...more }), ...files };
}

const OWN_VALUES = template("/etc/app/node.conf", "id = {{ server_id }}\nmemory = {{ memory_mb }}\n");
const PEERS = template(
  "/etc/app/peers",
  "{% for peer in nodes('all') %}{{ peer.address }} {{ peer.name }}\n{% endfor %}",
);
const ownValues = (index: number) => ({ vars: { server_id: index + 1, memory_mb: 512 + index } });

function distinctWithPeers(count: number): Files {
  return fleet({ ...service("app", [OWN_VALUES, PEERS]), ...nodes(count, ownValues) });
}

function treeFleet(paths: readonly string[], roster: Files = nodes(1)): Files {
  const tree = { type: "directory", path: "/srv/site", source: "site", purge: true };
  const files = paths.map((path) => [`host-roles/app/files/site/${path}`, `<p>${path} VALUE</p>\n`]);
  return fleet({ ...role("app", [tree]), ...Object.fromEntries(files), ...roster });
}

const treePaths = (files: number, directories: number): string[] =>
  times(files, (index) => `d${index % directories}/f${index}.html`);

const TREE_FILE = "host-roles/app/files/site/d0/f0.html";

function parcel(index: number): Files {
  const id = `parcel-${index}`;
  const steps = { apply: `touch /srv/${id}`, verify: `test -e /srv/${id}`, rollback: `rm /srv/${id}` };
  const targets = times(10, (node) => `node-0000${node}`);
  return {
    [`parcels/${id}/parcel.yaml`]: stringify({ id, title: "A change", targets: ["all"], ...steps }),
    [`parcels/${id}/registration.yaml`]: stringify({ generation: 1, by: "b", at: new Date().toISOString(), targets }),
  };
}

export const DIMENSIONS: readonly Dimension[] = [
  { name: "nodes", size: 100, fleet: (size) => fleet({ ...service("app"), ...nodes(size) }) },
  {
    name: "nodes with distinct values",
    size: 100,
    fleet: (size) => fleet({ ...service("app", [OWN_VALUES]), ...nodes(size, ownValues) }),
  },
  { name: "peers in a template", size: 100, fleet: distinctWithPeers },
  {
    name: "roles",
    size: 20,
    fleet: (size) => {
      const names = times(size, (index) => (index === 0 ? "app" : `role-${index}`));
      const roles = (node: number) => ({ roles: names.filter((_, index) => index % 5 === node % 5) });
      return fleet({ ...Object.assign({}, ...names.map((name) => service(name))), ...nodes(10, roles) });
    },
  },
  {
    name: "resources",
    size: 200,
    fleet: (size) =>
      fleet({
        ...service(
          "app",
          times(size, (index) => file(`/etc/app/extra-${index}`, `${index}\n`)),
        ),
        ...nodes(10),
      }),
  },
  {
    name: "items of a loop",
    size: 200,
    fleet: (size) => {
      const loop = {
        ...template("/etc/app/extra-{{ item }}", "{{ item }}\n"),
        for_each: `{{ range(${size}) | list }}`,
      };
      return fleet({ ...service("app", [loop]), ...nodes(10) });
    },
  },
  { name: "files of a tree", size: 500, fleet: (size) => treeFleet(treePaths(size, 50)), changed: TREE_FILE },
  { name: "directories of a tree", size: 200, fleet: (size) => treeFleet(treePaths(size, size)), changed: TREE_FILE },
  {
    name: "groups",
    size: 50,
    fleet: (size) => {
      const groups = times(size, (index) => [
        `roster/groups/group-${index}.yaml`,
        stringify({ match: [`label:rack=r${index % 50}`], vars: { [`value_${index}`]: index } }),
      ]);
      return fleet({
        ...service("app"),
        ...Object.fromEntries(groups),
        ...nodes(100, (index) => ({ labels: { rack: `r${index % 50}` } })),
      });
    },
  },
  {
    name: "secrets",
    size: 20,
    fleet: (size) => {
      const files = times(size, (index) => ({
        ...template(`/etc/app/key-${index}`, `key = {{ key_${index} }}\n`),
        mode: "0600",
      }));
      const vars = Object.fromEntries(times(size, (index) => [`key_${index}`, { secret_ref: `env:KEY_${index}` }]));
      return fleet(
        { ...service("app", files, { vars }), ...nodes(10) },
        { secrets: { env: times(size, (index) => `KEY_${index}`) } },
      );
    },
    environment: (size) => Object.fromEntries(times(size, (index) => [`KEY_${index}`, `a-secret-value-${index}-end`])),
  },
  {
    name: "parcels",
    size: 10,
    fleet: (size) => fleet(Object.assign({}, service("app"), nodes(10), ...times(size, parcel))),
  },
  { name: "history", size: 200, fleet: () => fleet({ ...service("app"), ...nodes(10) }), isHistory: true },
];
