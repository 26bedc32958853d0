import { expect, it } from "vitest";
import { findReloads, isDroppedByCaddy } from "./caddy-reloads.ts";

const LOG = `{"level":"info","ts":1799036028.430112,"logger":"http.log","msg":"server running","name":"srv0"}
{"level":"info","ts":1799036028.431899,"logger":"http","msg":"servers shutting down with eternal grace period"}`;

it.each([
  ["2027-01-04T04:13:48.434Z GET /blog: socket hang up", true],
  ["2027-01-04T04:13:48.430Z GET /blog: socket hang up", false],
  ["2027-01-04T04:13:49.431Z GET /blog: socket hang up", false],
  ["2027-01-04T04:13:48.434Z GET /blog: read ECONNRESET", false],
  ["2027-01-04T04:13:48.434Z POST /blog?slow: 502 ", false],
])("Caddy's reload explains %s: %s", (failure, isExplained) => {
  expect(findReloads(LOG).map((time) => isDroppedByCaddy(failure, time))).toEqual([isExplained]);
});
