import type { Value } from "../../../templates/jinja/value.ts";
import { untranslatable } from "../findings.ts";
import { expressionOf, filtered, isComputed } from "../values.ts";
import { checkedCommand, type Fields, type ModuleArguments, type Modules, sh, shellWord } from "./module.ts";

function user(args: ModuleArguments): readonly Fields[] {
  const name = args.text("name", "user");
  const state = args.presence();
  args.allow({ move_home: false, generate_ssh_key: false, local: false });
  args.ignore("update_password", "force");
  if (args.raw("remove") && state !== undefined)
    args.caveat("the home directory of a removed account is kept", "Declare the directory absent, with purge.");
  if (state === "absent") return [{ type: "user", name, state }];
  if (!/^[!*]+$/.test(String(args.raw("password") ?? "!")))
    args.caveat("the password is not managed", "Set it with a command that has the hash as a secret in env.");
  const [system, home, groups] = [args.flag("system"), args.value("home"), args.list("groups")];
  const append = args.flag("append");
  const hasHome = args.flag("create_home", "createhome") !== false;
  const [group, comment] = [args.value("group"), args.value("comment")];
  const when = state === undefined ? [] : [`${expressionOf(state)} != 'absent'`];
  const set = (value: Value): Value =>
    /\bnone\b/.test(String(value)) ? [...when, `${expressionOf(value)} is not none`] : when;
  const resources: Fields[] = [
    {
      type: "user",
      name,
      system: system || undefined,
      uid: args.value("uid"),
      home,
      shell: args.value("shell"),
      groups,
      append: groups && (append || undefined),
      state,
    },
  ];
  if (group !== undefined && group !== name)
    resources.push({
      ...checkedCommand(
        sh`usermod -g ${group} ${name}`,
        sh`id ${typeof group === "number" ? "-g" : "-gn"} ${name} | grep -qxF ${group}`,
      ),
      when: set(group),
    });
  if (comment !== undefined)
    resources.push({
      ...checkedCommand(
        sh`usermod ${name} -c ${comment}`,
        sh`getent passwd ${name} | cut -d: -f5 | grep -qxF -- ${comment}`,
      ),
      when: set(comment),
    });
  // Ansible gives a system account a home directory, and rollcall does not.
  if (system && hasHome)
    resources.push({
      type: "command",
      run: sh`mkhomedir_helper ${name} 0022`,
      unless: sh`test -e "$(getent passwd ${name} | cut -d: -f6)"`,
      when,
    });
  return resources;
}

const KEY_LINES = "regex_findall('(?m)^[^#\\s].*')";

function authorizedKey(args: ModuleArguments): readonly Fields[] {
  args.allow({ manage_dir: true });
  args.choice("state", ["present"]);
  const name = args.text("user");
  const key = args.text("key").trim();
  if (args.settled("key")?.startsWith("http"))
    untranslatable("the keys are fetched from a URL", "List them under authorized_keys of the user.");
  if (!args.isOn("exclusive")) {
    // A user's authorized_keys is the complete list, so it would remove the keys that this task keeps.
    const file = sh`"$(getent passwd ${name} | cut -d: -f6)/.ssh/authorized_keys"`;
    const missing = `printf '%s\\n' ${shellWord(key)} | grep '^[^#]' | grep -vxF -f ${file}`;
    const run = `umask 077\nfile=${file}\nmkdir -p "$(dirname "$file")" && touch "$file" && sed -i '$a\\' "$file"\n${missing.replace(file, '"$file"')} | tee -a "$file"\n`;
    return [checkedCommand(run, `test -f ${file} && ! ${missing}`, name)];
  }
  return [
    {
      type: "user",
      name,
      authorized_keys: isComputed(key) ? filtered(key, KEY_LINES) : (key.match(/^[^#\s].*/gm) ?? []),
    },
  ];
}

export const ACCOUNT_MODULES: Modules = {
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
