import { isList, type TemplateValue } from "../../../../templates/jinja/value.ts";
import { untranslatable } from "../findings.ts";
import { ansibleList, containsJinja, toJinjaExpression, withJinjaFilters } from "../values.ts";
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

const NAME = ["name", "pkg", "package"];
const APT_INSTALL =
  "DEBIAN_FRONTEND=noninteractive apt-get install -y -o DPkg::Lock::Timeout=60 -o Dpkg::Options::=--force-confdef -o Dpkg::Options::=--force-confold";

function rejectEvents(args: ModuleArguments): void {
  const hasName = args.raw(...NAME) !== undefined;
  for (const option of ["force", "autoremove"])
    if (hasName && args.isOn(option))
      args.caveat(`${option} is not passed to the package manager`, "Add a command if it is needed.");
  if (!hasName && args.isOn("autoremove"))
    untranslatable("removing unused packages is an event and not a state", "Write a parcel that runs it.");
  if (args.raw("upgrade") || args.raw(...NAME) === "*")
    untranslatable("upgrading everything is an event and not a state", "Write a parcel of kind: patch.");
}

function packages(args: ModuleArguments): readonly ImportedResourceFields[] {
  args.ignore(
    "update_cache",
    "update-cache",
    "cache_valid_time",
    "lock_timeout",
    "force_apt_get",
    "allow_downgrade",
    "update_cache_retries",
  );

  rejectEvents(args);
  if (args.raw("deb") !== undefined) return packageFile(args);

  const written = args.value(...NAME);
  const names = /^\{\{\s*item[\w.]*\s*\}\}$|^\w[^,]*\{\{[^,]*$/.test(String(written))
    ? ansibleList(written)
    : args.list(...NAME);
  if (names === undefined) {
    // These only empty the cache of downloaded packages.
    args.ignore("clean", "autoclean");
    return [];
  }

  const wanted = containsJinja(args.settled("state"))
    ? String(args.valueOr("present", "state"))
    : args.choice("state", ["present", "installed", "latest", "absent", "removed"]);
  const state = packageState(args, wanted);
  if (state !== "absent")
    for (const name of args.everyText(...NAME).flatMap((list) => list.split(",")))
      args.earlier.packages.add(name.replace(/=.*/, "").trim());

  const options = {
    state,
    purge: purgeOption(args, state),
    recommends: args.flag("install_recommends", "install-recommends", "install_weak_deps"),
  };

  const upgrades = upgradeCommands(args, wanted, names);
  if (!isList(names) || (names.length > 1 && !names.join().includes("=")))
    return [{ type: "package", names, ...options }, ...upgrades];

  const installed = names.map((entry) => {
    const [, name = entry, version] = /^([^={]+)=(.*)$/.exec(String(entry)) ?? [];
    return { type: "package", name, version, ...options };
  });
  return [...installed, ...upgrades];
}

function mayBe(args: ModuleArguments, words: RegExp): boolean {
  const states = [...args.possibleValues("state"), ...args.everyText("state")];
  return states.some(
    (state) =>
      words.test(String(state)) ||
      (containsJinja(state) && !/^\{\{ *'\w+' if .* else '\w+' *\}\}$/.test(String(state))),
  );
}

function packageState(args: ModuleArguments, wanted: string): string | undefined {
  if (!containsJinja(wanted)) return /absent|removed/.test(wanted) ? "absent" : undefined;
  if (!mayBe(args, /latest|installed|removed/)) return wanted;
  return `{{ { 'latest': 'present', 'installed': 'present', 'removed': 'absent' }.get(${toJinjaExpression(wanted)}, ${toJinjaExpression(wanted)}) }}`;
}

function purgeOption(args: ModuleArguments, state: string | undefined): TemplateValue | undefined {
  const purge = args.flag("purge");
  if (!(purge && containsJinja(state))) return state === "absent" ? purge : undefined;
  return `{{ ${toJinjaExpression(purge)} if ${toJinjaExpression(state ?? "")} == 'absent' else none }}`;
}

/** Returns the command for `state: latest`, which upgrades the packages if the node's package lists have newer ones. */
function upgradeCommands(
  args: ModuleArguments,
  wanted: string,
  names: TemplateValue,
): readonly ImportedResourceFields[] {
  if (containsJinja(wanted) ? !mayBe(args, /latest/) : wanted !== "latest") return [];

  const words = isList(names) ? shellWord(names) : withJinjaFilters(names, "map('quote') | join(' ')");
  const byManager = (apt: string, dnf: string): string =>
    `if command -v apt-get >/dev/null; then\n  ${apt}\nelse\n  ${dnf}\nfi\n`;
  const command = guardedCommandResource(
    byManager(`${APT_INSTALL} --only-upgrade ${words}`, `dnf -y upgrade ${words}`),
    byManager(`! apt-get -s install --only-upgrade ${words} | grep ^Inst`, `dnf -q -C check-update ${words}`),
  );

  const when = [
    ...(containsJinja(wanted) ? [`${toJinjaExpression(wanted)} == 'latest'`] : []),
    ...(isList(names) ? [] : [`${toJinjaExpression(names)} | length > 0`]),
  ];
  return [{ ...command, when }];
}

/** Translates `apt` with `deb`. As in Ansible, the check reads the package file, and downloads it if it is a URL. */
function packageFile(args: ModuleArguments): readonly ImportedResourceFields[] {
  args.choice("state", ["present"]);
  const isUrl = args.everyText("deb").every((source) => /^\w+:\/\//.test(source));
  if (!(isUrl || args.everyText("deb").every((source) => source.startsWith("/"))))
    untranslatable(
      "it is not known whether deb is a URL or a path",
      "Write a download, and a command that installs it.",
    );

  const source = args.text("deb");
  const fetch = isUrl
    ? sh`file=$(mktemp --suffix=.deb) && trap 'rm -f "$file"' EXIT && curl -gfsSL -o "$file" ${source} || exit\n`
    : sh`file=${source}\n`;
  const recommends = args.isOn("install_recommends") ? "--install-recommends" : "--no-install-recommends";
  const unless = `test "$(dpkg-query -Wf '\${db:Status-Status} \${Version}' "$(dpkg-deb -f "$file" Package)")" = "installed $(dpkg-deb -f "$file" Version)"\n`;
  const options = args.raw("install_recommends") === undefined ? "" : ` ${recommends}`;
  return [guardedCommandResource(`${fetch}${APT_INSTALL}${options} "$file"\n`, fetch + unless)];
}

/** Derives the name of an apt source list from the repository's URL, as Ansible does. */
function sourceListName(line: string, settled: string): string | undefined {
  const pattern = "^deb[^ ]* (?:\\[.*?\\] )?(?:[a-z]+://)?(?:[^@ ]*@)?([^ ]+)";
  const address = new RegExp(pattern).exec(settled)?.[1];
  if (address === undefined) return undefined;
  if (!containsJinja(address)) return address.match(/[a-zA-Z0-9]+/g)?.join("_");
  return withJinjaFilters(line, `regex_findall('${pattern}') | first | regex_findall('[a-zA-Z0-9]+') | join('_')`);
}

function printKey(args: ModuleArguments): string {
  if (args.raw("url") !== undefined) return sh`curl -gfsSL ${args.text("url")}`;
  if (args.raw("file") !== undefined) return sh`cat ${args.path("file")}`;
  if (args.raw("data") !== undefined) return sh`printf '%s\\n' ${args.text("data")}`;
  return untranslatable("the task names no source of the key", "Write a package_repository with its key.");
}

/**
 * Translates `apt_key` to commands that use the same keyring. As in Ansible, the check fetches the key unless its id is
 * given.
 */
function aptKey(args: ModuleArguments): readonly ImportedResourceFields[] {
  args.allow({ validate_certs: true });
  const keyring = args.raw("keyring") === undefined ? undefined : args.path("keyring");
  const program = `apt-key${shellOptions({ "--keyring": keyring })}`;
  const hasServer = args.raw("keyserver") !== undefined;
  const findId =
    !hasServer && (args.raw("id") === undefined || mayBeOmitted(args.value("id")))
      ? `id=$(${printKey(args)} | gpg --no-options --no-keyring --trust-model always --with-colons --show-keys | grep -m1 ^fpr: | cut -d: -f10) && test -n "$id"`
      : sh`id=${args.text("id")}`;

  // Listing a keyring creates it, and a check must change nothing.
  const isListed = `${keyring === undefined ? "" : sh`test -e ${keyring} && `}${program} list "$id" | grep -q ^pub`;
  if (args.choice("state", ["present", "absent"]) === "present") {
    const add = hasServer
      ? `${findId} && ${program} adv --no-tty ${sh`--keyserver ${args.text("keyserver")}`} --recv "$id"`
      : `${printKey(args)} | ${program} add -`;
    return [guardedCommandResource(add, `${findId} && ${isListed}`)];
  }

  args.ignore("url", "file", "data");
  return [guardedCommandResource(`${findId} && ${program} del "$id"`, `${findId} && ! { ${isListed}; }`)];
}

/**
 * Returns a command that removes a repository from every apt source list and deletes emptied lists, as Ansible does.
 */
function repositoryRemoval(line: string): ImportedResourceFields {
  const isSource = 'join(" ", split " ", s/#.*//r) eq $ENV{SOURCE}';
  const forEachList = (action: string): string => `export SOURCE=${shellWord(line)}
for list in /etc/apt/sources.list /etc/apt/sources.list.d/*.list; do
  perl -ne 'exit 1 if ${isSource}' "$list" || ${action}
done
`;

  return guardedCommandResource(
    forEachList(`{\n    perl -i -ne 'print unless ${isSource}' "$list"\n    test -s "$list" || rm "$list"\n  }`),
    forEachList("exit 1"),
  );
}

/**
 * Translates `apt_repository` to a line in the file that Ansible uses, because a second definition of the repository
 * would conflict.
 */
function aptRepository(args: ModuleArguments): readonly ImportedResourceFields[] {
  args.ignore("update_cache", "validate_certs");
  if (/^0?644$/.test(String(args.raw("mode") ?? "644")) === false)
    untranslatable("the source list has a special mode", "Write it as a file.");

  const tidy = (text: string): string => text.replace(/ #.*/s, "").trim().replace(/\s+/g, " ");
  const written = tidy(args.text("repo"));
  const line = written.startsWith("{")
    ? withJinjaFilters(written, "split('#') | first | regex_findall('\\S+') | join(' ')")
    : written;

  const name = args.value("filename") ?? sourceListName(line, tidy(args.settled("repo") ?? ""));
  if (
    name === undefined ||
    mayBeOmitted(name) ||
    args.everyText("repo").some((repository) => repository.startsWith("ppa:"))
  )
    untranslatable(
      "the name of the repository's file is not known",
      "Write a package_repository with its URL and key, and remove the old file.",
    );

  const present = { type: "line", path: `/etc/apt/sources.list.d/${String(name)}.list`, line, create: true };
  const state = args.presence();
  if (state === undefined) return [present];
  if (state === "absent") return [repositoryRemoval(line)];

  return [
    { ...present, when: `${toJinjaExpression(state)} != 'absent'` },
    { ...repositoryRemoval(line), when: `${toJinjaExpression(state)} == 'absent'` },
  ];
}

/** Returns the pip requirements as shell words, each with its version if it has one. */
function pipRequirements(args: ModuleArguments): string {
  const names = args.list("name");
  const known = containsJinja(args.settled("name")) ? args.possibleValues("name").flat() : [args.settled("name")];
  if (
    names === undefined ||
    !known
      .join()
      .split(",")
      .every((requirement) => /^\s*[\w.-]+(==([\w.+!-]+|\{\{.*\}\}))?$/.test(requirement))
  )
    untranslatable("only package names and exact versions can be checked with pip show");

  const version = args.value("version");
  if (mayBeOmitted(version)) untranslatable("the version may be omitted", "Write one command for each package.");
  const words = isList(names) ? shellWord(names) : withJinjaFilters(names, "map('quote') | join(' ')");
  return version === undefined ? words : words + sh`==${version}`;
}

function pip(args: ModuleArguments): readonly ImportedResourceFields[] {
  const isAbsent = args.choice("state", ["present", "absent"]) === "absent";
  const requirements = pipRequirements(args);
  const environment = args.raw("virtualenv") === undefined ? undefined : args.path("virtualenv");
  const program = shellWord(environment === undefined ? args.valueOr("pip3", "executable") : `${environment}/bin/pip`);
  const extra = args.settled("extra_args") ?? "";
  if (/[^\w\s=:/.,@+-]|(^|\s)(-[Utre]|--(upgrade|target|root|prefix|force|requirement|editable))/.test(extra))
    untranslatable("the result of extra_args cannot be checked with pip show");

  const verb = `${isAbsent ? "uninstall -y" : "install"} ${extra}`.trim().replace(/\s+/g, " ");
  const show = `${program} show "\${wanted%==*}"`;
  const check = isAbsent
    ? `! ${show}`
    : `case $wanted in *==*) version=\${wanted#*==} ;; *) version='.*' ;; esac\n  ${show} | grep -x "Version: $version\\(\\.0\\)*"`;
  const unless = `for wanted in ${requirements}; do\n  ${check} || exit 1\ndone\n`;
  const install = guardedCommandResource(`${program} ${verb} ${requirements}`, unless, args.user);
  if (environment === undefined) return [install];

  const options = shellOptions({
    "--system-site-packages": args.isOn("virtualenv_site_packages"),
    "-p": args.value("virtualenv_python"),
  });
  const run = `${String(args.valueOr("virtualenv", "virtualenv_command"))}${options} ${shellWord(environment)}`;
  return [{ type: "command", run, creates: `${environment}/bin/activate`, user: args.user }, install];
}

function debconf(args: ModuleArguments): readonly ImportedResourceFields[] {
  const type = args.choice("vtype", ["string", "boolean", "select", "multiselect"]);
  const name = args.text("name", "pkg");
  const question = args.text("question", "selection", "setting");
  const written = args.text("value", "answer");
  const value =
    type !== "boolean" ? written : containsJinja(written) ? withJinjaFilters(written, "lower") : written.toLowerCase();

  return [
    guardedCommandResource(
      sh`printf '%s\\n' ${`${name} ${question} ${type} ${value}`} | debconf-set-selections`,
      `debconf-show ${shellWord(name)} | cut -c3- | grep -qxF ${shellWord(`${question}: ${value}`.trim())}`,
    ),
  ];
}

/** Translates `dpkg_selections`. A `package` resource also installs, so it is used only if an earlier task does that. */
function selection(args: ModuleArguments): readonly ImportedResourceFields[] {
  const name = args.text("name");
  const hold = args.choice("selection", ["hold", "install"]) === "hold";
  if (args.everyText("name").every((text) => args.earlier.packages.has(text))) return [{ type: "package", name, hold }];
  const isHeld = sh`dpkg --get-selections ${name} | grep -w hold$`;
  const run = sh`echo ${name} ${hold ? "hold" : "install"} | dpkg --set-selections`;
  return [guardedCommandResource(run, hold ? isHeld : `! ${isHeld}`)];
}

export const PACKAGE_MODULES: ModuleTranslators = {
  apt: packages,
  apt_key: aptKey,
  apt_repository: aptRepository,
  debconf,
  dnf: packages,
  dpkg_selections: selection,
  package: packages,
  pip,
  yum: packages,
};
