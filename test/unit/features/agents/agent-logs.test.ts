import { expect, it } from "vitest";
import { createRunSecrets } from "../../../../src/adapters/secrets/run-secrets.ts";
import { runAgentLogs } from "../../../../src/features/agents/agent-terminal.ts";
import { PLAIN } from "../../../../src/output/text/colour.ts";
import { textFiles } from "../../../support/desired/text-files.ts";
import { fleetFile, nodeFile } from "../../../support/units/upgrade-desk.ts";

const TOKEN = "Zq9Xv7Kp2Lm4Rr8";
const AGENT = { name: "bot", launch: { command: "bot" }, env: { TOKEN: { secret_ref: "env:TOKEN" } } };
const FILES = textFiles({
  "roster/fleet.yaml": fleetFile(1, { secrets: { env: ["TOKEN"] } }),
  "roster/nodes/n1.yaml": nodeFile("n1", { profiles: [], agents: [AGENT] }),
});

async function readLogs(environment: Record<string, string>) {
  const warnings: string[] = [];
  const run = async (_target, _line, { out }) => {
    out(new TextEncoder().encode(`agent-session[7]: bad token ${TOKEN}\n`));
    return 0;
  };
  const ports = {
    repository: { workingTree: async () => FILES },
    terminal: { run },
    io: { err: (text: string) => void warnings.push(text) },
    paint: PLAIN,
    secrets: createRunSecrets({ root: import.meta.dirname, environment }),
  };
  const { document, text } = await runAgentLogs(ports as never, "n1/bot", 100);
  return { document, text: text(PLAIN), warnings };
}

it("agent logs masks a secret that the agent had on its screen", async () => {
  expect(await readLogs({ TOKEN })).toEqual({
    document: { ok: true, lines: ["agent-session[7]: bad token ***"], unmasked: [] },
    text: "agent-session[7]: bad token ***\n",
    warnings: [],
  });
});

it("agent logs names a secret that it cannot read, and so cannot mask", async () => {
  expect(await readLogs({})).toMatchObject({
    document: { unmasked: ["env:TOKEN"] },
    warnings: [expect.stringContaining("not masked: env:TOKEN")],
  });
});
