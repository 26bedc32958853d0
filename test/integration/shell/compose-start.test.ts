// A real engine shows this race only now and then, so its answers are given here.
import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";
import INSPECT from "../../../src/shell/compose/inspect-stacks.sh";
import RUN from "../../../src/shell/compose/run-compose.sh";

const VPN = "b".repeat(64);
const CRASH = `vpn keeps crashing\nlog of ${VPN.slice(0, 12)}`;

it.each([
  [`Container ${VPN} is restarting, wait until the container is running`, CRASH],
  ["namespace path: lstat /proc/41/ns/net: no such file or directory", CRASH],
  ["port is already allocated", "port is already allocated"],
])("if a start fails with %j while a crashed service runs again, the message is %j", (error, message) => {
  const script = `${INSPECT}\n${RUN}
rc_start_patience=9
rc_st_compose() { rc_st_said='${error}'; return 1; }
rc_st_inspect() { echo container aaaaaaaaaaaa shop app created - 0 0; echo container ${VPN.slice(0, 12)} shop vpn running - 2 0; }
rc_st_bound_logs() { :; }; rc_st_recreate_stranded() { return 1; }; rc_judge_container_exit() { echo crash; }
rc_st_log() { echo "log of $1"; }; rc_tail() { cat; }; rc_fail() { printf %s "$2"; return 1; }
! rc_st_start app vpn`;
  expect(execFileSync("sh", ["-c", script], { encoding: "utf8" })).toBe(message);
});
