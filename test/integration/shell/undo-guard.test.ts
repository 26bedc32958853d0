import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";
import GUARD from "../../../src/shell/undo/guard.sh";
import { inDirectory } from "../../support/shell/real-shells.ts";

it("a guard that cannot store its state pauses between attempts, and rolls back once it can", () =>
  inDirectory(async (directory) => {
    const script = `rc_state=$1 rc_stack=$1 rc_guard=test rc_seconds=0 rc_undone=undone
stored=armed attempts=0
rc_read_state() { rc_word=$stored; }
rc_is_needed() { :; }
rc_store() {
  attempts=$((attempts + 1))
  [ "$attempts" -gt 2 ] || { echo full; return 1; }
  stored=\${2%% *}
  echo "$stored"
}
sleep() { echo pause; }
rm() { :; }
rc_sweep() { :; }
rc_roll_back() { echo rollback; }
${GUARD}`;

    const calls = execFileSync("sh", ["-c", script, "guard", directory], { encoding: "utf8" });
    expect(calls.trim().split("\n")).toEqual(["full", "pause", "full", "pause", "undoing", "rollback", "undone"]);
  }));
