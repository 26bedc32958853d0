// Runs the backup script's functions on real files, with a directory in place of restic. slow/data/ has the real one.
import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { BACKUP_SCRIPT } from "../../../src/shell/backup/backup-script.ts";
import { inDirectory } from "../../support/shell/real-shells.ts";

const [FUNCTIONS] = BACKUP_SCRIPT.split('\nmain "$@"');

const SET_UP = String.raw`select_data compose:shop
mkdir live saved
echo later >live/orders
echo earlier >saved/orders
(cd "$work" && touch excluded loads vacated record kept-files mounts subpaths shares others snapshots)
printf 'data\t-\t-\t%s\n' "$PWD/live" | tee "$work/storage" >"$work/covered"
printf 'data\tdirectory\t1\t-\t4\t%s\t%s\n' "$PWD/live" "$PWD/live" >"$work/pairs"
wanted=abcd host=n1 id=1-aaaaaaaa

flush() { :; }
flush_swap() { :; }
list_snapshots() { touch "$work/snapshots"; }
run_restic() { echo 'snapshot abcd saved' >"$work/output"; }
fetch() { cp -a saved/. "$(cut -f 3 "$work/places")"; }
extract() { fetch; }
replace() { plan_swap '' && stage_snapshot && prepare_swap && list_stage "$work/left" && run_swap && close_swap; }
print_aside() { find . -path "./state-replaced/*" -type f -exec cat {} + | sort; }`;

function linesOf(script: string): Promise<string[]> {
  return inDirectory(async (directory) => {
    const home = `${directory}/state/backup`;
    mkdirSync(home, { recursive: true });
    writeFileSync(`${home}/backup`, [FUNCTIONS, SET_UP, script].join("\n"));

    const printed = execFileSync("sh", [`${home}/backup`], { cwd: directory, encoding: "utf8" });
    return printed.split("\n").filter(Boolean);
  });
}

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

it("replaced files are deleted only once their snapshot has been read back", async () => {
  const retire = (readBack: string) => linesOf(`read_back() { ${readBack}; }; replace; retire_aside; print_aside`);
  expect(await retire("fail 'a pack is missing'")).toEqual(["later"]);
  expect(await retire(":")).toEqual([]);
});

it.each([
  ["was written to", "echo more >>live/orders", /^$/],
  ["has become empty", "rm live/orders", /has become empty/],
  // An overlay tells two directories apart only by the second of their birth.
  ["was created again", "sleep 1.1; mv live gone; cp -r saved live", /has been created again/],
])("a backup knows whether data is lost if its storage %s", async (_, change, loss) => {
  const lines = await linesOf(`note_restored_storage; ${change}; list_filled >"$own/record"; describe_loss`);
  expect(lines.join()).toMatch(loss);
});
