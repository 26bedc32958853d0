// Runs the backup script's functions on real files, with a directory in place of restic. slow/data/ has the real one.
import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { BACKUP_SCRIPT } from "../../../src/shell/backup/backup-script.ts";
import { inDirectory } from "./real-shells.ts";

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

/** Runs a script after the set-up, and returns what it prints, with paths relative to its directory. */
export function linesOf(script: string): Promise<string[]> {
  return inDirectory(async (directory) => {
    const home = `${directory}/state/backup`;
    mkdirSync(home, { recursive: true });
    writeFileSync(`${home}/backup`, [FUNCTIONS, SET_UP, script].join("\n"));

    const printed = execFileSync("sh", [`${home}/backup`], { cwd: directory, encoding: "utf8" });
    return printed.replaceAll(`${directory}/`, "").split("\n").filter(Boolean);
  });
}
