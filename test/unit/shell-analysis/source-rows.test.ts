import { expect, it } from "vitest";
import { type AnalysedStep, analyzeShellStep } from "../../../src/shell-analysis/analyze-shell-step.ts";

const verdictOf = (text: string, field: AnalysedStep["field"] = "verify") =>
  analyzeShellStep({ text, field, shell: "sh" }).verdict;

it("judgeStep classifies read-only, mutating, empty, prose and no-op steps", () => {
  // rollout-model/2.apply-delivers
  expect(verdictOf("systemctl is-active nginx", "apply")).toBe("reads-only");
  // rollout-model/2.verify-reads
  expect([verdictOf("grep -q x /etc/f"), verdictOf("systemctl restart x && systemctl is-active x")]).toEqual([
    "provable",
    "mutates",
  ]);
  // rollout-model/2.empty
  expect(verdictOf("")).toBe("empty");
  // rollout-model/2.prose
  expect(verdictOf("make sure the config file exists")).toBe("prose");
  // rollout-model/2.non-ascii
  expect([verdictOf('grep -q "größe=3" /etc/f'), verdictOf("Проверьте, что служба запущена")]).toEqual([
    "provable",
    "prose",
  ]);
  // rollout-model/2.noop-exit-0
  expect(verdictOf("exit 0")).toBe("noop");
  // rollout-model/2.noop-true
  expect(verdictOf("true")).toBe("noop");
  // rollout-model/2.noop-colon
  expect(verdictOf(":")).toBe("noop");
  // rollout-model/2.noop-echo
  expect(verdictOf("echo ok")).toBe("noop");
  // rollout-model/2.noop-python
  expect(verdictOf('python -c "pass"')).toBe("noop");
  // rollout-model/2.read-user-service
  expect(verdictOf("systemctl --user is-active my-agent")).toBe("provable");
  // rollout-model/2.read-config-value
  expect(
    analyzeShellStep({
      text: 'python3 -c "import conf; raise SystemExit(conf.LIMIT != 5)"',
      field: "verify",
      shell: "sh",
    }),
  ).toMatchObject({ provable: true });
});
