import { describe, expect, it } from "vitest";
import { planComment } from "../../../../../src/features/plans/comment/plan-comment.ts";
import { planDocumentSchema } from "../../../../../src/model/document/plan-document.ts";
import { FORGE_BODY_LIMIT } from "../../../../../src/model/github/forge.ts";
import { expectGolden, FRAME } from "../../../../support/features/plans/plan-comment-story.ts";
import { planShop, SHOP_CHANGES } from "../../../../support/features/plans/shop-fleet.ts";

describe("the plan comment for a fleet with staging and production", () => {
  it.each(Object.entries(SHOP_CHANGES))("matches its golden file for the change %s", async (name, change) => {
    const document = await planShop(change);
    expect(planDocumentSchema.safeParse(document).error).toBeUndefined();
    expectGolden(`shop-${name}`, planComment(document, FRAME, FORGE_BODY_LIMIT));
  });

  it("shows the diff of a one-line change within ten lines, and asks for no decision", async () => {
    const document = await planShop(SHOP_CHANGES["one-line"]);
    const lines = planComment(document, FRAME, FORGE_BODY_LIMIT).split("\n").slice(0, 10);
    expect(lines).toContain("-    client_max_body_size 10m;");
    expect(lines).toContain("+    client_max_body_size 25m;");
    expect(document.decisions).toEqual([]);
  });
});
