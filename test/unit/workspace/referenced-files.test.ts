import { expect, it } from "vitest";
import { runRender } from "../../../src/features/roster/nodes/render-node.ts";
import { repositoryFiles, withReferencedShop } from "../../support/desired/repository-files.ts";
import { FLEET, node, role } from "../../support/desired/text-files.ts";
import { FleetDesk } from "../../support/workspace/fleet-desk.ts";

const FILES = {
  "roster/fleet.yaml": FLEET,
  "roster/nodes/a.yaml": node("a", "roles: [web]\n"),
  "host-roles/web.yaml": role("web", "", " [{ type: compose, name: shop, source: shop }]"),
  "host-roles/web/files/shop/compose.yaml": "services: { app: { image: app:1, restart: always } }",
};
const SOURCE = "shop/compose.yaml";
const PATH = "stacks/web/compose.yaml";

it("render names the real path of a referenced file", () => {
  const { document } = runRender(repositoryFiles(withReferencedShop(FILES)), "a", "web");
  expect(document.roles[0].resources).toContainEqual(
    expect.objectContaining({ source: SOURCE, referenced_file: PATH }),
  );
});

it.each(["check", "audit", "apply", "reconcile"])("%s lists the real paths of its drift items", async (command) => {
  const desk = new FleetDesk(["a"], FILES);
  desk.isReferenced = true;
  desk.nodes.get("a").engine.state = "running";
  const { document, text } = await desk[command]();
  expect(document.referenced_files, text).toEqual([{ role: "web", source: SOURCE, path: PATH }]);
});
