import { afterAll, beforeAll, expect, it } from "vitest";
import { RoleFleet } from "../fleet/role-fleet.ts";

let host: RoleFleet;

beforeAll(async () => {
  host = await RoleFleet.start("metrics", ["promtool", "python3-prometheus-client"], "trixie");
  await host.applies([{ type: "file", path: "/srv/a", content: "a" }]);
});
afterAll(() => host?.fleet.stop());

const PROMTOOL = "promtool check metrics";
const counterTypes = (parser: string): string => `python3 -c '
import sys
from prometheus_client.${parser} import text_string_to_metric_families as parse
print(*[family.type for family in parse(sys.stdin.read()) for sample in family.samples if sample.name.endswith("_total")])'`;
const OPENMETRICS = counterTypes("openmetrics.parser");

const metrics = async (format?: string): Promise<string> =>
  (await host.fleet.repository.rollcall("metrics", ...(format === undefined ? [] : ["--format", format]))).stdout;

async function readBy(reader: string, format?: string): Promise<string> {
  const { code, stdout } = await host.node.exec(reader, { stdin: await metrics(format) });
  return code === 0 ? stdout.trim() : "refused";
}

it("the default metrics output is valid for both promtool and the OpenMetrics parser", async () => {
  expect([await readBy(PROMTOOL), await readBy(OPENMETRICS)]).toEqual(["", "unknown unknown"]);
});

it("metrics --format prometheus and openmetrics have typed counters and the same samples", async () => {
  expect(await readBy(`tee /run/m | ${PROMTOOL} && </run/m ${counterTypes("parser")}`, "prometheus")).toBe(
    "counter counter",
  );
  expect(await readBy(OPENMETRICS, "openmetrics")).toBe("counter counter");
  const samples = async (format?: string): Promise<string> => (await metrics(format)).replace(/^#.*\n/gm, "");
  for (const format of ["prometheus", "openmetrics"]) expect(await samples(format)).toBe(await samples());
});

it("each typed metrics format is rejected by the other's parser, so neither can be the default", async () => {
  expect([await readBy(PROMTOOL, "openmetrics"), await readBy(OPENMETRICS, "prometheus")]).toEqual([
    "refused",
    "refused",
  ]);
});
