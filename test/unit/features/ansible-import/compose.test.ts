import { expect, it } from "vitest";
import { imported } from "./imported.ts";

const COMPOSE = `services:\n  app:\n    image: app:\${TAG:-1}\n    restart: always\n    volumes: [./conf/app.conf:/etc/app.conf]\n`;
const UP = "community.docker.docker_compose_v2";
const FILES = {
  "roles/app/defaults/main.yml": "directory: /opt/My.Shop\ntag: '1.4'",
  "roles/app/files/docker-compose.yml": COMPOSE,
  "roles/app/templates/app.conf.j2": "tag {{ tag }}\n",
  "roles/app/templates/env.j2": "# Managed.\nTAG={{ tag }}\nexport GREETING='a $b' # why\nEMPTY=\nURL=\"x#y\"\n",
};
const DIRECTORY = 'file: { path: "{{ directory }}", state: directory, mode: "0755" }';
const COPY = 'copy: { src: docker-compose.yml, dest: "{{ directory }}/" }';
const up = (more = "") => `${UP}: { project_src: "{{ directory }}", ${more} }`;

function importStack(tasks: readonly string[], more: Record<string, string> = {}) {
  const result = imported(tasks, { ...FILES, ...more });
  const resource = (id: string) => result.declared("a").find(({ spec }) => spec.id === id);
  return {
    ...result,
    statuses: result.tasks.map(({ status }) => status).join(" "),
    stacks: (node = "a") => result.on(node).filter(({ type }) => type === "compose"),
    spec: (id: string) => resource(id)?.spec,
    content: (path: string) => new TextDecoder().decode(resource(`file:${path}`).content.bytes()),
  };
}

it("the tasks that write a project and start it become one stack with Compose's name for it", () => {
  const { statuses, stacks, spec, content, file } = importStack(
    [
      DIRECTORY,
      "file: { path: /opt/My.Shop/conf, state: directory }",
      COPY,
      'template: { src: env.j2, dest: "{{ directory }}/.env" }',
      'template: { src: app.conf.j2, dest: "{{directory}}/conf/app.conf", mode: "0640" }',
      up("remove_orphans: true, wait: true, wait_timeout: 600"),
    ],
    { "host_vars/b.yml": "tag: '2.0'" },
  );
  expect(statuses).toBe("translated translated translated translated translated translated");
  expect(stacks()).toMatchObject([{ name: "myshop", directory: "/opt/My.Shop", timeout: 600_000 }]);
  expect(["a", "b"].map((node) => stacks(node)[0].derived.services[0].image)).toEqual(["app:1.4", "app:2.0"]);
  expect(spec("env:/opt/My.Shop/.env").vars).toMatchObject({ TAG: "1.4", GREETING: "a $b", EMPTY: "", URL: "x#y" });
  expect([content("/opt/My.Shop/conf/app.conf"), spec("file:/opt/My.Shop/conf/app.conf").mode]).toEqual([
    "tag 1.4\n",
    "0640",
  ]);
  expect(file("host-roles/app.yaml").match(/type: \w+/g)).toEqual(["type: compose"]);
  expect([
    file("host-roles/app/files/stack-myshop/docker-compose.yml"),
    file("host-roles/app/files/docker-compose.yml"),
  ]).toEqual([COMPOSE, undefined]);
});

it("an inline definition becomes a Compose file, with its secrets in env", () => {
  const environment = `{ NOTE: "{{ note }}", POSTGRES_PASSWORD: hunter2hunter2, DEBUG: "yes" }`;
  const { statuses, stacks, content, text, secrets } = importStack(
    [
      `${UP}: { project_name: shop, definition: { services: { app: { image: "app:{{ tag }}", environment: ${environment} } } } }`,
    ],
    { "group_vars/all.yml": `note: 'say "a": b'` },
  );
  expect(statuses).toBe("translated");
  expect(stacks()[0].derived.services).toMatchObject([{ image: "app:1.4", secrets: [{}] }]);
  expect(content("/srv/shop/compose.yaml")).toContain(
    `NOTE: "say \\"a\\": b"\n      POSTGRES_PASSWORD: \${SECRET_1}\n      DEBUG: "yes"`,
  );
  expect([text.includes("hunter2"), secrets.length]).toEqual([false, 1]);
});

it("a copied directory becomes the source, with files and profiles", () => {
  const { statuses, stacks, content } = importStack(
    ["copy: { src: tree/, dest: /srv/shop }", `${UP}: { project_src: /srv/shop/, files: [base.yml], profiles: [web] }`],
    {
      "roles/app/files/tree/base.yml": `name: store\n${COMPOSE}    profiles: [web]\n`,
      "roles/app/files/tree/conf/app.conf": "x",
    },
  );
  expect(statuses).toBe("translated translated");
  expect(stacks()).toMatchObject([{ name: "store", files: ["base.yml"], profiles: ["web"] }]);
  expect(content("/srv/shop/conf/app.conf")).toBe("x");
});

it("a loop over projects becomes one stack for each", () => {
  const { stacks } = importStack(
    [
      '{ copy: { src: "{{ item }}.yml", dest: "/srv/{{ item }}/compose.yml" }, loop: [one, two] }',
      `{ ${UP}: { project_src: "/srv/{{ item }}" }, loop: [one, two] }`,
    ],
    { "roles/app/files/one.yml": COMPOSE, "roles/app/files/two.yml": COMPOSE.replace("app:$", "other:$") },
  );
  expect(stacks().map(({ name, derived }) => `${name} ${derived.services[0].image}`)).toEqual([
    "one app:1",
    "two other:1",
  ]);
});

it("a directory that differs between nodes names each node's stack", () => {
  const { stacks } = importStack([DIRECTORY, COPY, up()], { "host_vars/b.yml": "directory: /srv/Other" });
  expect(["a", "b"].map((node) => stacks(node)[0].name)).toEqual(["myshop", "other"]);
});

it("a data directory and a mounted file of another owner stay resources of their own", () => {
  const { statuses, spec, stacks } = importStack([
    DIRECTORY,
    'file: { path: "{{ directory }}/data", state: directory, owner: "999" }',
    'copy: { content: x, dest: "{{ directory }}/own.conf", owner: "999" }',
    COPY,
    up(),
  ]);
  expect(statuses).toBe("translated translated translated translated translated");
  expect([spec("directory:/opt/My.Shop/data"), spec("file:/opt/My.Shop/own.conf"), ...stacks()]).toMatchObject([
    { owner: "999" },
    { owner: "999" },
    {},
  ]);
});

it("a handler restarts the stack after other files, and a command can follow the stack", () => {
  const { statuses, spec } = importStack(
    [
      DIRECTORY,
      `{ ${COPY}, notify: restart }`,
      "{ copy: dest=/etc/shop content=x, notify: restart }",
      `{ ${up()}, notify: warm }`,
    ],
    {
      "roles/app/handlers/main.yml": `- { name: restart, ${up("state: restarted")} }\n- { name: warm, command: /bin/warm }`,
    },
  );
  expect(statuses).not.toContain("untranslated");
  expect([spec("file:/etc/shop").restarts, spec("compose:myshop").restarts, spec("warm").run_on]).toEqual([
    ["compose:myshop"],
    undefined,
    ["compose:myshop"],
  ]);
});

it("a stack that only a handler starts is declared as running, with a note", () => {
  const { stacks, notes } = importStack([DIRECTORY, `{ ${COPY}, notify: start }`], {
    "roles/app/handlers/main.yml": `- { name: start, ${up()} }`,
  });
  expect(stacks()).toHaveLength(1);
  expect(notes.map(({ reason }) => reason).join()).toContain("also started where nothing has changed");
});

it.each([
  ["pull: always", [COPY, up("pull: always")], "no longer pulled"],
  ["recreate: always", [COPY, up("recreate: always")], "no longer restarted"],
  ["an environment", [COPY, `{ ${up()}, environment: { TAG: "3" } }`], "environment is not set"],
  [
    "a directory of another owner",
    [DIRECTORY.replace("mode", "owner: app, mode"), COPY, up()],
    "does not keep the owner",
  ],
])("a stack with %s is translated with a TODO", (_what, tasks, reason) => {
  const { tasks: reports, stacks, text } = importStack(tasks);
  expect(reports.at(-1)).toMatchObject({ status: "partial", reason: expect.stringContaining(reason) });
  expect([stacks().length, text.includes("TODO")]).toEqual([1, true]);
});

const env = (content: string) => `copy: { content: ${JSON.stringify(content)}, dest: "{{ directory }}/.env" }`;

it.each([
  ["files that are only on the node", [`${UP}: { project_src: /opt/other }`], "no earlier task"],
  ["state: absent", [up("state: absent")], "state: absent has no equivalent"],
  ["a subset of services", [up("services: [app]")], "with services has no equivalent"],
  ["a .env that interpolates", [env("A=1\nB=$A\n"), up()], "line 2 of its .env"],
  ["a .env with a statement", [env("{% if tag %}A=1{% endif %}\n"), up()], "statement"],
  ["a .env under a condition", [`{ ${env("A=1\n")}, when: tag == '1' }`, up()], ".env has a condition of its own"],
  [
    "a build",
    ['copy: { content: "services: { app: { build: . } }", dest: "{{ directory }}/docker-compose.override.yml" }', up()],
    "is not under the stack's build",
  ],
])("a stack with %s is reported, and its files are still written", (_what, tasks, reason) => {
  const { tasks: reports, stacks, content } = importStack([DIRECTORY, COPY, ...tasks]);
  expect(reports.at(-1)).toMatchObject({ status: "untranslated", reason: expect.stringContaining(reason) });
  expect([stacks(), content("/opt/My.Shop/docker-compose.yml")]).toEqual([[], COMPOSE]);
});

it.each([
  ["a directory", ["copy: { src: site/, dest: /opt/shop }"]],
  ["a stack", ["copy: { src: site/, dest: /opt/shop }", `${UP}: { project_src: /opt/shop }`]],
])("a .j2 file that Ansible copies into %s stays as it is", (_what, tasks) => {
  const { content } = importStack(tasks, {
    "roles/app/files/site/compose.yaml": "services: { app: { image: app:1, restart: always } }\n",
    "roles/app/files/site/page.j2": "{{ title }}",
  });
  expect(content("/opt/shop/page.j2")).toBe("{{ title }}");
});
