import { describe, expect, it } from "vitest";
import { renderBoardPage } from "../../../../src/features/board/page/page.ts";
import { todoItemsOf } from "../../../../src/features/board/page/todo-items.ts";
import { renderBoard } from "../../../../src/features/board/render-board.ts";
import { PLAIN } from "../../../../src/output/text/colour.ts";
import { largeView, troubledFleet, viewOf } from "../../../support/features/board/page-fleet.ts";
import { SimulatedFleet } from "../../../support/plan/fleet/simulated-run.ts";
import { stateOf } from "../../../support/plan/recorded.ts";
import { withHints } from "../../../support/with-hints.ts";

/** Returns the text that a reader sees without styles and scripts. */
function textOf(markup: string): string {
  const body = markup.replace(/<(style|script|title)>.*?<\/\1>/gs, "").replace(/<(li|tr|p|h\d|article)\b/g, "\n$&");
  return body
    .replace(/<[^>]*>/g, "")
    .replace(/&quot;/g, '"')
    .replace(/[ \n]*\n/g, "\n");
}

describe("the board's HTML page", () => {
  it("starts with one entry per problem, each with the command that the text board suggests", () => {
    const view = viewOf(troubledFleet());
    const causes = withHints(todoItemsOf(view));
    expect(causes.map(({ subject, what, units, hint }) => [subject, what, units, hint])).toEqual([
      ["web-02", "changed on the node", ["role:host"], "rollcall apply web-02"],
      [
        "role:edge",
        "failed on web-01",
        [],
        "rollcall rollout retry role:edge (if the change is not at fault), or rollcall revert role:edge (undoes the change in git)",
      ],
      ["db-02", "does not answer", [], `rollcall node down db-02 --reason "…"`],
    ]);
    const board = renderBoard(view.board, 1, PLAIN);
    for (const { hint } of causes) expect(board).toContain(`next: ${hint}`);
    const text = textOf(renderBoardPage(view));
    expect(text.indexOf("3 things need you")).toBeLessThan(text.indexOf("rollcall apply web-02"));
    expect(text.indexOf(`rollcall node down db-02 --reason "…"`)).toBeLessThan(text.indexOf("What is where"));
  });

  it("shows a count for each of the four states, and a word next to each symbol", () => {
    const rows = renderBoardPage(viewOf(troubledFleet()))
      .split("\n")
      .filter((line) => line.startsWith("<tr class=f><th scope=row><a"));
    const cells = rows.map((row) =>
      row
        .split(/<t[dh][^>]*>/)
        .slice(1)
        .map((cell) => textOf(cell).trim()),
    );
    expect(cells[2]).toEqual([
      ...["edge v8", "0", "0", "3", "1"],
      ...["", "", "– declined", "▲ failed", "○ waiting", "○ waiting"],
    ]);
  });

  it("names a paused unit, who paused it and why", () => {
    const fleet = troubledFleet();
    fleet.signal("role:edge", { signal: "retry" });
    fleet.signal("role:edge", { signal: "pause", reason: "wait for the vendor" });
    expect(withHints(todoItemsOf(viewOf(fleet)))).toContainEqual({
      subject: "role:edge",
      what: "paused",
      units: [],
      since: "2026-11-30T09:00:00Z",
      why: ["paused by octocat: wait for the vendor", "3 nodes pending"],
      hint: "rollcall rollout resume role:edge",
    });
  });

  it("groups hundreds of unreachable nodes into one entry, however many units wait for them", () => {
    const causes = withHints(todoItemsOf(largeView()));
    expect(causes.filter(({ what }) => what === "do not answer")).toMatchObject([
      { subject: "396 nodes", hint: "rollcall check api-waw-0481" },
    ]);
    expect(causes).toHaveLength(4);
  });

  it("fits 10,000 nodes with 30 units into 600 kB, with every node name", () => {
    const view = largeView();
    const text = renderBoardPage(view);
    expect(new TextEncoder().encode(text).length).toBeLessThanOrEqual(600_000);
    const words = new Set(textOf(text).split(/\s+/));
    expect(view.nodes.filter(({ node }) => !words.has(node))).toEqual([]);
  });

  it("shows success only after units have been applied", () => {
    const edge = { edge: { resources: [{ type: "file", path: "/etc/edge", content: "x" }] } };
    const fleet = new SimulatedFleet(stateOf({ "web-01": { roles: ["edge"] } }, edge));
    expect(renderBoardPage(viewOf(fleet))).toContain(
      "<h1 class=wait>1 unit due in the next run</h1><p>0 of 1 unit applied.</p>",
    );
    fleet.run();
    expect(renderBoardPage(viewOf(fleet))).toContain("<h1 class=good>All applied</h1><p>1 of 1 unit applied.</p>");
    expect(renderBoardPage(viewOf(new SimulatedFleet(stateOf({ "web-01": {} }, {}))))).toContain(
      "No unit is enforced yet",
    );
  });

  it("escapes HTML and invisible characters in text from nodes and users", () => {
    const text = renderBoardPage(
      viewOf(troubledFleet(`"><img src=x onerror=alert(1)>\u202e</style></script><script>alert(2)</script>`)),
    );
    expect(text.match(/<(script|img|style)\b/g)).toEqual(["<style", "<script"]);
    expect(text).not.toContain("\u202e");
    // The text appears in a node's output, in an operator's reason and in a resource name.
    expect(text.match(/onerror=alert\(1\)&gt;\\u202e/g)?.length).toBeGreaterThan(3);
  });
});

it("the board's HTML page shows a failure's message only once", () => {
  const view = viewOf(troubledFleet());
  const [message] = todoItemsOf(view).find(({ subject }) => subject === "role:edge").why;
  expect(textOf(renderBoardPage(view)).split(message.split(": ").at(-1))).toHaveLength(2);
});
