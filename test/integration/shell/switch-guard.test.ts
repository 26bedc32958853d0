// Ten minutes of a guard would take too long on a real node, so the engine and the clock are given here.
import { execFileSync } from "node:child_process";
import { mkdirSync } from "node:fs";
import { expect, it } from "vitest";
import SWITCH from "../../../src/shell/compose/proxy/switch.sh";
import GUARD from "../../../src/shell/compose/proxy/switch-guard.sh";
import { inDirectory } from "../../support/shell/real-shells.ts";

it("a guard starts a container that keeps exiting less and less often, and leaves the temporary one serving", () =>
  inDirectory(async (directory) => {
    const record = `${directory}/stack-shop.switch-app`;
    mkdirSync(record);
    const script = `${SWITCH}
now=0
date() { echo "$now"; }
sleep() { now=$((now + 1)); [ "$now" -lt 200 ] || exit 0; }
flock() { :; }
rc_sw_clear_dead_rules() { :; }
rc_sw_update_callers() { :; }
rc_sw_is_redirected() { :; }
rc_ct() {
  case $1 in
    ps) echo 'abc exited Exited (3)' ;;
    *) echo "$1 $now" >&3 ;;
  esac
}
exec 3>&1
${GUARD}`;
    const calls = execFileSync("sh", ["-c", script, "guard", directory, record], { encoding: "utf8" });
    expect(calls.trim().split("\n")).toEqual([0, 1, 3, 7, 15, 31, 63, 127, 191].map((second) => `start ${second}`));
  }));
