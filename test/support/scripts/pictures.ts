// `npm run pictures` turns a golden plan comment and the board of a simulated fleet into docs/images/.
import { readFileSync } from "node:fs";
import { renderBoardPage } from "../../../src/features/board/page/page.ts";
import { launchChromium } from "../../browser/launch-chromium.ts";
import { mostlyHealthyFleet, viewOf } from "../features/board/page-fleet.ts";
import { COMMENT_WIDTH, commentPage } from "../features/plans/comment-page.ts";
import { NOW } from "../plan/fleet/simulated-run.ts";

const browser = await launchChromium();
try {
  const page = await browser.newPage({ viewport: { width: COMMENT_WIDTH, height: 600 }, deviceScaleFactor: 1.5 });
  await page.setContent(commentPage(readFileSync("test/golden/team/05-page-size.plan.md", "utf8")));
  await page.locator("main").screenshot({ path: "docs/images/plan-comment.png" });

  await page.setViewportSize({ width: 1200, height: 740 });
  // The page says how old it is by the browser's clock.
  await page.clock.setFixedTime(NOW);
  await page.setContent(renderBoardPage(viewOf(mostlyHealthyFleet())));
  await page.screenshot({ path: "docs/images/board.png" });
} finally {
  await browser.close();
}
