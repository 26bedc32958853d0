import { IDIOMS } from "./idioms.ts";
import { type Place, RoleBuilder, type Task, TOP, toYaml } from "./role-builder.ts";

export interface GeneratedCase {
  /** The name of the role and of its playbook. */
  readonly name: string;
  readonly title: string;
  readonly files: Readonly<Record<string, string>>;
  /** True if the import has to report a difference. */
  readonly reported?: boolean;
}

/** These need a second host, or fail inside loops. */
const ALONE = /once for all hosts|second try/;

function text(role: RoleBuilder): string {
  const name = (): string => role.variable(role.pick("a", "a", "b", "port", "derived"));
  return `{{ ${name()} }} {{ ${role.variable("unset")} | default('none') }} {{ ${name()} }}`;
}

function condition(role: RoleBuilder): string {
  return role.pick(
    role.variable("on"),
    role.variable("on"),
    `not ${role.variable("on")}`,
    `${role.variable("unset")} is not defined`,
    `${role.variable("unset")} is defined`,
    `${role.variable("a")} == 'default'`,
    `${role.variable("b")} != 'fact'`,
  );
}

function assignment(role: RoleBuilder, value: string): Task {
  return { [role.variable(role.pick("a", "b", "unset", "port"))]: value };
}

function attributes(role: RoleBuilder, mode: string): Task {
  const optional = `{{ ${role.variable("absent")} | default(omit) }}`;
  return {
    ...role.maybe(30, () => ({ mode: role.pick(mode, mode, optional) })),
    ...role.maybe(20, () => ({ owner: role.pick("ops", "root", optional) })),
    ...role.maybe(10, () => ({ group: "deploy" })),
  };
}

function notification(role: RoleBuilder): string {
  if (role.handlers.length > 0 && role.below(3) === 0) return String(role.pick(...role.handlers).name);
  const service = (state: string): Task => ({ service: { name: `probe@${role.name}`, state } });
  const path = role.newPath(TOP);
  const action = role.pick({}, {}, {}, service("restarted"), service("restarted"), service("started"), {
    shell: `${role.log("guarded")} && touch ${path}`,
    args: { creates: role.pick(path, `${role.directory}/same`) },
  });
  const topic = role.fresh("topic");
  const name = role.handler({ ...action, listen: topic, ...role.maybe(20, () => ({ when: condition(role) })) });
  const handler = role.handlers.at(-1) ?? {};
  Object.assign(
    handler,
    role.maybe(15, () => ({ notify: role.handler() })),
  );
  return role.pick(name, topic);
}

function change(role: RoleBuilder, place: Place): Task {
  const existing = (name: string): string => `${role.directory}/${name}`;
  const target = (name: string): string => (role.below(4) === 0 ? existing(name) : role.newPath(place));
  const template = (): string => {
    const name = `${role.fresh("page")}.j2`;
    role.files[`roles/${role.name}/templates/${name}`] =
      `{% if ${condition(role)} %}\n${text(role)}\n{% endif %}\nend\n`;
    return name;
  };
  const line = `${role.fresh("key")}${place.suffix}`;
  return role.pick<() => Task>(
    () => ({ copy: { dest: target("private"), content: `${text(role)}\n`, ...attributes(role, "0640") } }),
    () => ({ copy: { dest: target("same"), content: "same\n", force: role.pick(true, true, false) } }),
    () => ({ template: { src: template(), dest: role.newPath(place), ...attributes(role, "0600") } }),
    () => ({ file: { path: target("kept"), state: "directory", ...attributes(role, "0710") } }),
    () => ({ file: { path: role.newPath(place), state: "link", src: existing("settings") } }),
    () => ({ file: { path: target("obsolete"), state: "absent" } }),
    () => ({ file: { path: role.newPath(place), state: "touch", ...attributes(role, "0660") } }),
    () => ({ lineinfile: { path: existing("settings"), regexp: `^${line}=`, line: `${line}=${text(role)}` } }),
    () => ({ blockinfile: { path: existing("settings"), marker: `# {mark} ${line}`, block: text(role) } }),
    () => ({ replace: { path: existing("settings"), regexp: "^level=1$", replace: "level=2" } }),
    () => role.loggingCommand(place),
    () => role.loggingCommand(place),
    () => ({ command: `rm ${existing("leftover")}`, args: { removes: existing("leftover") } }),
    () => ({ service: { name: `probe@${role.name}`, state: "started" } }),
    () => ({ user: { name: role.pick(role.name, `${role.name}x`), comment: "Someone", create_home: false } }),
  )();
}

function loop(role: RoleBuilder, place: Place): { readonly keys: Task; readonly place: Place } {
  if (role.below(100) >= 18) return { keys: {}, place };
  const variable = place.suffix === "" ? role.pick("item", "entry") : `inner${place.depth}`;
  const items = role.pick<unknown>(["x", "y"], `{{ ${role.variable("list")} }}`, ["x", `{{ ${role.variable("a")} }}`]);
  return {
    keys: { [role.pick("loop", "with_items")]: items, loop_control: { loop_var: variable } },
    place: { ...place, suffix: `${place.suffix}-{{ ${variable} }}` },
  };
}

function commonKeys(role: RoleBuilder): Task {
  return {
    ...role.maybe(30, () => ({ when: condition(role) })),
    ...role.maybe(12, () => ({ tags: role.pick<unknown>("setup", ["never"], ["always"], ["always", "never"]) })),
    ...role.maybe(15, () => ({ vars: assignment(role, role.fresh("scoped")) })),
  };
}

function enclosure(role: RoleBuilder, outer: Place): Task {
  const place = { ...outer, depth: outer.depth + 1 };
  const body = (at: Place): Task[] => tasks(role, at, 1 + role.below(2));
  const notify = (): Task => role.maybe(15, () => ({ notify: notification(role) }));
  const otherRole = (at: Place): Task => {
    const name = `${role.name}_${role.fresh("inner")}`;
    role.files[`roles/${name}/tasks/main.yml`] = toYaml([role.copy(at, text(role))]);
    for (const kind of ["defaults", "vars"])
      role.files[`roles/${name}/${kind}/main.yml`] = toYaml(role.maybe(50, () => assignment(role, `inner-${kind}`)));
    return { name };
  };
  const looped = (make: (at: Place) => Task): Task => {
    const { keys, place: inner } = loop(role, place);
    return { ...make(inner), ...keys };
  };
  return role.pick<() => Task>(
    () => ({ block: body(place), ...role.maybe(20, () => ({ always: body(place) })), ...notify() }),
    () => ({ import_tasks: role.write("tasks", body(place)), ...notify() }),
    () => looped((at) => ({ include_tasks: role.write("tasks", body(at)) })),
    () => looped((at) => ({ include_tasks: { file: role.write("tasks", body(at)), apply: commonKeys(role) } })),
    () => looped((at) => ({ include_role: otherRole(at) })),
  )();
}

function tasks(role: RoleBuilder, place: Place, count: number): Task[] {
  return Array.from({ length: count }).flatMap((): Task[] => {
    const roll = role.below(100);
    if (roll < 20 && place.depth < 2) return [{ ...enclosure(role, place), ...commonKeys(role) }];
    if (roll < 33)
      return [{ set_fact: assignment(role, role.pick("fact", `{{ ${role.variable("b")} }}2`)), ...commonKeys(role) }];
    if (roll < 38) return [{ include_vars: role.write("vars", assignment(role, "included")), ...commonKeys(role) }];
    if (roll < 43) return [{ meta: "flush_handlers" }];
    if (roll < 51) return role.pick(...Object.entries(IDIOMS).filter(([name]) => !ALONE.test(name)))[1](role, place);
    const { keys, place: inner } = loop(role, place);
    return [
      {
        ...change(role, inner),
        ...keys,
        ...commonKeys(role),
        ...role.maybe(35, () => ({ notify: notification(role) })),
        ...role.maybe(6, () => ({ changed_when: role.pick(false, true) })),
      },
    ];
  });
}

function generateCase(name: string, title: string, seed: number, main: (role: RoleBuilder) => Task[]): GeneratedCase {
  const role = new RoleBuilder(name, seed);
  const prefixed = (values: Task): Task =>
    Object.fromEntries(Object.entries(values).map(([key, value]) => [role.variable(key), value]));
  const derived = `{{ ${role.variable("a")} }}!`;
  role.write("tasks", main(role), "main.yml");
  role.write("handlers", role.handlers, "main.yml");
  role.write("defaults", prefixed({ a: "default", b: "default", on: true, list: ["p", "q"], derived }), "main.yml");
  role.write("vars", prefixed({ port: 2222 }), "main.yml");
  const play = { hosts: role.hosts, gather_facts: false, remote_user: "root", roles: [{ role: name, ...role.entry }] };
  const files = {
    ...role.files,
    [`host_vars/web1/${name}.yml`]: toYaml(prefixed({ b: "host", port: 1111 })),
    [`${name}.yml`]: toYaml([play]),
  };
  return { name, title, files };
}

/** Returns one role for each idiom, followed by `count` roles of random tasks. */
export function generateCases(seed: number, count: number): readonly GeneratedCase[] {
  const idioms = Object.entries(IDIOMS).map(([title, idiom], index) =>
    generateCase(`idiom${index}`, title, seed + index, (role) => idiom(role, TOP)),
  );
  const random = Array.from({ length: count }, (_, index) =>
    generateCase(`random${index}`, `random role ${index} of seed ${seed}`, seed * 100_003 + index * 7919, (role) => {
      Object.assign(
        role.entry,
        role.maybe(15, () => ({ when: condition(role) })),
        role.maybe(15, () => assignment(role, "parameter")),
      );
      return [...tasks(role, TOP, 3 + role.below(3)), role.copy(TOP, text(role))];
    }),
  );
  return [...idioms, ...random];
}
