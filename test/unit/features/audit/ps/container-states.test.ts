import { expect, it } from "vitest";
import { describeContainerFault, formatImageTag } from "../../../../../src/model/node/container-state.ts";
import { probeKey } from "../../../../../src/model/node/probe.ts";
import { CONTAINER_STATES, readContainerStates } from "../../../../../src/shell/compose/container-states.ts";

const read = (line: string) =>
  readContainerStates({
    probes: new Map([[probeKey(CONTAINER_STATES), [`container ${line}`, "engine running", "now 9"]]]),
  });

const endedAfter = (seconds: string, restarts: number) => ({
  status: "restarting",
  exit: 0,
  restarts,
  started: "1970-01-01T00:00:00.0Z",
  finished: `1970-01-01T00:00:${seconds}Z`,
});

it.each([
  [{ status: "exited", exit: 137, oom: true }, "exited with status 137: out of memory"],
  [{ status: "running", oom: true }, null],
  [{ status: "running", health: "unhealthy" }, "fails its health check"],
  [{ status: "restarting", exit: 0 }, null],
  [endedAfter("00.1", 400), "keeps exiting with status 0 within 2 seconds"],
  [endedAfter("30.0", 400), null],
  [endedAfter("00.1", 1), null],
  [{ status: "paused" }, "is paused"],
  [
    { error: "driver failed: Bind for 0.0.0.0:80 failed: port is already allocated" },
    "could not start: port is already allocated (0.0.0.0:80)",
  ],
  [
    { error: 'runc create failed: exec: "serve --key hunter2": executable file not found in $PATH: unknown' },
    "could not start: executable file not found in $PATH",
  ],
  [{ error: "mount //nas/a:/b, data: user=ann,pass=hunter2: permission denied" }, "could not start: permission denied"],
  [{ error: "invalid variable KEY=hunter 2" }, "could not start: invalid variable …"],
])("the container %j is described as %j", (fields, fault) => {
  const { containers } = read(JSON.stringify({ status: "created", ...fields }));
  expect(describeContainerFault(containers[0])).toBe(fault);
});

it.each(['{"status":"runn', "null", '{"status":1}'])(
  "the answer %s makes the containers unknown, not missing",
  (line) => {
    expect(read(line).engine).toBe("unreachable");
  },
);

it.each([
  ["registry.example.org:5000/app", "latest"],
  [`app:1.4@sha256:${"a".repeat(64)}`, "1.4"],
  [`app@sha256:${"a".repeat(64)}`, "aaaaaaaaaaaa"],
  [`app:sha-${"b".repeat(40)}`, "sha-bbbbbbbbbbbb"],
  ["notes-app:latest-rollcall-5f5f4a5f5f4a", "5f5f4a5f5f4a"],
])("the image %s is shown as %s", (image, tag) => {
  expect(formatImageTag(image)).toBe(tag);
});
