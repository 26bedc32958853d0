import { untranslatable } from "../findings.ts";
import { asList, escapePattern, expressionOf, filtered, isComputed, splitWords } from "../values.ts";
import {
  checkedCommand,
  type Fields,
  type Module,
  type ModuleArguments,
  type Modules,
  sh,
  shellWord,
} from "./module.ts";

const UNIT_TYPES = "service|socket|timer|path|mount|automount|swap|slice|target";
export const DAEMON_RELOAD = "systemctl daemon-reload";

function unitName(name: string, settled: string): string {
  if (new RegExp(`\\.(${UNIT_TYPES})$`).test(settled)) return name;
  return /^\{\{[^}]*\}\}$/.test(settled)
    ? `${name}{{ '' if ${expressionOf(name)} is search('[.](${UNIT_TYPES})$') else '.service' }}`
    : `${name}.service`;
}

/** The states `restarted` and `reloaded` are passed on, and become triggers when the task is a handler. */
function service(args: ModuleArguments): readonly Fields[] {
  args.ignore("no_block", "sleep", "use");
  args.allow({ masked: false });
  args.choice("scope", ["system"]);
  const reloadsManager = args.flag("daemon_reload", "daemon-reload");
  const [name, state, enabled] = [args.value("name", "service", "unit"), args.value("state"), args.flag("enabled")];
  if (name === undefined || (state ?? enabled) === undefined)
    return reloadsManager ? [{ type: "command", run: DAEMON_RELOAD }] : [];
  return [
    {
      type: "systemd_unit",
      name: unitName(String(name), args.settled("name", "service", "unit") ?? ""),
      state,
      enabled,
    },
  ];
}

function command(args: ModuleArguments, run: string): readonly Fields[] {
  args.ignore("warn");
  const cwd = args.raw("chdir") === undefined ? undefined : args.path("chdir");
  const path = (name: string): string | undefined => {
    if (args.raw(name) === undefined) return undefined;
    if (/[*?]/.test(args.text(name))) untranslatable(`${name} has a wildcard`, "Write the check as unless.");
    return cwd === undefined || /^[/{~]/.test(args.text(name)) ? args.path(name) : `${cwd}/${args.text(name)}`;
  };
  const [creates, removes] = [path("creates"), path("removes")];
  if (removes === undefined) return [{ type: "command", run, creates, cwd, user: args.user }];
  return [
    {
      ...checkedCommand(
        run,
        sh`test ! -e ${removes}` + (creates === undefined ? "" : sh` || test -e ${creates}`),
        args.user,
      ),
      cwd,
    },
  ];
}

/** The `command` module uses no shell, so operators and wildcards are plain text. */
function withoutShell(line: string): string {
  const escapeWord = (word: string): string =>
    word.replace(/\{\{.*?\}\}|\{%.*?%\}|"(?:\\.|[^"\\])*"|'[^']*'|\\.|([|&;<>()*?`#[])/gs, (part, special) =>
      special ? `\\${part}` : part,
    );
  return splitWords(line).map(escapeWord).join(" ");
}

function shell(args: ModuleArguments): readonly Fields[] {
  const script = args.text("cmd", "_raw");
  const program = args.value("executable") ?? "/bin/sh";
  return command(args, program === "/bin/sh" ? script : sh`${program} -c ${script}`);
}

/** The job stays where Ansible put it. A `cron` resource has a file of its own, so the job would run twice. */
function cron(args: ModuleArguments): readonly Fields[] {
  const isAbsent = args.choice("state", ["present", "absent"]) === "absent";
  args.allow({ disabled: false, env: false });
  const marker = `#Ansible: ${args.text("name")}`;
  const user = args.value("user") ?? args.user ?? "root";
  const special = args.value("special_time");
  const fields = [["minute"], ["hour"], ["day", "dom"], ["month"], ["weekday", "dow"]].map(
    (names) => args.value(...names) ?? "*",
  );
  const schedule = special === undefined ? fields.join(" ") : `@${String(special)}`;
  const list = sh`crontab -u ${user} -l`;
  const others = list + sh` | awk -v name=${marker} '$0 == name { getline; next } 1'`;
  const install = sh`crontab -u ${user} -`;
  args.ignore("job");
  if (isAbsent) return [checkedCommand(`${others} | ${install}`, `! ${list} | grep -qxF ${shellWord(marker)}`)];
  const job = args.text("job", "value").trim();
  if (args.raw("cron_file") !== undefined) {
    const path = args.text("cron_file").replace(/^(?!\/)/, "/etc/cron.d/");
    const jobLine = {
      type: "line",
      path,
      line: `${schedule} ${String(user)} ${job}`,
      match: isComputed(job) ? `${filtered(job, "regex_escape")}$` : `${escapePattern(job)}$`,
    };
    return [{ type: "line", path, line: marker, create: true }, jobLine];
  }
  const line = `${schedule} ${job}`;
  return [
    checkedCommand(
      `{ ${others}; printf '%s\\n' ${shellWord([marker, line])}; } | ${install}`,
      `${list} | grep -qxF ${shellWord(line)}`,
    ),
  ];
}

/** The setting stays in Ansible's file, so that a configured machine has no drift. */
function sysctl(args: ModuleArguments): readonly Fields[] {
  const name = args.text("name", "key");
  const path = args.value("sysctl_file") ?? "/etc/sysctl.conf";
  const match = `^${isComputed(name) ? filtered(name, "regex_escape") : escapePattern(name)}\\s*=`;
  const isLive = [args.isOn("reload", true), args.isOn("sysctl_set")].includes(true);
  args.ignore("value");
  if (args.choice("state", ["present", "absent"]) === "absent") return [{ type: "line", path, match, state: "absent" }];
  const value = args
    .text("value", "val")
    .replace(/^true$/, "1")
    .replace(/^false$/, "0");
  const line = `${name}=${value}`;
  const live = checkedCommand(sh`sysctl -w ${line}`, sh`sysctl -n ${name} | tr '\\t' ' ' | grep -qxF -- ${value}`);
  return [{ type: "line", path, match, line, create: true }, ...(isLive ? [live] : [])];
}

/** A module that makes one named thing present, as a command and its check. */
function named(write: (name: string, args: ModuleArguments) => readonly [run: string, unless: string]): Module {
  return (args) => {
    args.choice("state", ["present"]);
    return [checkedCommand(...write(args.text("name"), args), args.user)];
  };
}

export const SYSTEM_MODULES: Modules = {
  alternatives: named((name, args) => [
    sh`update-alternatives --set ${name} ${args.text("path")}`,
    sh`readlink ${`/etc/alternatives/${name}`} | grep -qxF ${args.text("path")}`,
  ]),
  apache2_module: named((name) => [sh`a2enmod ${name}`, sh`test -e ${`/etc/apache2/mods-enabled/${name}.load`}`]),
  command: (args) =>
    command(
      args,
      Array.isArray(args.raw("argv")) ? shellWord(asList(args.value("argv"))) : withoutShell(args.text("cmd", "_raw")),
    ),
  cron,
  hostname: named((name) => [sh`hostnamectl set-hostname ${name}`, sh`grep -qxF ${name} /etc/hostname`]),
  modprobe: named((name) => [
    sh`modprobe ${name}`,
    sh`test -d ${`/sys/module/${isComputed(name) ? filtered(name, "replace('-', '_')") : name.replaceAll("-", "_")}`}`,
  ]),
  service,
  shell,
  sysctl,
  systemd: service,
  systemd_service: service,
  timezone: named((name) => [
    sh`timedatectl set-timezone ${name}`,
    sh`cmp -s /etc/localtime ${`/usr/share/zoneinfo/${name}`}`,
  ]),
};
