import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { lazyFileContent, type TreeEntry } from "../../../adapters/git/git-objects.ts";
import { runGit, runGitOrThrow, tryGit } from "../../../adapters/git/git-process.ts";
import { classifyGitFailure } from "../../../adapters/git/git-remote.ts";
import { parseCatFileResponse } from "../../../adapters/git/object-reader.ts";
import { type GitResult, runGitWithTimeout, startGit } from "../../../adapters/git/start-git.ts";
import { withExecutableBit } from "../../../model/file-content.ts";
import { MAX_VENDORED_BYTES, MAX_VENDORED_FILES, sourceKind, TOO_LARGE } from "../../../model/vendor-source.ts";
import type { SourceCommit, SourceEntry, SourceFailure, SourceReader } from "../vendor/source-reader.ts";

const LIST_TIMEOUT_MS = 60_000;
const FETCH_TIMEOUT_MS = 600_000;

/** The protocols also limit what a redirect or the user's `insteadOf` turns an address into. */
const SETTINGS = [
  "protocol.allow=never",
  ...["https", "ssh", "file"].map((protocol) => `protocol.${protocol}.allow=always`),
  "core.hooksPath=/dev/null",
  "core.bigFileThreshold=1m",
  "http.lowSpeedLimit=1",
  "http.lowSpeedTime=60",
];

/** Lets a local repository leave out large files, as git's hosts do. */
const LOCAL_UPLOAD = "--upload-pack=git -c uploadpack.allowFilter=true -c core.bigFileThreshold=1m upload-pack";

/** Creates a reader that fetches into a temporary repository. Local paths start from `root`. */
export function gitSourceReader(root: string): SourceReader {
  return async ({ source, ref, paths }) => {
    const isPath = sourceKind(source) === "local" && !source.startsWith("file://");
    const directory = await mkdtemp(join(tmpdir(), "rollcall-vendor-"));
    try {
      const fetched = await fetchCommit(directory, isPath ? resolve(root, source) : source, ref);
      if ("code" in fetched) return fetched;
      const entries = await readEntries(directory, fetched.commit, paths);
      return "code" in entries ? entries : { ...fetched, entries };
    } finally {
      await rm(directory, { recursive: true, force: true });
    }
  };
}

/** Fetches the commit that a ref names. A commit ID must be on a branch or tag, because GitHub also serves those of forks. */
async function fetchCommit(
  directory: string,
  address: string,
  wanted: string | undefined,
): Promise<Omit<SourceCommit, "entries"> | SourceFailure> {
  const patterns = ["HEAD", "refs/heads/*", "refs/tags/*"];
  const listed = await runGitWithTimeout(
    directory,
    ["ls-remote", "--symref", "--", address, ...patterns],
    SETTINGS,
    LIST_TIMEOUT_MS,
  );
  if (listed.code !== 0) return unreachable(listed);
  const listing = listed.out.toString();
  const ref = wanted ?? /^ref: refs\/heads\/(.+)\tHEAD$/m.exec(listing)?.[1];
  if (ref === undefined)
    return { code: "vendor-not-found", message: "it has no default branch", hint: "Name a tag or branch with --ref." };
  const names = new Set(listing.split("\n").map((line) => line.split("\t")[1]));
  const [name, ambiguous] = [ref, `refs/tags/${ref}`, `refs/heads/${ref}`].filter(
    (reference) => reference.startsWith("refs/") && names.has(reference),
  );
  if (ambiguous !== undefined)
    return {
      code: "vendor-refused",
      message: `${ref} is both a tag and a branch`,
      hint: `Use --ref refs/tags/${ref} or --ref refs/heads/${ref}.`,
    };
  const notFound = {
    code: "vendor-not-found",
    message: `the repository has no tag or branch ${ref}, and no reachable commit with that hash`,
    hint: "Name another one with --ref.",
  };
  if (name === undefined && !/^[0-9a-f]{7,64}$/.test(ref)) return notFound;

  const format = /^[0-9a-f]{64}\t/m.test(listing) ? "sha256" : "sha1";
  await runGitOrThrow(directory, ["init", "--quiet", "--bare", "--template=", `--object-format=${format}`]);
  const config = await readFile(join(directory, "config"));
  // A filter works only with a named remote.
  await runGitOrThrow(directory, ["config", "--", "remote.source.url", address]);
  const what =
    name === undefined
      ? ["source", "refs/heads/*:refs/heads/*", "refs/tags/*:refs/tags/*"]
      : ["--depth=1", "source", `${name}:${name}`];
  const options = [
    "--quiet",
    "--no-tags",
    "--no-auto-maintenance",
    "--no-recurse-submodules",
    `--filter=blob:limit=${MAX_VENDORED_BYTES + 1}`,
  ];
  const fetched =
    sourceKind(address) === "local"
      ? await runGit(directory, [
          ...SETTINGS.flatMap((setting) => ["-c", setting]),
          "fetch",
          ...options,
          LOCAL_UPLOAD,
          ...what,
        ])
      : await runGitWithTimeout(directory, ["fetch", ...options, ...what], SETTINGS, FETCH_TIMEOUT_MS);
  if (fetched.code !== 0) return unreachable(fetched);
  // While it knows the remote, git fetches any object that it lacks.
  await writeFile(join(directory, "config"), config);
  const commit = await tryGit(directory, "rev-parse", "--verify", "--quiet", `${name ?? ref}^{commit}`);
  if (commit === undefined || !(await tryGit(directory, "for-each-ref", "--count=1", "--contains", commit)))
    return notFound;
  return { ref: name === undefined ? commit : ref, isBranch: name?.startsWith("refs/heads/") === true, commit };
}

function unreachable(result: GitResult): SourceFailure {
  const { code, message, hint } = classifyGitFailure(result);
  if (code === "disk-full") return { code, message, hint };
  return {
    code: "vendor-unreachable",
    message: `it cannot be read: ${message}`,
    hint: "Check the address, and that git ls-remote can read it from this machine.",
  };
}

async function readEntries(
  directory: string,
  commit: string,
  paths: readonly string[],
): Promise<SourceCommit["entries"] | SourceFailure> {
  const listed = await listFiles(directory, commit, paths);
  if (listed === null) return TOO_LARGE;

  const input = listed.flatMap(({ type, id }) => (type === "blob" ? `${id}\n` : [])).join("");
  const sizes = await runGitOrThrow(directory, ["cat-file", "--batch-check=%(objectsize)"], { input });
  // The line of a file that the filter left out is no number.
  const total = sizes
    .toString()
    .split("\n")
    .reduce((sum, size) => sum + Number(size), 0);
  if (!(total <= MAX_VENDORED_BYTES)) return TOO_LARGE;

  let rest = await runGitOrThrow(directory, ["cat-file", "--batch"], { input });
  return new Map(
    listed.map(({ mode, type, path }): [string, SourceEntry] => {
      if (type !== "blob") return [path, { kind: "submodule" }];
      const answer = parseCatFileResponse(rest, true);
      if (typeof answer === "number" || answer.object === undefined) throw new Error(`git did not return ${path}`);
      const { bytes } = answer.object;
      rest = rest.subarray(answer.length);
      if (mode === "120000") return [path, { kind: "link", target: bytes.toString() }];
      return [
        path,
        {
          kind: "file",
          content: withExecutableBit(
            lazyFileContent(bytes.length, () => bytes),
            mode === "100755",
          ),
        },
      ];
    }),
  );
}

/** Lists files, or returns null as soon as there are too many. A small repository can describe billions. */
async function listFiles(directory: string, commit: string, paths: readonly string[]): Promise<TreeEntry[] | null> {
  const git = startGit(directory, ["--literal-pathspecs", "ls-tree", "-r", "-z", commit, "--", ...paths]);
  const exit = new Promise<number | null>((done) => git.on("close", done));
  const rows: string[] = [];

  let pending = "";
  for await (const text of git.stdout.setEncoding("utf8")) {
    const complete = `${pending}${text}`.split("\0");
    pending = complete.pop() ?? "";
    if (rows.push(...complete) <= MAX_VENDORED_FILES) continue;
    git.kill();
    return null;
  }
  if ((await exit) !== 0) throw new Error(`git cannot list the files of ${commit}`);

  return rows.map((row) => {
    const [, mode = "", type, id = "", path = ""] = /^(\d+) (\w+) (\w+)\t(.*)$/s.exec(row) ?? [];
    return { mode, type: type === "blob" ? "blob" : "commit", id, path };
  });
}
