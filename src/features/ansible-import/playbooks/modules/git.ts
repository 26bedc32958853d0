import type { TemplateValue } from "../../../../templates/jinja/value.ts";
import { untranslatable } from "../findings.ts";
import { containsJinja } from "../values.ts";
import {
  guardedCommandResource,
  type ImportedResourceFields,
  type ModuleArguments,
  sh,
  shellOptions,
  shellWord,
} from "./module.ts";
import { createParentCommands } from "./paths.ts";

/** Sets `$wanted` to the commit that `$version` names in the remote repository. As in Ansible, a branch beats a tag. */
const FIND_COMMIT = `refs=$(git ls-remote -- "$repo" HEAD "refs/heads/$version" "refs/tags/$version" "refs/tags/$version^{}") || exit
commit() { printf '%s\\n' "$refs" | grep -F "\t$1" | tail -n1 | cut -f1 | grep .; }
if [ "$version" = HEAD ]; then wanted=$(commit HEAD); else wanted=$(commit refs/heads/ || commit refs/tags/ || echo "$version"); fi
`;

/** Returns a command that keeps a checkout at a branch or tag, which a `git` resource cannot follow. */
function followingCheckout(
  args: ModuleArguments,
  repo: string,
  path: string,
  version: TemplateValue,
): ImportedResourceFields {
  const isForced = args.isOn("force");
  const start = sh`repo=${repo} dest=${path} version=${version}\n` + FIND_COMMIT;
  const changes = 'git --no-optional-locks -C "$dest" status --porcelain -uno';
  const run = [
    "set -e",
    'test -e "$dest/.git" || git clone -q -- "$repo" "$dest"',
    ...(isForced ? [] : [`if ${changes} | grep . >&2; then echo 'The checkout has local changes.' >&2; exit 1; fi`]),
    'cd "$dest"',
    'git remote set-url origin "$repo"',
    "git fetch -q --tags --force origin '+refs/heads/*:refs/remotes/origin/*'",
    'if [ "$version" = HEAD ]; then git reset -q --hard "$wanted"',
    'elif commit refs/heads/ >/dev/null; then git checkout -q --force -B "$version" "origin/$version"',
    'else git checkout -q --force --detach "$wanted"; fi',
  ];

  const unless = [
    'test -e "$dest/.git" || exit',
    ...(isForced ? [`${changes} | grep . && exit 1`] : []),
    'test "$(git -C "$dest" rev-parse HEAD)" = "$(git -C "$dest" rev-parse "$wanted^{commit}")"',
  ];
  return guardedCommandResource(`${start}${run.join("\n")}\n`, `${start}${unless.join("\n")}\n`, args.user);
}

export function gitModule(args: ModuleArguments): readonly ImportedResourceFields[] {
  // The import fetches the whole history, which gives the same working tree.
  args.ignore("depth", "single_branch");
  args.allow({ clone: true, bare: false });

  const repo = args.text("repo", "name");
  const path = args.path("dest");
  const commit = args.valueOr("HEAD", "version");
  const version = args.settled("version") ?? "HEAD";
  const isRecursive = args.isOn("recursive", true);

  if (args.isOn("accept_hostkey") && !/^(https?|git|file):|^\//.test(args.settled("repo", "name") ?? ""))
    args.caveat(
      "an unknown host key of the git server is no longer accepted",
      "Add it to /etc/ssh/ssh_known_hosts with a line.",
    );

  if (!args.isOn("update", true)) {
    args.ignore("force");
    if (/^[0-9a-f]{7,}$/.test(version))
      untranslatable("the commit is checked out only once", "Write a git resource with the full hash as commit.");

    const options = shellOptions({
      "--recursive": isRecursive,
      "--depth": args.value("depth"),
      "--branch": version !== "HEAD" && commit,
    });
    const run = `git clone -q${options} -- ${shellWord([repo, path])}`;
    return [{ type: "command", run, creates: `${path}/.git`, user: args.user }];
  }

  const submodules = guardedCommandResource(
    sh`git -C ${path} submodule update --init --recursive`,
    // The check may run before the checkout exists, and must fail then.
    sh`test -e ${`${path}/.git`} && ! git -C ${path} submodule status --recursive 2>&1 | grep -v '^ '`,
    args.user,
  );

  const versions = containsJinja(version) ? args.possibleValues("version") : [version];
  const isPinned = versions.every((version) => /^[0-9a-f]{40}$/.test(String(version)));
  if (isPinned) args.ignore("force");

  const pinned = { type: "git", repo, path, commit, owner: args.user, group: args.group };
  return [
    ...(isPinned ? [...createParentCommands(args, "dest"), pinned] : [followingCheckout(args, repo, path, commit)]),
    ...(isRecursive ? [submodules] : []),
  ];
}
