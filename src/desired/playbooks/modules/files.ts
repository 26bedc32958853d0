import { isList, isMap, type Value } from "../../../templates/jinja/value.ts";
import { untranslatable } from "../findings.ts";
import { baseName, expressionOf, filtered, isComputed, slug } from "../values.ts";
import { checkedCommand, type Fields, type ModuleArguments, type Modules, sh } from "./module.ts";

const PATH = ["path", "dest", "destfile", "name"];

/** Ansible asks the node whether a destination is a directory. These are known to be. */
export const STANDARD_DIRECTORY =
  /^(|\/(etc|opt|srv|home|root|mnt|media|tmp|run|boot)|\/var(\/(lib|log|cache|spool|tmp|opt|run|local|backups))?|\/usr(\/local)?(\/(s?bin|lib|share|src|etc))?|\/etc\/(default|ssh|apt|ssl(\/(certs|private))?|systemd(\/(system|network))?|cron\.\w+ly)|(\/usr)?\/lib\/systemd\/system)$/;

function modeOf(args: ModuleArguments, key: string, isDirectory: boolean): Value | undefined {
  const mode = args.value(key);
  if (typeof mode === "number") {
    const octal = mode.toString(8).padStart(4, "0");
    args.caveat(
      `Ansible reads mode: ${mode} as a decimal number, which is ${octal}`,
      "Correct the mode if that was not intended.",
    );
    return octal;
  }
  if (isComputed(mode) && args.possibleValues(key).some((value) => typeof value === "number"))
    untranslatable("the mode is a variable with a decimal number", "Quote it, with a leading zero.");
  if (typeof mode !== "string" || isComputed(mode)) return mode;
  if (/^(0o)?[0-7]+$/.test(mode)) return mode.replace("o", "");
  const digits = new Map<string, number>();
  for (const clause of mode.split(",")) {
    const [, who = "?", rights = ""] =
      /^([ugoa]+)(?:=([rwxX]*)|-rwx)$/.exec(isDirectory ? clause.replace("X", "x") : clause.replace("X", "?")) ?? [];
    const digit = 4 * Number(rights.includes("r")) + 2 * Number(rights.includes("w")) + Number(rights.includes("x"));
    for (const letter of who.replace("a", "ugo")) digits.set(letter, digit);
  }
  if (digits.size !== 3 || digits.has("?"))
    untranslatable(`mode: ${mode} depends on the current mode`, "Write the mode in octal.");
  return `0${digits.get("u")}${digits.get("g")}${digits.get("o")}`;
}

function attributes(args: ModuleArguments, isDirectory = false): Fields {
  return { owner: args.value("owner"), group: args.value("group"), mode: modeOf(args, "mode", isDirectory) };
}

/** What a task creates belongs to the user who runs it. */
function newAttributes(args: ModuleArguments, isDirectory = false): Fields {
  const { owner = args.user, group = args.user, mode } = attributes(args, isDirectory);
  return { owner: owner === "root" ? undefined : owner, group: group === "root" ? undefined : group, mode };
}

function attributesOnly(args: ModuleArguments, path: string): readonly Fields[] {
  const stated = attributes(args);
  return Object.values(stated).some((value) => value !== undefined) ? [{ type: "file", path, ...stated }] : [];
}

function destination(args: ModuleArguments, sourceKey: string): string {
  const path = args.path("dest");
  if (
    !(
      args.settled("dest")?.endsWith("/") ||
      STANDARD_DIRECTORY.test(args.settled("dest") ?? "") ||
      /\.d$|\/sites-\w+$/.test(path)
    )
  )
    return path;
  const source = args.text(sourceKey);
  return `${path}/${isComputed(baseName(source)) || baseName(source).includes("}}") ? filtered(source, "basename") : baseName(source)}`;
}

/** A list, a map, or a single expression that may build one. */
function mayBeCollection(value: Value): boolean {
  if (typeof value !== "string") return isList(value) || (isMap(value) && !("secret_ref" in value));
  return /^\{\{(?!.*\{\{).*\|\s*(combine|items2dict|dict2items|from_json|list)(\([^|]*\))?\s*\}\}$/s.test(value);
}

function inlineContent(content: Value): Fields {
  if (typeof content === "object" && !(isMap(content) && "secret_ref" in content))
    untranslatable("the content is not text", "Pass a variable through to_json.");
  return { content, template: isComputed(content) || undefined };
}

function wholeFile(args: ModuleArguments, content: Fields): readonly Fields[] {
  args.ignore("backup", "unsafe_writes", "directory_mode");
  args.allow({ follow: false, decrypt: true, trim_blocks: true, lstrip_blocks: false });
  return [
    {
      type: "file",
      path: destination(args, "src"),
      ...content,
      ...newAttributes(args),
      validate: args.value("validate"),
      create_only: !args.isOn("force", true) || undefined,
    },
  ];
}

function remoteCopy(args: ModuleArguments): readonly Fields[] {
  args.ignore("backup");
  if (args.settled("src")?.endsWith("/")) untranslatable("the source is a directory on the node");
  const [source, path] = [args.path("src"), destination(args, "src")];
  const unless = args.isOn("force", true) ? sh`cmp -s ${source} ${path}` : sh`test -e ${path}`;
  return [checkedCommand(sh`cp -fT ${source} ${path}`, unless, args.user), ...attributesOnly(args, path)];
}

/** Perl's regular expressions are nearly Python's, and every Debian system has Perl. */
function perlEdit(
  args: ModuleArguments,
  text: string,
  write: (regexp: string, replacement: string) => string,
): readonly Fields[] {
  args.ignore("backup");
  const path = args.path(...PATH);
  const regexp = args.text("regexp");
  if (isComputed(regexp) || /\\[g0Z]/.test(regexp + text))
    untranslatable("the pattern is computed, or uses Python's own syntax", "Write a line with match.");
  const replacement = text.replace(/\{\{(.*?)\}\}|\\(\d)|\\.|[$@/]/g, (part, code, group) => {
    if (code !== undefined)
      return `{{ (${code.trim()}) | string | replace('$', '\\$') | replace('@', '\\@') | replace('/', '\\/') }}`;
    if (group !== undefined) return `\${${group}}`;
    return part.length === 1 ? `\\${part}` : part;
  });
  const program = write(
    regexp.replace(/\\.|([@/])/g, (part, special) => (special ? `\\${part}` : part)),
    replacement,
  );
  return [
    checkedCommand(
      sh`perl -0777 -pi -e ${program} ${path}`,
      sh`perl -0777 -pe ${program} ${path} | cmp -s - ${path}`,
      args.user,
    ),
    ...attributesOnly(args, path),
  ];
}

function replace(args: ModuleArguments): readonly Fields[] {
  return perlEdit(args, String(args.value("replace") ?? ""), (regexp, text) => `s/${regexp}/${text}/mg`);
}

/** With `backrefs`, the last matching line is replaced, and a file without a match stays as it is. */
function lineWithBackrefs(args: ModuleArguments): readonly Fields[] {
  args.choice("state", ["present"]);
  args.allow({ create: false });
  return perlEdit(
    args,
    args.text("line").replace(/\n$/, ""),
    (regexp, text) =>
      `@lines = split /^/; for (reverse @lines) { /${regexp}/ or next; $_ = qq/${text}/; s/\\n?\\z/\\n/; last } $_ = join "", @lines`,
  );
}

/** Like Ansible, this asks tar whether the unpacked files differ from the archive. */
function unarchive(args: ModuleArguments): readonly Fields[] {
  const instead = "Write a download with sha256 and unpack: true.";
  const isOnNode = args.isOn("remote_src") || !args.isOn("copy", true);
  if (!(isOnNode && /^\/.*\.(tgz|tar(\.(gz|bz2|xz))?)$/.test(args.settled("src") ?? "")))
    untranslatable("the archive is not a tar file on the node", instead);
  const options = args.value("extra_opts") ?? [];
  if (!isList(options)) untranslatable("extra_opts is not a fixed list", instead);
  const words = ["-C", args.path("dest"), "-f", args.path("src"), ...options];
  const run = sh`tar --extract ${words}`;
  if (args.raw("creates") !== undefined)
    return [{ type: "command", run, creates: args.path("creates"), user: args.user }];
  if (args.user !== undefined) untranslatable("only root unpacks files that compare equal to the archive", instead);
  return [checkedCommand(run, sh`tar --diff ${words}`)];
}

function copy(args: ModuleArguments): readonly Fields[] {
  const content = args.value("content");
  if (typeof content === "string" && args.possibleValues("content").some(mayBeCollection)) {
    // Ansible's copy writes a list or map as JSON, where a template would print it in Python's notation.
    const value = expressionOf(content);
    return wholeFile(args, inlineContent(`{{ ${value} if ${value} is string else ${value} | to_json }}`));
  }
  if (content !== undefined) return wholeFile(args, inlineContent(content));
  if (args.isOn("remote_src")) return remoteCopy(args);
  const source = String(args.raw("src"));
  if (!args.files.isDirectory(source))
    return wholeFile(args, args.files.ship(source, "files", /0$/.test(args.settled("mode") ?? "")));
  args.allow({ force: true });
  const { mode, ...owners } = newAttributes(args);
  const path = args.path("dest") + (source.endsWith("/") ? "" : `/${baseName(source)}`);
  return [
    {
      type: "directory",
      path,
      ...args.files.ship(source, "files"),
      ...owners,
      mode: modeOf(args, "directory_mode", true),
      file_mode: mode,
    },
  ];
}

function file(args: ModuleArguments): readonly Fields[] {
  const path = args.path(...PATH);
  const recurse = args.isOn("recurse");
  const force = args.flag("force");
  args.ignore("follow", "modification_time", "access_time");
  switch (args.choice("state", [recurse ? "directory" : "file", "directory", "link", "absent", "touch"])) {
    case "directory": {
      const stated = attributes(args, true);
      if (!recurse || Object.values(stated).every((value) => value === undefined))
        return [{ type: "directory", path, ...newAttributes(args, true) }];
      return [{ type: "directory", path, ...attributes(args), recurse }];
    }
    case "link":
      if (
        [args.raw("owner"), args.raw("group"), args.raw("mode")].some(
          (value) => value !== undefined && value !== "root",
        )
      )
        args.caveat("the owner and mode of the link's target are not managed", "Set them on the target's resource.");
      return [{ type: "link", path, target: args.text("src"), force: force || undefined }];
    case "absent":
      args.ignore("owner", "group", "mode", "src");
      return [
        args.text(...PATH).endsWith("/")
          ? { type: "directory", path, state: "absent", purge: true }
          : { type: "file", path, state: "absent" },
      ];
    case "touch":
      return [{ type: "file", path, content: "", create_only: true, ...newAttributes(args) }];
    default:
      if (/^a?\+x$/.test(args.settled("mode") ?? ""))
        return [checkedCommand(sh`chmod a+x ${path}`, sh`find -H ${path} -maxdepth 0 -perm -111 | grep -q .`)];
      return attributesOnly(args, path);
  }
}

function pattern(value: Value | undefined): Value | undefined {
  if (typeof value !== "string") return value;
  return value.replace(/\\.|\(\?P</g, (part) => ({ "\\A": "^", "\\Z": "$", "(?P<": "(?<" })[part] ?? part);
}

function edit(args: ModuleArguments, type: string, fields: Fields): readonly Fields[] {
  args.ignore("backup");
  const path = args.path(...PATH);
  const [after, before] = [pattern(args.value("insertafter")), pattern(args.value("insertbefore"))];
  const position = [after, before].includes("BOF")
    ? { before: "^" }
    : { after: after === "EOF" ? undefined : after, before };
  return [
    {
      type,
      path,
      ...fields,
      ...position,
      create: args.flag("create") || undefined,
      validate: args.value("validate"),
      state: fields.state ?? args.presence(),
    },
    ...attributesOnly(args, path),
  ];
}

function lineinfile(args: ModuleArguments): readonly Fields[] {
  args.allow({ firstmatch: false });
  if (args.isOn("backrefs")) return lineWithBackrefs(args);
  const search = args.value("search_string");
  const match = search === undefined ? pattern(args.value("regexp", "regex")) : filtered(search, "regex_escape");
  const line = args.value("line", "value");
  if (match !== undefined && args.presence() === "absent") return edit(args, "line", { match });
  return edit(args, "line", { match, line: typeof line === "string" ? line.replace(/\n$/, "") : line });
}

function blockinfile(args: ModuleArguments): readonly Fields[] {
  const marker = String(args.value("marker") ?? "# {mark} ANSIBLE MANAGED BLOCK");
  const name = isComputed(marker)
    ? filtered(marker, "replace('{mark}', '') | regex_findall('[a-zA-Z0-9]+') | join('-') | lower")
    : slug(marker.replace("{mark}", ""));
  const content = args.value("block", "content") ?? "";
  return edit(args, "block", {
    name,
    marker,
    ...(content === "" || args.presence() === "absent" ? { state: "absent" } : inlineContent(content)),
  });
}

function getUrl(args: ModuleArguments): readonly Fields[] {
  args.ignore("timeout", "backup", "tmp_dest");
  args.allow({ validate_certs: true, force: false });
  const url = args.text("url");
  const path = destination(args, "url");
  const checksum = String(args.value("checksum", "sha256sum") ?? "");
  if (checksum === "") {
    const partial = `${path}.part`;
    return [
      {
        type: "command",
        run: sh`curl -fsSL -o ${partial} ${url} && mv ${partial} ${path}`,
        creates: path,
        user: args.user,
      },
      ...attributesOnly(args, path),
    ];
  }
  if (/^(md5|sha1|sha384|sha512):|:\/\//.test(checksum))
    untranslatable("the checksum is not a SHA-256 value", "Write a download with sha256.");
  args.ignore("force");
  const sha256 = checksum.startsWith("{")
    ? filtered(checksum, "replace('sha256:', '')")
    : checksum.replace("sha256:", "");
  return [{ type: "download", url, sha256, path, ...newAttributes(args) }];
}

function git(args: ModuleArguments): readonly Fields[] {
  args.ignore("force", "depth", "accept_hostkey", "single_branch");
  args.allow({ update: true, clone: true, recursive: false });
  const commit = args.value("version");
  if (!/^[0-9a-f]{40}$|^\{\{/.test(args.settled("version") ?? ""))
    untranslatable("the checkout follows a branch or a tag", "Write a git resource with the full hash as commit.");
  return [
    {
      type: "git",
      repo: args.text("repo", "name"),
      path: args.path("dest"),
      commit,
      owner: args.user,
      group: args.user,
    },
  ];
}

export const FILE_MODULES: Modules = {
  blockinfile,
  copy,
  file,
  get_url: getUrl,
  git,
  lineinfile,
  replace,
  template: (args) => wholeFile(args, args.files.ship(String(args.raw("src")), "templates")),
  unarchive,
};
