import type { TemplateValue } from "../../../../templates/jinja/value.ts";
import { untranslatable } from "../findings.ts";
import { containsJinja, isAnsibleTrue, isSameJson, toJinjaExpression, withJinjaFilters } from "../values.ts";
import {
  guardedCommandResource,
  type ImportedResourceFields,
  type ModuleArguments,
  type ModuleTranslators,
  mayBeOmitted,
  sh,
  shellOptions,
  shellWord,
} from "./module.ts";

/**
 * Returns a `useradd` command where a `user` resource would give a new account another shell or primary group than
 * Ansible does. Declaring Ansible's default instead would change existing accounts.
 */
function creation(args: ModuleArguments, name: string): readonly ImportedResourceFields[] {
  const group = args.value("group");
  const shell = args.value("shell");
  const names = args.everyText("name", "user");
  const hasNamesake = group === undefined && names.some((name) => args.earlier.createdGroups.has(name));
  if (shell !== undefined && !mayBeOmitted(shell) && !hasNamesake) return [];

  const choose = (value: TemplateValue, on: string, off: string): string =>
    containsJinja(value)
      ? withJinjaFilters(value, `bool | ternary('${on}', '${off}')`)
      : isAnsibleTrue(value)
        ? on
        : off;
  const options =
    choose(args.valueOr(false, "system"), " -r", "") +
    choose(args.valueOr(true, "create_home", "createhome"), " -m", " -M") +
    shellOptions({ "-u": args.value("uid"), "-g": group, "-d": args.value("home"), "-s": shell });

  // Without -N, useradd fails if a group has the account's name.
  const existingGroup = group === undefined || mayBeOmitted(group) ? sh` $(getent group ${name} | sed 's/.*/-N/')` : "";
  return [
    {
      ...guardedCommandResource(`useradd${options}${existingGroup} ${shellWord(name)}`, sh`getent passwd ${name}`),
      undo: sh`! getent passwd ${name} || userdel ${name}`,
    },
  ];
}

function rememberGroups(args: ModuleArguments): void {
  const groups = args.everyText("group");
  for (const [index, name] of args.everyText("name", "user").entries()) {
    const usual = args.earlier.createdGroups.has(name) ? "users" : name;
    const group = groups[index] || String(args.earlier.groups.get(name) ?? usual);
    if (!containsJinja(group)) args.earlier.groups.set(name, group);
  }
}

/** Reports a list of groups that replaces an earlier one, because rollcall merges the lists of several roles. */
function rememberMemberships(args: ModuleArguments, groups: TemplateValue): void {
  for (const name of args.everyText("name", "user").filter((text) => !text.includes("item"))) {
    if (args.flag("append") !== true && !isSameJson(args.earlier.memberships.get(name) ?? groups, groups))
      args.caveat("the account keeps the groups that an earlier task gives it", "List its groups in one place.");
    args.earlier.memberships.set(name, groups);
  }
}

/** Returns the commands for a password that locks the account, and for `password_lock`. Hashes are only reported. */
function passwordCommands(args: ModuleArguments, name: string): readonly ImportedResourceFields[] {
  const stored = sh`getent shadow ${name} | cut -d: -f2`;
  const password = args.raw("password") === undefined ? undefined : (args.settled("password") ?? "");
  const isOnCreate = args.choice("update_password", ["always", "on_create"]) === "on_create";
  const isLocked = args.raw("password_lock") === undefined ? undefined : args.isOn("password_lock");
  if (isLocked === false) untranslatable("password_lock: false has no equivalent");

  const lock = isLocked ? [guardedCommandResource(sh`usermod -L ${name}`, `${stored} | grep -q '^!'`)] : [];
  // A new account has no password, so a lock that applies only to new accounts needs nothing.
  if (password === undefined || (/^[!*]+$/.test(password) && isOnCreate)) return lock;
  if (!/^[!*]+$/.test(password)) {
    args.caveat("the password is not managed", "Set it with a command that has the hash as a secret in env.");
    return lock;
  }

  const wanted = isLocked && !password.startsWith("!") ? `!${password}` : password;
  return [guardedCommandResource(sh`usermod -p ${wanted} ${name}`, stored + sh` | grep -qxF ${wanted}`)];
}

/** Returns the command for `generate_ssh_key`, with Ansible's defaults. */
function keyCommands(args: ModuleArguments, name: string): readonly ImportedResourceFields[] {
  if (!args.isOn("generate_ssh_key")) return [];
  if (args.isOn("force")) untranslatable("force replaces the SSH key in every run");
  const type = String(args.valueOr("rsa", "ssh_key_type"));
  const file = args.valueOr(`.ssh/id_${type}`, "ssh_key_file");
  const comment = args.value("ssh_key_comment");
  const options = shellOptions({ "-t": type, "-b": args.value("ssh_key_bits") });
  const label = comment === undefined ? '"ansible-generated on $(hostname)"' : shellWord(comment);
  const run = `${sh`cd && mkdir -p -m 700 "$(dirname ${file})"`} && ssh-keygen -q${options} -C ${label} -N '' -f ${shellWord(file)}`;
  return [guardedCommandResource(run, sh`cd && test -f ${file}`, name)];
}

function group(args: ModuleArguments): readonly ImportedResourceFields[] {
  const state = args.presence();
  if (state !== "absent") for (const name of args.everyText("name")) args.earlier.createdGroups.add(name);
  return [
    { type: "group", name: args.text("name"), gid: args.value("gid"), system: args.flag("system") || undefined, state },
  ];
}

function user(args: ModuleArguments): readonly ImportedResourceFields[] {
  const name = args.text("name", "user");
  const state = args.presence();
  args.allow({ move_home: false, local: false });
  args.ignore("force");

  if (args.flag("remove") && state !== undefined)
    args.caveat("the home directory of a removed account is kept", "Declare the directory absent, with purge.");
  if (state === "absent") {
    args.ignore("update_password", "password", "password_lock", "shell", "comment", "uid", "group", "groups", "append");
    return [{ type: "user", name, state }];
  }

  const system = args.flag("system");
  const home = args.value("home");
  const groups = args.list("groups");
  const hasHome = args.valueOr(true, "create_home", "createhome");

  const append = args.flag("append");
  const group = args.value("group");
  const comment = args.valueAsText("comment");
  const when = state === undefined ? [] : [`${toJinjaExpression(state)} != 'absent'`];
  rememberGroups(args);
  if (groups !== undefined) rememberMemberships(args, groups);

  return [
    ...creation(args, name).map((resource) => ({ ...resource, when })),
    {
      type: "user",
      name,
      system: system || undefined,
      uid: args.value("uid"),
      group,
      comment,
      home,
      create_home: containsJinja(hasHome)
        ? hasHome
        : system || !isAnsibleTrue(hasHome)
          ? isAnsibleTrue(hasHome)
          : undefined,
      shell: args.value("shell"),
      groups,
      append: groups && (append || undefined),
      state,
    },
    ...[...passwordCommands(args, name), ...keyCommands(args, name)].map((resource) => ({ ...resource, when })),
  ];
}

const KEY_LINES = "regex_findall('(?m)^[^#\\s].*')";

/** Returns a shell command that prints the task's authorized_keys lines, with `key_options` and `comment` applied. */
function printKeys(args: ModuleArguments, key: string): string {
  const options = args.valueOr("", "key_options");
  const comment = args.textOr("", "comment");
  const print = sh`printf '%s\\n' ${key} | sed -n 's/[[:space:]]*$//; /^[^#]/p'`;
  if (options === "" && comment === "") return print;
  const program = String.raw`s/^.*?(?=\S+ AAAA)/$ENV{OPTIONS} / if $ENV{OPTIONS}; s/ AAAA\S+\K.*/ $ENV{COMMENT}/ if $ENV{COMMENT}`;
  return print + sh` | OPTIONS=${options} COMMENT=${comment} perl -pe ${program}`;
}

/**
 * Translates `authorized_key`. A task that is not exclusive becomes a command, because a `user` resource replaces the
 * whole list of keys.
 */
function authorizedKey(args: ModuleArguments): readonly ImportedResourceFields[] {
  args.allow({ manage_dir: true });
  const isAbsent = args.choice("state", ["present", "absent"]) === "absent";
  const name = args.text("user");

  const key = args.text("key").trim();
  if (args.everyText("key").some((key) => key.startsWith("http")))
    untranslatable("the keys are fetched from a URL", "List them under authorized_keys of the user.");
  if (args.isOn("exclusive") && !isAbsent) {
    const keys = containsJinja(key) ? withJinjaFilters(key, KEY_LINES) : (key.match(/^[^#\s].*/gm) ?? []);
    return [{ type: "user", name, authorized_keys: keys }];
  }

  // Like Ansible, this identifies a key by its data, so that new options replace the line without them.
  const variables = `file=$HOME/.ssh/authorized_keys
keys=$(${printKeys(args, key)})
test -n "$keys" || exit 0
data=$(printf '%s\\n' "$keys" | grep -oE ' AAAA[^ ]+') || exit 1
`;

  const run = `# ${isAbsent ? "remove" : "add"} SSH keys of ${name}
${variables}umask 077
mkdir -p "$HOME/.ssh" && touch "$file" &&
  { grep -vF "$data" "$file"; test $? -le 1${isAbsent ? "" : ` && printf '%s\\n' "$keys"`}; } >"$file.new" && mv "$file.new" "$file"
`;

  const unless = isAbsent
    ? `! grep -v '^#' "$file" | grep -F "$data"`
    : `test "$(grep -F "$data" "$file" | sed -n 's/[[:space:]]*$//; /^[^#]/p' | sort -u)" = "$(printf '%s\\n' "$keys" | sort -u)"`;
  return [guardedCommandResource(run, variables + unless, name)];
}

export const ACCOUNT_MODULES: ModuleTranslators = {
  authorized_key: authorizedKey,
  group,
  user,
};
