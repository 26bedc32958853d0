import { describe, expect, it } from "vitest";
import { linesOf } from "../../support/shell/backup-program.ts";

describe("a swap", () => {
  it("keeps what it replaces, including a file that was written during the fetch", async () => {
    const lines = await linesOf(`extract() { fetch; echo upload >live/upload; }
replace; echo "$problem"; cat live/*; print_aside`);
    expect(lines).toEqual(["earlier", "later", "upload"]);
  });

  it.each([
    ["fails halfway", "fetch; fail 'a pack is missing'", "a pack is missing"],
    ["succeeds without a file", ":", "restic has restored no file of data"],
  ])("changes nothing if the fetch %s", async (_, extract, problem) => {
    expect(await linesOf(`extract() { ${extract}; }; replace; echo "$problem"; cat live/*`)).toEqual([
      problem,
      "later",
    ]);
  });
});

describe("the plan of a swap", () => {
  const LISTED = `mkdir live/a live/cache; echo 1 | tee live/a/one live/a/two live/cache/page live/linked >/dev/null
ln live/linked live/twin; printf '%s\\n' "$PWD/live/cache" >"$work/excluded"
list_before_pass; sleep 0.05`;

  it.each([
    ["nothing has changed", ":", []],
    ["a file was added", "echo 1 >live/new", []],
    ["an excluded file has changed", "echo 2 >live/cache/page", []],
    [
      "a file has changed and kept its size and time",
      "echo 2 >live/a/one; touch -r live/a/two live/a/one",
      ["live/a/one"],
    ],
    ["a file has another mode", "chmod 644 live/orders", ["live/orders"]],
    ["a file was deleted", "rm live/orders", ["live/orders"]],
    ["a directory was renamed", "mv live/a live/b", ["live/a"]],
    ["a link has replaced a directory", "mv live/a moved; ln -s ../moved live/a", ["live/a"]],
    ["one of a file's two names is gone", "rm live/twin", ["live/linked", "live/twin"]],
    ["the list is empty", 'true >"$work/pass-list"', ["live"]],
    ["the list is missing", 'rm "$work/pass-list"', ["live"]],
    ["the storage has another path by now", 'sed -i "s,/live\\t,/former\\t," "$work/pairs"', ["live"]],
  ])("fetches what is needed if %s", async (_, change, wanted) => {
    const lines = await linesOf(`${LISTED}; ${change}; plan_swap "$work/pass-list"; cat "$work/keep" "$work/wanted"`);
    expect(lines).toEqual(["live/cache", ...wanted]);
  });

  it("fetches a directory in place of more than 1,000 of its files", async () => {
    const touch = "(cd live/many && seq 1001 | xargs touch)";
    const script = `mkdir live/many; ${touch}; ${LISTED}; ${touch}; rm live/a/one`;
    expect(await linesOf(`${script}; plan_swap "$work/pass-list"; cat "$work/wanted"`)).toEqual([
      "live/a/one",
      "live/many",
    ]);
  });
});

describe("room", () => {
  /** The disk has this many free megabytes and inodes. */
  const disk = (megabytes: number, inodes = 10_000) =>
    `stat() { if [ "$1" = -f ]; then echo ${megabytes} 1048576 ${inodes} ${inodes}; else command stat "$@"; fi; }`;

  // The snapshot has 1,000 files, which take 100 MB on disk.
  it.each([
    ["live", 100, 320, 10_000, []],
    ["live", 100, 319, 10_000, ["2 MB"]],
    ["live", 1000, 320, 10_000, ["1081 MB"]],
    ["stopped", 1000, 104, 10_000, []],
    ["stopped", 100, 103, 10_000, ["2 MB"]],
    ["none", 100, 100, 1000, []],
    ["stopped", 100, 500, 1000, ["300 inodes"]],
    ["stopped", 100, 500, 0, []],
  ])(
    "with the margin %s, %i apparent MB on a disk with %i MB and %i inodes lack %j",
    async (margin, apparent, free, inodes, lacking) => {
      const needs = `printf '1000\\t${apparent * 2 ** 20}\\t102400\\t%s\\n' "$PWD/live" >"$work/needs"`;
      expect(await linesOf(`plan_swap ''; ${needs}; ${disk(free, inodes)}; describe_lacking ${margin}`)).toEqual(
        lacking,
      );
    },
  );

  const SAVED = `echo 1 >live/photo; list_before_pass; snapshot=ef01; touch "$own/record"; store_file_list; sleep 0.05
echo ef01 >"$own/replaced"; plan_swap ''; estimate_needs
open_own_repository() { :; }; open_source() { :; }
list_held_files() { :; }
read_back() { find "$PWD/live" | cut -c 2- | grep -v "/$unread\\$" >"$work/output"; [ "$1" != "$damaged" ] || fail damaged; }
unread=none damaged=none`;

  it.each([
    ["both snapshots can be read", ":", []],
    ["the wanted snapshot is damaged", "damaged=abcd", ["orders", "photo"]],
    ["the snapshot of the present data is damaged", "damaged=ef01", ["orders", "photo"]],
    ["that snapshot lacks a file", "unread=photo", ["photo"]],
    ["a file has changed since", "echo more >>live/orders", ["orders"]],
    ["a file is new", "echo 1 >live/upload", ["upload"]],
    ["a file is open for writing", "exec 7>>live/orders", ["orders"]],
    [
      "even an empty disk would be too small",
      `${disk(0)}; sed -i 's/\\t4\\t/\\t900\\t/' "$work/needs"`,
      ["orders", "photo"],
    ],
  ])("is made only of saved files, if %s", async (_, change, left) => {
    expect(await linesOf(`${SAVED}; ${change}; make_room; ls live`)).toEqual(left);
  });
});

describe("replaced files", () => {
  const REPLACED = 'replace; old=$(cat "$own/aside"); file=$(find "$old" -type f); sleep 0.05; read_back() { :; }';
  const retire = (change: string) =>
    linesOf(
      `${REPLACED}; ${change}; retire_if_restored; print_aside; [ ! -f "$own/aside-failure" ] || cut -d ' ' -f 2- "$own/aside-failure"`,
    );

  it("are deleted once their snapshot has been read back", async () => {
    expect(await retire(":")).toEqual([]);
  });

  it.each([
    ["their backup fails", "run_restic() { fail unreachable; }", /^later,unreachable$/],
    ["restic names no snapshot", 'run_restic() { true >"$work/output"; }', /^later,.*no snapshot/],
    ["their snapshot is damaged", "read_back() { fail 'a pack is missing'; }", /^later,a pack is missing$/],
    ["one is open for writing", 'exec 7>>"$file"', /^later,a program still writes/],
    ["one changes meanwhile", 'read_back() { echo more >>"$file"; }', /^later,more,a program/],
    ["one is added meanwhile", 'read_back() { echo new >"$file.new"; }', /^new,a program/],
    ["their path has become a link", 'mv "$old" "$old.moved"; ln -s "$old.moved" "$old"', /^later,.*become a link/],
    ["another restore is requested", 'touch "$own/request"', /^later$/],
  ])("stay if %s", async (_, change, left) => {
    expect((await retire(change)).join()).toMatch(left);
  });
});

it.each([
  ["was written to", "echo more >>live/orders", /^$/],
  ["has become empty", "rm live/orders", /has become empty/],
  ["is missing", "rm -r live", /is missing/],
  ["has only directories left", "rm live/orders; mkdir live/base", /has become empty/],
  [
    "has only a declared file left",
    `echo "$(sha256sum <live/orders | cut -c 1-64) 1 $PWD/live/orders" >"$state/written"`,
    /has become empty/,
  ],
  ["is no longer used", 'rm live/orders; true >"$work/storage"', /^$/],
  ["has lost a disk", 'echo "disk $PWD/live/media" >>"$own/saved-record"', /^live\/media is missing/],
  [
    "is older than the repository",
    'echo "$id 2" >"$own/numbered"; echo "abcd $data $id 3 complete" >"$work/snapshots"',
    /later backups/,
  ],
  [
    "has begun the newest backup",
    'echo "$id 3" >"$own/numbered"; echo "abcd $data $id 3 complete" >"$work/snapshots"',
    /^$/,
  ],
  // An overlay tells two directories apart only by the second of their birth.
  ["was created again", "sleep 1.1; mv live gone; cp -r saved live", /has been created again/],
])("a backup knows whether data is lost if its storage %s", async (_, change, loss) => {
  const lines = await linesOf(`note_restored_storage; ${change}; list_filled >"$own/record"; describe_loss`);
  expect(lines.join()).toMatch(loss);
});

it.each([
  ["skips a snapshot", 'Ignoring "0a1b2c3d", could not load snapshot', ["unreadable", "unreadable"]],
  ["reads all snapshots", "", []],
])("the list of each data says so if restic %s", async (_, message, expected) => {
  const lines = await linesOf(`listing=$PWD/listing RESTIC_REPOSITORY=/vault
open_for_reading() { work=$(mktemp -d "$home/read.XXXXXX") data=$1; }
run_restic() { echo '[]' >"$work/output"; echo '${message}' >"$work/errors"; }
print_snapshots compose:a; print_snapshots compose:b`);
  expect(lines.filter((line) => line !== "repository n1")).toEqual(expected);
});

it.each([
  ["it has never had a file", ":", true],
  ["its snapshots are empty too", 'echo "abcd $data $id 1 complete 1 0" >"$work/snapshots"', true],
  ["the controller has not allowed that", 'rm "$own/may-be-empty"', false],
  ["its last backup had a file", 'echo "filled data" >"$own/saved-record"', false],
  ["only the repository knows of a file", 'echo "abcd $data $id 1 complete 1 6" >"$work/snapshots"', false],
  ["the repository gives no list", "list_snapshots() { fail unreachable; }", false],
  ["its directory is missing", "rmdir live", false],
  ["its disk is not mounted", 'is_meant_for_mount() { [ "$1" = "$PWD" ]; }', false],
])("empty storage is a backup or not if %s", async (_, change, isSaved) => {
  const empty = 'rm live/orders; touch "$own/may-be-empty"; need_repository_disk() { :; }';
  expect(await linesOf(`${empty}; ${change}; need_files && echo true || echo false`)).toEqual([String(isSaved)]);
});
