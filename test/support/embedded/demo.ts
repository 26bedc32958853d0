import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { quote, quoteWords } from "../../../src/shell/text.ts";
import { migrationScenes } from "./demo/migration-scenes.ts";
import { SHORT_STORY } from "./demo/short-story.ts";
import { type Stage, setStage } from "./demo/stage.ts";
import { story } from "./demo/story.ts";
import { type Audience, narrator, runQuietly, tell } from "./demo/tell.ts";

/**
 * The `npm start` demo runs real commands over real SSH against simulated nodes; only the migration scenes use the
 * in-memory transport. It exits 0 if everything went as scripted, 1 if not, and 130 if interrupted. `--stay` keeps the
 * fleet running afterwards, and `--full` plays the long tour.
 */
const here = dirname(fileURLToPath(import.meta.url));
const say = narrator(process.stdout);
const interruption = new AbortController();
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) process.on(signal, () => interruption.abort());

const isFull = process.argv.includes("--full");
const commentFile = join(here, "demo-plan.md");
const boardFile = join(here, isFull ? "demo-full-board.html" : "demo-board.html");
const source = join(exampleFleet(here), isFull ? "test/fixtures/sample-fleet" : "test/support/embedded/demo/fleet");

const stage = await setStage(source, join(here, "main.js")).catch(cannotBegin);
try {
  if (stage !== null) process.exitCode = await play(stage);
} catch (error) {
  if (!interruption.signal.aborted) throw error;
  process.exitCode = 130;
} finally {
  await stage?.strike();
}
if (interruption.signal.aborted) leaveAtOnce();

function cannotBegin(error: unknown): null {
  console.error(error instanceof Error ? error.message : String(error));
  process.exitCode = 1;
  return null;
}

async function play(set: Stage): Promise<number> {
  introduce(set);
  const { signal } = interruption;
  if (!isFull) await runQuietly(set, ["reconcile"], signal);
  // A terminal redraws progress in place. Anywhere else, a line for each step would bury the short story.
  const progress = isFull || process.stderr.isTTY ? "inherit" : "ignore";
  const audience: Audience = { stream: process.stdout, signal, stdio: ["ignore", "inherit", progress], commentFile };
  const scenes = isFull ? story() : [...SHORT_STORY, ...migrationScenes(join(source, "../orders"))];
  const trouble = await tell(scenes, set, audience);
  if (interruption.signal.aborted) return 130;
  if (trouble !== null) {
    console.error(`\nThe story did not come out as told: ${trouble}`);
    return 1;
  }
  await runQuietly(set, ["board", "--html", boardFile], signal, isFull ? 0 : 1);
  conclude();
  if (process.argv.includes("--stay")) await stay(set);
  return 0;
}

function introduce({ fleet }: Stage): void {
  say.line("rollcall applies what a git repository declares for each machine, and verifies it.");
  say.line(
    `The nodes ${fleet.nodes.map(({ name }) => name).join(", ")} are simulated; rollcall, git and SSH are real.`,
  );
}

function conclude(): void {
  say.title("Next");
  say.line("docs/guides/tutorial.md  the same workflow on your own machines");
  say.line("npm start -- --stay      keep these nodes running, and type the commands yourself");
  if (!isFull) say.line("npm start -- --full      a longer tour, with parcels, service upgrades and terminal agents");
  say.line();
  if (!isFull) say.line(`The whole plan comment: ${commentFile}`);
  say.line(`The HTML board:         ${boardFile}`);
}

/**
 * Exits without waiting for nodes that are still working, and restores the cursor that an interrupted command may have
 * hidden.
 */
function leaveAtOnce(): never {
  if (process.stdout.isTTY) process.stdout.write("\u001b[?25h");
  process.exit();
}

/** Keeps the fleet running until Ctrl-C. */
function stay({ repository, keyFile }: Stage): Promise<void> {
  say.line();
  say.line("The machines stay up until Ctrl-C. In another terminal:");
  say.line();
  say.command(`  export ROLLCALL_SSH_KEY_FILE=${quote(keyFile)}`);
  say.command(`  alias rollcall=${quote(quoteWords("node", join(here, "main.js"), "-C", repository))}`);
  return new Promise((resolve) => {
    interruption.signal.addEventListener("abort", () => resolve(), { once: true });
  });
}

/** Finds the nearest parent directory with a roster, wherever in the repository this file was bundled. */
function exampleFleet(from: string): string {
  if (existsSync(join(from, "roster", "fleet.yaml"))) return from;
  const above = dirname(from);
  if (above === from) throw new Error("there is no roster/fleet.yaml above this file");
  return exampleFleet(above);
}
