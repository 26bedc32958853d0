import { mayHideFailure } from "../../../../shell/strict-script.ts";
import { untranslatable } from "../findings.ts";
import { maskJinjaTags, wholeExpression } from "../jinja-tags.ts";
import { containsJinja, escapePattern, splitWords, toJinjaExpression, withJinjaFilters } from "../values.ts";
import { cronModule } from "./cron.ts";
import {
  existenceCheck,
  guardedCommandResource,
  type ImportedResourceFields,
  type ModuleArguments,
  type ModuleTranslator,
  type ModuleTranslators,
  sh,
  shellWord,
} from "./module.ts";
import { mountModule } from "./mount.ts";
import { ufwModule } from "./ufw.ts";

const UNIT_TYPES = "service|socket|timer|path|mount|automount|swap|slice|target";
export const DAEMON_RELOAD = "systemctl daemon-reload";

function unitName(name: string, settled: string): string {
  if (new RegExp(`\\.(${UNIT_TYPES})$`).test(settled)) return name;
  return wholeExpression(settled) !== undefined
    ? `${name}{{ '' if ${toJinjaExpression(name)} is search('[.](${UNIT_TYPES})$') else '.service' }}`
    : `${name}.service`;
}

/**
 * Translates `service` and `systemd`. The states `restarted` and `reloaded` are kept, and later become triggers if the
 * task is a handler.
 */
function service(args: ModuleArguments): readonly ImportedResourceFields[] {
  args.ignore("no_block", "sleep", "use");
  const isMasked = args.raw("masked") === undefined ? undefined : args.isOn("masked");
  args.choice("scope", ["system"]);

  const reloadsManager = args.flag("daemon_reload", "daemon-reload");
  const name = args.value("name", "service", "unit");
  const enabled = args.flag("enabled");
  const settled = args.settled("state");
  const state = settled === "restarted" || settled === "reloaded" ? settled : args.value("state");
  if (name === undefined || (state ?? enabled ?? isMasked) === undefined)
    return reloadsManager ? [{ type: "command", run: DAEMON_RELOAD }] : [];

  const unit = unitName(String(name), args.settled("name", "service", "unit") ?? "");
  const hasMask = sh`readlink ${`/etc/systemd/system/${unit}`} | grep -qx /dev/null`;
  if (isMasked) {
    if (enabled || (state ?? "stopped") !== "stopped") untranslatable("a masked unit is started or enabled");
    const disable = enabled === undefined ? "" : sh`systemctl disable ${unit}; `;
    const stop = guardedCommandResource(sh`systemctl stop ${unit}`, sh`! systemctl is-active ${unit}`);
    return [
      guardedCommandResource(disable + sh`systemctl mask ${unit}`, hasMask),
      ...(state === undefined ? [] : [stop]),
    ];
  }

  // A `systemd_unit` resource refuses a masked unit with a clear error, so only a task without one needs a command.
  if ((state ?? enabled) === undefined) return [guardedCommandResource(sh`systemctl unmask ${unit}`, `! ${hasMask}`)];
  return [{ type: "systemd_unit", name: unit, state, enabled }];
}

function command(args: ModuleArguments, run: string): readonly ImportedResourceFields[] {
  args.ignore("warn");
  const cwd = args.raw("chdir") === undefined ? undefined : args.path("chdir");
  const path = (name: string): string | undefined => {
    if (args.raw(name) === undefined) return undefined;
    const texts = [...args.everyText(name), ...args.possibleValues(name).map(String)];
    if (texts.some((text) => /^~|[*?[]|\$[a-z_{]/i.test(maskJinjaTags(text).masked)))
      untranslatable(`${name} has a wildcard, ~ or an environment variable`, "Write the check as unless.");
    return cwd === undefined || /^[/{]/.test(args.text(name)) ? args.path(name) : `${cwd}/${args.text(name)}`;
  };
  const creates = path("creates");

  const removes = path("removes");
  if (removes !== undefined && args.everyPath("removes").some((path) => args.earlier.writtenFiles.has(path)))
    untranslatable("it removes a file that an earlier task writes", "Let the command write that file itself.");
  if (removes === undefined) return [{ type: "command", run, creates, cwd, user: args.user }];

  return [
    {
      ...guardedCommandResource(
        run,
        `! ${existenceCheck(removes)}${creates === undefined ? "" : ` || ${existenceCheck(creates)}`}`,
        args.user,
      ),
      cwd,
    },
  ];
}

/** Escapes the text of a `command` task for the shell, because that module treats operators and wildcards literally. */
function withoutShell(args: ModuleArguments): string {
  const line = args.text("cmd", "_raw");
  const inserted = args.insertedTexts("cmd", "_raw");
  // The operators in a variable cannot be escaped here. xargs splits words and reads quotes without being a shell.
  if (inserted.some((text) => /[|&;<>()*?`#[\n$]/.test(text))) {
    if ([maskJinjaTags(line).masked, ...inserted].some((text) => /\$[a-z_{]|(^|\s)~|\\["\\]/i.test(text)))
      untranslatable(
        "a variable brings special characters into a command that expands or escapes others",
        "Quote each word.",
      );
    return sh`printf %s ${line} | xargs -x env`;
  }

  const escapeSpecial = (part: string, special: string | undefined): string => (special ? `\\${part}` : part);
  const escapeWord = (word: string): string =>
    word.replace(/"(?:\\.|[^"\\])*"|'[^']*'|\\.|([|&;<>()*?`#[]|\$(?![a-z_{]))/gis, (part, special) =>
      part.startsWith('"')
        ? part.replace(/\\["\\]|([`\\]|\$(?![a-z_{]))/gis, escapeSpecial)
        : escapeSpecial(part, special),
    );
  const { masked, unmask } = maskJinjaTags(line);
  return unmask(splitWords(masked).map(escapeWord).map(withVariablesExpanded).join(" "));
}

/** The `command` module expands `$NAME` in any quotes, and leaves it as it is if that variable is not set. */
function withVariablesExpanded(word: string): string {
  const expand = (whole: string, plain?: string, braced?: string): string => {
    const name = plain ?? braced;
    if (name === undefined || /^(HOME|PATH|USER)$/.test(name)) return whole;
    return `\${${name}-\\${whole.replace("}", "\\}")}}`;
  };
  return word.replace(/"(?:\\.|[^"\\])*"|'[^']*'|(?:\\.|[^"'\\])+/gs, (part) =>
    part.startsWith("'")
      ? part.replace(
          /\$(?:([a-z_]\w*)|\{([a-z_]\w*)\})/gi,
          (whole, plain, braced) => `'"${expand(whole, plain, braced)}"'`,
        )
      : part.replace(/\\.|\$(?:([a-z_]\w*)|\{([a-z_]\w*)\})/gis, expand),
  );
}

function argumentVector(args: ModuleArguments): string {
  if (args.insertedTexts("argv").some((text) => /\$\{?(HOME|PATH|USER)\b|^~/.test(text)))
    untranslatable("argv has ~ or an environment variable", "Write the value, or a shell command.");
  return shellWord(args.words("argv"));
}

function shell(args: ModuleArguments): readonly ImportedResourceFields[] {
  const script = args.text("cmd", "_raw");
  const program = args.value("executable") ?? "/bin/sh";
  const run = program === "/bin/sh" ? script : sh`${program} -c ${script}`;
  // Ansible asks only for the last exit status.
  const isLenient = program === "/bin/sh" && mayHideFailure(maskJinjaTags(run).masked, "pipe");
  return command(args, isLenient ? `set +e${run.trim().includes("\n") ? "\n" : "; "}${run}` : run);
}

/** Normalizes boolean sysctl values to 1 or 0, as Ansible does. */
function sysctlValue(text: string): string {
  if (containsJinja(text))
    return withJinjaFilters(
      text,
      "string | trim | regex_replace('(?i)^(true|yes|on)$', '1') | regex_replace('(?i)^(false|no|off)$', '0')",
    );
  return text
    .trim()
    .replace(/^(true|yes|on)$/i, "1")
    .replace(/^(false|no|off)$/i, "0");
}

/**
 * Translates `sysctl` to a line in the file that Ansible uses, so that an already configured machine shows no drift.
 */
function sysctl(args: ModuleArguments): readonly ImportedResourceFields[] {
  const name = args.text("name", "key");
  const path = args.valueOr("/etc/sysctl.conf", "sysctl_file");
  const match = `^\\s*${containsJinja(name) ? withJinjaFilters(name, "regex_escape") : escapePattern(name)}\\s*=`;
  const isLive = [args.isOn("reload", true), args.isOn("sysctl_set")].includes(true);
  args.ignore("value");
  if (args.choice("state", ["present", "absent"]) === "absent") return [{ type: "line", path, match, state: "absent" }];

  const value = sysctlValue(args.text("value", "val"));
  const line = `${name}=${value}`;
  const live = guardedCommandResource(
    sh`sysctl -w ${line}`,
    sh`test "$(sysctl -n ${name} | xargs)" = "$(echo ${value} | xargs)"`,
  );
  return [{ type: "line", path, match, line, occurrence: "last", create: true }, ...(isLive ? [live] : [])];
}

/** Builds the translator for a module that takes only a name and becomes a command with an `unless` check. */
function named(
  write: (name: string, args: ModuleArguments) => readonly [run: string, unless: string],
): ModuleTranslator {
  return (args) => {
    args.choice("state", ["present"]);
    return [guardedCommandResource(...write(args.text("name"), args), args.user)];
  };
}

function alternatives(args: ModuleArguments): readonly ImportedResourceFields[] {
  args.choice("state", ["selected"]);
  const name = args.text("name");
  const path = args.path("path");

  const link =
    args.raw("link") === undefined
      ? sh`"$(update-alternatives --query ${name} | sed -n 's/^Link: //p')"`
      : shellWord(args.path("link"));
  const install = `update-alternatives --install ${link} ${shellWord([name, path, args.valueOr(50, "priority")])}`;
  const run = `${sh`update-alternatives --list ${name} | grep -qxF ${path}`} || ${install}\n${sh`update-alternatives --set ${name} ${path}`}`;
  return [guardedCommandResource(run, sh`readlink ${`/etc/alternatives/${name}`} | grep -qxF ${path}`)];
}

function apacheModule(args: ModuleArguments): readonly ImportedResourceFields[] {
  const name = args.text("name");
  const link = `/etc/apache2/mods-enabled/${name}.load`;
  if (args.choice("state", ["present", "absent"]) === "present")
    return [guardedCommandResource(sh`a2enmod ${name}`, sh`test -e ${link}`)];
  return [guardedCommandResource(sh`a2dismod ${args.isOn("force") ? ["-f", name] : name}`, sh`test ! -e ${link}`)];
}

/** Adds a capability to those that a file has, in place of its earlier flags. */
function capabilities(args: ModuleArguments): readonly ImportedResourceFields[] {
  args.choice("state", ["present"]);
  const [, name, written = ""] =
    /^(cap_\w+)[+=]([eip]+)$/.exec(args.settled("capability", "cap")?.toLowerCase() ?? "") ??
    untranslatable("capability is not one fixed name with its flags");
  const path = args.path("path", "key");
  const flags = [...written].sort().join("");
  const run = `${sh`file=${path}`} && old=$(getcap "$file") && setcap "\${old#"$file"} ${name}=${flags}" "$file"`;
  return [guardedCommandResource(run, sh`getcap ${path} | grep -qE ${`[ ,]${name}(,[a-z_,]+)?[=+]${flags}( |$)`}`)];
}

/** Only Ubuntu's `locale-gen` takes the name as an argument. */
const GENERATE_LOCALE = `if [ -d /var/lib/locales/supported.d ]; then locale-gen "$NAME"
else perl -pi -e 's/#?\\s*$ENV{NAME} (.+)/$ENV{NAME} $1/' /etc/locale.gen && locale-gen; fi
`;

export const SYSTEM_MODULES: ModuleTranslators = {
  alternatives,
  apache2_module: apacheModule,
  command: (args) => command(args, Array.isArray(args.raw("argv")) ? argumentVector(args) : withoutShell(args)),
  capabilities,
  cron: cronModule,
  hostname: named((name) => [
    sh`hostnamectl set-hostname ${name} && hostnamectl --pretty set-hostname ${name}`,
    sh`grep -qxF ${name} /etc/hostname`,
  ]),
  locale_gen: named((name) => [
    `export NAME=${shellWord(name)}\n${GENERATE_LOCALE}`,
    sh`locale -a | tr -d - | grep -qixF "$(echo ${name} | tr -d -)"`,
  ]),
  modprobe: named((name) => [
    sh`modprobe ${name}`,
    sh`test -d ${`/sys/module/${containsJinja(name) ? withJinjaFilters(name, "replace('-', '_')") : name.replaceAll("-", "_")}`}`,
  ]),
  mount: mountModule,
  service,
  shell,
  sysctl,
  systemd: service,
  systemd_service: service,
  timezone: named((name) => [
    sh`timedatectl set-timezone ${name}`,
    sh`cmp -s /etc/localtime ${`/usr/share/zoneinfo/${name}`}`,
  ]),
  ufw: ufwModule,
};
