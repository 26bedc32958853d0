import { isList } from "../../../../templates/jinja/value.ts";
import { untranslatable } from "../findings.ts";
import { containsJinja, withJinjaFilters } from "../values.ts";
import { gitModule } from "./git.ts";
import {
  guardedCommandResource,
  type ImportedResourceFields,
  type ModuleArguments,
  type ModuleTranslators,
  mayBeOmitted,
  sh,
  shellWord,
} from "./module.ts";
import { attributeOnlyResources, newFileAttributes, taskDestinationPath, taskFileAttributes } from "./paths.ts";

function getUrl(args: ModuleArguments): readonly ImportedResourceFields[] {
  args.ignore("timeout", "backup", "tmp_dest");
  args.allow({ validate_certs: true });

  const url = args.text("url");
  const path = taskDestinationPath(args, "url");
  const partial = `${path}.part`;
  const [fetch, move] = [
    sh`curl -gfsSL -o ${partial} ${url}`,
    // As in Ansible, a file that is replaced keeps its owner and mode.
    sh`if test -f ${path}; then chown --reference=${path} ${partial}; chmod --reference=${path} ${partial}; fi && mv -T ${partial} ${path}`,
  ];

  const settled = args.settled("checksum", "sha256sum") ?? "";
  const isCurrent =
    sh`test -f ${path}` + (settled === "" && args.isOn("force") ? sh` && curl -gfsSL ${url} | cmp -s - ${path}` : "");
  if (settled === "")
    return [guardedCommandResource(`${fetch} && ${move}`, isCurrent, args.user), ...attributeOnlyResources(args, path)];

  if (settled.includes("://")) untranslatable("the checksum is fetched from a URL", "Write a download with sha256.");
  args.ignore("force");

  const algorithm = /^(md5|sha\d+):/.exec(settled)?.[1] ?? "sha256";
  const checksum = args.text("checksum", "sha256sum").replace(/^\w+:/, "");
  const digest = containsJinja(checksum)
    ? withJinjaFilters(checksum, `replace('${algorithm}:', '') | lower`)
    : checksum.toLowerCase();
  if (algorithm === "sha256") return [{ type: "download", url, sha256: digest, path, ...newFileAttributes(args) }];

  const verify = (file: string): string => sh`printf '%s  %s\\n' ${digest} ${file} | ${algorithm}sum -c`;
  return [
    guardedCommandResource(`${fetch} && ${verify(partial)} && ${move}`, verify(path), args.user),
    ...attributeOnlyResources(args, path),
  ];
}

const UNPACK_INSTEAD = "Write a download with sha256 and unpack: true.";

/** Returns shell lines that apply the task's owner, group and mode to each path that the command `list` prints. */
function attributeCommands(args: ModuleArguments, list: string): readonly string[] {
  const { owner, group, mode } = taskFileAttributes(args);
  if ([owner, group, mode].some(mayBeOmitted)) untranslatable("an attribute may be omitted", UNPACK_INSTEAD);
  // Links are skipped, because `chown -h` of uutils 0.8 follows a link to a directory.
  const changes = Object.entries({ chown: owner, chgrp: group, chmod: mode }).flatMap(([command, value]) =>
    value === undefined ? [] : `  test -L "./$name" || ${command} ${shellWord(value)} "./$name"`,
  );
  return changes.length === 0 ? [] : [`${list} | grep . | while IFS= read -r name; do`, ...changes, "done"];
}

/**
 * Translates `unarchive` to the commands that Ansible runs, because a `download` resource would not recognize the files
 * that Ansible unpacked.
 */
function unarchive(args: ModuleArguments): readonly ImportedResourceFields[] {
  const settled = args.settled("src") ?? "";
  const isUrl = settled.includes("://");
  const isZip = settled.endsWith(".zip");

  const isRemote = args.isOn("remote_src") || !args.isOn("copy", true);
  const creates = args.raw("creates") === undefined ? undefined : args.path("creates");
  if (!(isRemote && /\.(zip|tgz|tar(\.(gz|bz2|xz|zst))?)$/.test(settled)))
    untranslatable("the archive is not a tar file on the node", UNPACK_INSTEAD);
  if (creates === undefined && (isUrl || isZip))
    untranslatable("the archive is not a tar file on the node, and the task has no creates", UNPACK_INSTEAD);

  const extra = args.value("extra_opts") ?? [];
  if (!isList(extra) || (isZip && extra.length > 0))
    untranslatable("extra_opts is not a fixed list of options for tar", UNPACK_INSTEAD);

  const words = ['"$archive"', ...extra.map(shellWord)].join(" ");
  const enter = sh`cd ${args.path("dest")}`;
  const source = isUrl ? sh`url=${args.text("src")}` : sh`archive=${args.path("src")}`;
  const run = [
    source,
    "set -e",
    enter,
    ...(isUrl ? ["archive=$(mktemp)", `trap 'rm -f "$archive"' EXIT`, 'curl -gfsSL -o "$archive" "$url"'] : []),
    isZip ? `unzip -qo ${words}` : `tar -xf ${words}`,
    ...attributeCommands(
      args,
      isZip ? `unzip -Z1 ${words}` : `tar --show-transformed-names --quoting-style=literal -tf ${words}`,
    ),
  ].join("\n");
  if (creates !== undefined) return [{ type: "command", run, creates, user: args.user }];

  // Only content is compared, because this task or a later one may change the attributes.
  // A directory that --strip-components removes is reported as missing, under an empty name.
  const differences = `LC_ALL=C tar --diff -f ${words} 2>&1 | grep -vE '(Uid|Gid|Mode|Mod time) differs$|^tar: (:|Ignoring|Removing) '`;
  return [guardedCommandResource(run, `${source}\n${enter} && ! ${differences}`, args.user)];
}

export const DOWNLOAD_MODULES: ModuleTranslators = { get_url: getUrl, git: gitModule, unarchive };
