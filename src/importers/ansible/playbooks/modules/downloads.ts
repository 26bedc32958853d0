import { isList } from "../../../../templates/jinja/value.ts";
import { untranslatable } from "../findings.ts";
import { containsJinja, withJinjaFilters } from "../values.ts";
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
import {
  attributeOnlyResources,
  createParentCommands,
  newFileAttributes,
  taskDestinationPath,
  taskFileAttributes,
} from "./paths.ts";

function getUrl(args: ModuleArguments): readonly ImportedResourceFields[] {
  args.ignore("timeout", "backup", "tmp_dest");
  args.allow({ validate_certs: true, force: false });
  const url = args.text("url");
  const path = taskDestinationPath(args, "url");
  const partial = `${path}.part`;
  const [fetch, move] = [sh`curl -gfsSL -o ${partial} ${url}`, sh`mv -T ${partial} ${path}`];
  const settled = args.settled("checksum", "sha256sum") ?? "";
  if (settled === "")
    return [
      guardedCommandResource(`${fetch} && ${move}`, sh`test -f ${path}`, args.user),
      ...attributeOnlyResources(args, path),
    ];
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
  const changes = Object.entries({ "chown -h": owner, "chgrp -h": group, 'test -L "./$name" || chmod': mode }).flatMap(
    ([command, value]) => (value === undefined ? [] : `  ${command} ${shellWord(value)} "./$name"`),
  );
  return changes.length === 0 ? [] : [`${list} | grep . | while IFS= read -r name; do`, ...changes, "done"];
}

/**
 * Translates `unarchive` to the commands that Ansible runs, because a `download` resource would not recognize the files
 * that Ansible unpacked.
 */
function unarchive(args: ModuleArguments): readonly ImportedResourceFields[] {
  const settled = args.settled("src") ?? "";
  const [isUrl, isZip] = [settled.includes("://"), settled.endsWith(".zip")];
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

function git(args: ModuleArguments): readonly ImportedResourceFields[] {
  args.ignore("force", "depth", "single_branch");
  args.allow({ clone: true });
  const [repo, path, commit] = [args.text("repo", "name"), args.path("dest"), args.value("version")];
  const version = args.settled("version") ?? "HEAD";
  const isRecursive = args.isOn("recursive", true);
  if (args.isOn("accept_hostkey") && !/^(https?|git|file):|^\//.test(args.settled("repo", "name") ?? ""))
    args.caveat(
      "an unknown host key of the git server is no longer accepted",
      "Add it to /etc/ssh/ssh_known_hosts with a line.",
    );
  if (!args.isOn("update", true)) {
    if (/^[0-9a-f]{7,}$/.test(version))
      untranslatable("the commit is checked out only once", "Write a git resource with the full hash as commit.");
    const options = shellOptions({
      "--recursive": isRecursive,
      "--depth": args.value("depth"),
      "--branch": version !== "HEAD" && commit,
    });
    return [
      {
        type: "command",
        run: `git clone -q${options} -- ${shellWord([repo, path])}`,
        creates: `${path}/.git`,
        user: args.user,
      },
    ];
  }
  if (!/^[0-9a-f]{40}$|^\{\{/.test(version))
    untranslatable("the checkout follows a branch or a tag", "Write a git resource with the full hash as commit.");
  const submodules = guardedCommandResource(
    sh`git -C ${path} submodule update --init --recursive`,
    sh`test ! -e ${`${path}/.gitmodules`} || ! git -C ${path} submodule status --recursive 2>&1 | grep -v '^ '`,
    args.user,
  );
  return [
    ...createParentCommands(args, "dest"),
    { type: "git", repo, path, commit, owner: args.user, group: args.group },
    ...(isRecursive ? [submodules] : []),
  ];
}

export const DOWNLOAD_MODULES: ModuleTranslators = { get_url: getUrl, git, unarchive };
