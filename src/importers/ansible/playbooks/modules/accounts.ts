import type { TemplateValue } from "../../../../templates/jinja/value.ts";
import { untranslatable } from "../findings.ts";
import { containsJinja, isAnsibleTrue, toJinjaExpression, withJinjaFilters } from "../values.ts";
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
 * Returns a `useradd` command for a system account without `shell`. A `user` resource would give it no login shell, and
 * declaring Ansible's default would change existing accounts.
 */
function creation(args: ModuleArguments, name: string): readonly ImportedResourceFields[] {
  if (!args.flag("system") || args.raw("shell") !== undefined) return [];
  const group = args.value("group");
  const choose = (value: TemplateValue, on: string, off: string): string =>
    containsJinja(value)
      ? withJinjaFilters(value, `bool | ternary('${on}', '${off}')`)
      : isAnsibleTrue(value)
        ? on
        : off;
  const options =
    choose(args.valueOr(false, "system"), " -r", "") +
    choose(args.valueOr(true, "create_home", "createhome"), " -m", " -M") +
    shellOptions({ "-u": args.value("uid"), "-g": group, "-d": args.value("home") });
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
    const group = groups[index] || String(args.earlier.groups.get(name) ?? name);
    if (!containsJinja(group)) args.earlier.groups.set(name, group);
  }
}

function user(args: ModuleArguments): readonly ImportedResourceFields[] {
  const name = args.text("name", "user");
  const state = args.presence();
  args.allow({ move_home: false, generate_ssh_key: false, local: false });
  args.ignore("update_password", "force");
  if (args.flag("remove") && state !== undefined)
    args.caveat("the home directory of a removed account is kept", "Declare the directory absent, with purge.");
  if (state === "absent") return [{ type: "user", name, state }];
  if (!/^[!*]+$/.test(String(args.raw("password") ?? "!")))
    args.caveat("the password is not managed", "Set it with a command that has the hash as a secret in env.");
  const [system, home, groups] = [args.flag("system"), args.value("home"), args.list("groups")];
  const hasHome = args.valueOr(true, "create_home", "createhome");
  const append = args.flag("append");
  const [group, comment] = [args.value("group"), args.value("comment")];
  const when = state === undefined ? [] : [`${toJinjaExpression(state)} != 'absent'`];
  rememberGroups(args);
  return [
    ...creation(args, name).map((one) => ({ ...one, when })),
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
  ];
}

const KEY_LINES = "regex_findall('(?m)^[^#\\s].*')";

/** Returns a shell command that prints the task's authorized_keys lines, with `key_options` and `comment` applied. */
function printKeys(args: ModuleArguments, key: string): string {
  const [options, comment] = [args.valueOr("", "key_options"), args.valueOr("", "comment")];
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
  if (args.everyText("key").some((one) => one.startsWith("http")))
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
  group: (args) => [
    {
      type: "group",
      name: args.text("name"),
      gid: args.value("gid"),
      system: args.flag("system") || undefined,
      state: args.presence(),
    },
  ],
  user,
};
