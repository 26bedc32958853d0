import { isList } from "../../../templates/jinja/value.ts";
import { untranslatable } from "../findings.ts";
import { asList, filtered, isComputed } from "../values.ts";
import { checkedCommand, type Fields, type ModuleArguments, type Modules, sh, shellWord } from "./module.ts";

const NAME = ["name", "pkg", "package"];

function packages(args: ModuleArguments): readonly Fields[] {
  args.ignore(
    "update_cache",
    "update-cache",
    "cache_valid_time",
    "lock_timeout",
    "force_apt_get",
    "allow_downgrade",
    "update_cache_retries",
  );
  for (const option of ["force", "autoremove"])
    if (args.raw(...NAME) !== undefined && args.isOn(option))
      args.caveat(`${option} is not passed to the package manager`, "Add a command if it is needed.");
  if (args.raw("upgrade") || args.raw(...NAME) === "*")
    untranslatable("upgrading everything is an event and not a state", "Write a parcel of kind: patch.");
  const written = args.value(...NAME);
  const names = /^\{\{\s*item[\w.]*\s*\}\}$|^\w[^,]*\{\{[^,]*$/.test(String(written))
    ? asList(written)
    : args.list(...NAME);
  if (names === undefined) return [];
  const wanted = isComputed(args.settled("state"))
    ? args.text("state")
    : args.choice("state", ["present", "installed", "latest", "absent", "removed"]);
  if (wanted === "latest")
    args.caveat(
      "state: latest installs the package, and no longer upgrades it",
      "Pin a version, or upgrade with a parcel of kind: patch.",
    );
  const state = isComputed(wanted) ? wanted : /absent|removed/.test(wanted) ? "absent" : undefined;
  const purge = args.flag("purge");
  const options = {
    state,
    purge: state === "absent" ? purge : undefined,
    recommends: args.flag("install_recommends", "install-recommends", "install_weak_deps"),
  };
  if (!isList(names) || (names.length > 1 && !names.join().includes("=")))
    return [{ type: "package", names, ...options }];
  return names.map((one) => {
    const [, name = one, version] = /^([^={]+)=(.*)$/.exec(String(one)) ?? [];
    return { type: "package", name, version, ...options };
  });
}

/** Ansible names the file after the words of the repository's address. */
function sourceListName(line: string, settled: string): string | undefined {
  const address = /\w+:\/\/(?:[^@\s]*@)?(\S+)/.exec(settled)?.[1];
  if (address !== undefined && !isComputed(address)) return address.match(/[a-zA-Z0-9]+/g)?.join("_");
  if (!/^\s*deb(-src)?\s/.test(settled)) return undefined;
  return filtered(line, "regex_findall('://(?:[^@ ]*@)?([^ ]+)') | first | regex_findall('[a-zA-Z0-9]+') | join('_')");
}

/** The key stays in the keyring that Ansible used. As in Ansible, the check fetches the key unless its id is given. */
function aptKey(args: ModuleArguments): readonly Fields[] {
  if (args.raw("url") === undefined)
    untranslatable("the key does not come from a URL", "Write a package_repository with its key.");
  args.choice("state", ["present"]);
  args.allow({ validate_certs: true });
  const download = sh`curl -fsSL ${args.text("url")}`;
  const unless =
    args.raw("id") === undefined
      ? `id=$(${download} | gpg --no-options --no-keyring --trust-model always --with-colons --show-keys | grep -m1 ^fpr: | cut -d: -f10) && test -n "$id" && apt-key list "$id"`
      : `apt-key list ${shellWord(args.text("id"))}`;
  return [checkedCommand(`${download} | apt-key add -`, `${unless} | grep -q ^pub`)];
}

/** The line stays in the file that Ansible chose, because a second definition of the repository would conflict with it. */
function aptRepository(args: ModuleArguments): readonly Fields[] {
  args.ignore("update_cache", "validate_certs");
  if (/^0?644$/.test(String(args.raw("mode") ?? "644")) === false)
    untranslatable("the source list has a special mode", "Write it as a file.");
  const line = args.text("repo").trim().replace(/\s+/g, " ");
  const name = args.value("filename") ?? sourceListName(line, args.settled("repo") ?? "");
  if (name === undefined || line.startsWith("ppa:"))
    untranslatable(
      "the name of the repository's file is not known",
      "Write a package_repository with its URL and key, and remove the old file.",
    );
  const state = args.presence();
  return [
    {
      type: "line",
      path: `/etc/apt/sources.list.d/${String(name)}.list`,
      line,
      create: state === "absent" ? undefined : true,
      state,
    },
  ];
}

function pip(args: ModuleArguments): readonly Fields[] {
  args.choice("state", ["present"]);
  const names = args.list("name");
  if (!isList(names) || !names.every((name) => /^[\w.-]+$/.test(String(name))))
    untranslatable("only plain package names can be checked with pip show");
  const program = args.value("executable") ?? "pip3";
  return [
    checkedCommand(
      sh`${program} install ${names}`,
      names.map((name) => sh`${program} show -q ${name}`).join(" && "),
      args.user,
    ),
  ];
}

function debconf(args: ModuleArguments): readonly Fields[] {
  const type = args.choice("vtype", ["string", "boolean", "select"]);
  const [name, question] = [args.text("name", "pkg"), args.text("question", "selection", "setting")];
  const written = args.text("value", "answer");
  const value = type === "boolean" && isComputed(written) ? filtered(written, "lower") : written;
  return [
    checkedCommand(
      sh`printf '%s\\n' ${`${name} ${question} ${type} ${value}`} | debconf-set-selections`,
      `debconf-show ${shellWord(name)} | cut -c3- | grep -qxF ${shellWord(`${question}: ${value}`)}`,
    ),
  ];
}

export const PACKAGE_MODULES: Modules = {
  apt: packages,
  apt_key: aptKey,
  apt_repository: aptRepository,
  debconf,
  dnf: packages,
  dpkg_selections: (args) => [
    { type: "package", name: args.text("name"), hold: args.choice("selection", ["hold", "install"]) === "hold" },
  ],
  package: packages,
  pip,
  yum: packages,
};
