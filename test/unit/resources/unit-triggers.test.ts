import { expect, it } from "vitest";
import { triggerOf } from "../../../src/resources/systemd-unit/unit-triggers.ts";
import { declare } from "../../support/resources/resource-case.ts";

const NOT_INSTALLED = { reachable: true, loadState: "not-found", fragmentPath: "", environmentFiles: [] };

/** Asks whether each file of a role restarts a service that its package will install, and counts the resources read. */
function readsFor(count) {
  const files = Array.from({ length: count }, (_, index) => declare({ type: "file", path: `/f${index}`, content: "" }));
  const unit = declare({ type: "systemd_unit", name: "app.service", state: "started" });
  const below = declare({ type: "file", path: "/below", content: "" });
  let reads = 0;
  const counted = (resource) => ({
    ...resource,
    get spec() {
      reads += 1;
      return resource.spec;
    },
  });
  const siblings = [declare({ type: "package", name: "app" }), ...files, unit, below].map(counted);
  const triggers = [...files, below].map((file) => triggerOf(unit.spec, unit.role, file, NOT_INSTALLED, siblings)?.how);
  expect(triggers).toEqual([...files.map(() => "restart"), undefined]);
  return reads;
}

it("finds the files that restart a service with work in proportion to the size of its role", () => {
  expect(readsFor(500) / readsFor(50)).toBeLessThan(12);
});
