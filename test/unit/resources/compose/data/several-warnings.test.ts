import { expect, it } from "vitest";
import { joinWarnings, warningFinding } from "../../../../../src/resources/not-in-force.ts";
import { startStackDesk } from "../../../../support/workspace/stack-desk.ts";
import { installed } from "../memory-shop.ts";
import { service } from "../stack-fleet.ts";

it("the plan names the ignored password of each database", async () => {
  const database = (volume) => service("postgres:17", { volumes: [`./${volume}:/data`], environment: ["KEY"] });
  const shop = await installed({ services: { db: database("one"), second: database("two") } });
  shop.secrets["env:PASSWORD"] = "another-long-password";
  const text = JSON.stringify(await shop.change());
  expect(text).toContain("db keeps its old password");
  expect(text).toContain("second keeps its old password");
});

it("a check names each service whose image was replaced", async () => {
  const database = (volume) => service("postgres:17", { volumes: [`./${volume}:/data`] });
  const services = { db: database("one"), second: database("two") };
  const shop = await installed({ services, stack: { holds_data: ["db", "second"] } });
  shop.engine.containers = shop.engine.containers.map((one) =>
    ["db", "second"].includes(one.service) ? { ...one, imageId: `sha256:${"f".repeat(64)}` } : one,
  );
  await shop.change();
  const text = JSON.stringify(shop.world.observedState.reports.get("n1"));
  expect(text).toContain("db was given another image");
  expect(text).toContain("second was given another image");
});

it("warnings of one resource keep their codes, texts and parameters", () => {
  const job = {
    ...warningFinding("job-failed", "the job failed"),
    params: { warning: "the job failed", fails_audit: true },
  };
  const dropIn = { verb: "noop", severity: "warn", reasons: ["overridden"], params: { paths: ["/a.conf"] } };
  expect(joinWarnings([job, null, dropIn, warningFinding("other", "more")])).toEqual({
    verb: "noop",
    severity: "warn",
    reasons: ["job-failed", "the job failed; more", "overridden", "other"],
    params: { warning: "the job failed; more", fails_audit: true, paths: ["/a.conf"] },
  });
});

it("the audit says that a repair puts the earlier image back, and how to keep the new one", async () => {
  const desk = await startStackDesk();
  const { engine } = desk.nodes.get("n1");
  const pulled = `sha256:${"f".repeat(64)}`;
  engine.containers = engine.containers.map((one) => (one.service === "app" ? { ...one, imageId: pulled } : one));

  const text = (await desk.audit()).text.replace(/\s+/g, " ");
  expect(text).toMatch(/to keep the one that it runs, declare .* rollcall apply n1 \(puts the earlier image back\)/);
  expect((await desk.apply()).text.replace(/\s+/g, " ")).toContain("app goes back to the image that was deployed");
});
