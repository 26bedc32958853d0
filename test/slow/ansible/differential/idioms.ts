import type { Place, RoleBuilder, Task } from "./role-builder.ts";

type Idiom = (role: RoleBuilder, place: Place) => Task[];

/** Combinations of tasks that a translation of one task at a time gets wrong. */
export const IDIOMS: Readonly<Record<string, Idiom>> = {
  "locked password": (role) => [{ user: { name: role.name, password: role.pick("!", "*", "!!") } }],
  "include whose tasks change its condition": (role, place) => {
    const name = role.variable(role.fresh("once"));
    const file = role.write("tasks", [{ set_fact: { [name]: 1 } }, role.copy(place)]);
    return [{ include_tasks: file, when: `${name} is not defined` }];
  },
  "flushed handler": (role, place) => [
    { ...role.copy(place), notify: role.handler() },
    { meta: "flush_handlers" },
    role.loggingCommand(place),
  ],
  "stat before the path is written": (role, place) => {
    const [path, result] = [role.newPath(place), role.variable(role.fresh("stat"))];
    return [
      { stat: { path }, register: result },
      { copy: { dest: path, content: "early\n" } },
      { shell: `${role.log("guarded")} && touch ${path}`, when: `not ${result}.stat.exists` },
    ];
  },
  "stat as a guard": (role, place) => {
    const [path, result] = [role.newPath(place), role.variable(role.fresh("stat"))];
    return [
      { stat: { path }, register: result },
      { shell: `${role.log("guarded")} && touch ${path}`, when: `not ${result}.stat.exists` },
    ];
  },
  "stat that notifies": (role, place) => {
    const result = role.variable(role.fresh("stat"));
    const keys = { register: result, changed_when: `not ${result}.stat.exists`, notify: role.handler() };
    return [{ stat: { path: role.newPath(place) }, ...keys }, role.copy(place)];
  },
  "change that is declared as none": (role, place) => [
    { ...role.copy(place), changed_when: false, notify: role.handler() },
  ],
  "guarded handler without a change": (role, place) => {
    const path = role.newPath({ ...place, suffix: "" });
    const notify = role.handler({ shell: `touch ${path}`, args: { creates: path } });
    return [{ copy: { dest: `${role.directory}/same`, content: "same\n" }, notify }];
  },
  "fact that is tagged never": (role, place) => [
    { set_fact: { [role.variable("a")]: "debug" }, tags: role.pick(["never"], "never", "debug,never") },
    role.copy(place, `{{ ${role.variable("a")} }}`),
  ],
  "fact that is set once for all hosts": (role, place) => {
    const name = role.variable("leader");
    role.hosts = "pair";
    return [
      { set_fact: { [name]: "{{ inventory_hostname }}" }, run_once: true },
      { ...role.copy(place, `{{ ${name} }}`), when: "inventory_hostname == 'web1'" },
    ];
  },
  "fact with a boolean word": (role, place) => {
    const [one, other] = [role.variable(role.fresh("word")), role.variable(role.fresh("word"))];
    return [
      { set_fact: `${one}=${role.pick("no", "yes", "TRUE")}` },
      { set_fact: { [other]: `{{ ${role.variable("on")} | ternary('yes', 'no') }}` } },
      role.copy(place, `{{ ${one} }} {{ ${other} }}`),
    ];
  },
  "command that succeeds at its second try": (role, place) => {
    const [tried, done, result] = [role.newPath(place), role.newPath(place), role.variable(role.fresh("try"))];
    const keys = { register: result, until: `${result} is succeeded`, retries: 2, delay: 0 };
    return [{ shell: `test -e ${tried} && touch ${done} || ! touch ${tried}`, args: { creates: done }, ...keys }];
  },
  "nested map before a variable": (role, place) => [
    role.copy(place, `port {{ {'a': {'b': 1}} | combine({'port': ${role.variable("port")}}) | to_json }}`),
  ],
  "existing paths without attributes": (role) => [
    { copy: { dest: `${role.directory}/private`, content: "new\n" } },
    { file: { path: `${role.directory}/kept`, state: "directory", mode: "0750" } },
  ],
  "restart after a command": (role, place) => {
    const service = { name: `probe@${role.name}` };
    const notify = [role.handler({ shell: `touch ${role.newPath({ ...place, suffix: "" })}` })];
    notify.push(role.handler({ service: { ...service, state: "restarted" } }));
    return [{ service: { ...service, state: "started" } }, { ...role.copy(place), notify }];
  },
  "reaction to a registered change": (role, place) => {
    const result = role.variable(role.fresh("copy"));
    const same = { copy: { dest: `${role.directory}/same`, content: "same\n" } };
    return [
      { ...role.pick(same, role.copy(place)), register: result },
      { shell: role.log("reaction"), when: role.pick(`${result}.changed`, `${result} is changed`) },
    ];
  },
};
