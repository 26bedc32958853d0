import type { Diagnostic } from "../../kit/diagnostic.ts";

/** Maps Ansible modules to the equivalent resource types. */
const TYPES: ReadonlyMap<string, string> = new Map(
  Object.entries({
    apt: "package",
    apt_repository: "package_repository",
    authorized_key: "user with authorized_keys",
    blockinfile: "block",
    copy: "file",
    dnf: "package",
    get_url: "download",
    lineinfile: "line",
    service: "systemd_unit",
    shell: "command",
    systemd: "systemd_unit",
    template: "file, with a source that ends in .j2",
    unarchive: "download with unpack: true",
    yum: "package",
    yum_repository: "package_repository",
  }),
);

/** Maps Ansible's parameter names to rollcall's keys. Type-specific entries have the form `TYPE.KEY`. */
const KEYS: ReadonlyMap<string, string> = new Map(
  Object.entries({
    dest: "path",
    firstmatch: "occurrence",
    insertafter: "after",
    insertbefore: "before",
    loop: "for_each",
    notify: "restarts or reloads",
    with_dict: "for_each",
    with_items: "for_each",
    "block.block": "content",
    "command.cmd": "run",
    "command.chdir": "cwd",
    "command.environment": "env",
    "cron.hour": "schedule",
    "cron.minute": "schedule",
    "cron.special_time": "schedule",
    "cron.job": "run",
    "directory.src": "source",
    "download.checksum": "sha256",
    "download.src": "url",
    "file.src": "source",
    "line.regexp": "match",
    "link.src": "target",
  }),
);

/** Maps keys that accept a list in Ansible to the rollcall key that takes the list. */
const LIST_KEYS: ReadonlyMap<string, string> = new Map([["package.name", "names"]]);

export function ansibleTypeHint(module: string): string | undefined {
  const type = TYPES.get(module.replace(/^ansible\.\w+\./, ""));
  return type === undefined ? undefined : `For Ansible's ${module}, write type: ${type}.`;
}

/** Adds a hint with the right key to a diagnostic that was caused by an Ansible parameter name. */
export function withAnsibleHint(diagnostic: Diagnostic, type: string): Diagnostic {
  const key = diagnostic.key.split(".").at(-1) ?? "";
  const listKey = diagnostic.code === "wrong-type" ? LIST_KEYS.get(`${type}.${key}`) : undefined;
  if (listKey !== undefined) return { ...diagnostic, hint: `For several ${type}s, write ${listKey}: [a, b].` };
  const ours = diagnostic.code === "unknown-key" ? (KEYS.get(`${type}.${key}`) ?? KEYS.get(key)) : undefined;
  return ours === undefined ? diagnostic : { ...diagnostic, hint: `For Ansible's ${key}, write ${ours}.` };
}
