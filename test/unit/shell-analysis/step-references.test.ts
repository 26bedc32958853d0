import { expect, it } from "vitest";
import { referencesOf, type StepReferences } from "../../../src/shell-analysis/step-references.ts";

const NONE: StepReferences = { payload: [], relative: [], home: [], programs: [] };

const CASES: readonly (readonly [string, Partial<StepReferences>])[] = [
  ['install -D -m 600 "$PAYLOAD/key" /etc/app/key', { payload: ["key"], programs: ["install"] }],
  // biome-ignore lint/suspicious/noTemplateCurlyInString: shell text
  ["sudo cp ${PAYLOAD}/conf.d/a.conf /etc/a.conf", { payload: ["conf.d/a.conf"], programs: ["cp", "sudo"] }],
  ['cd "$PAYLOAD" && sh ./install.sh', { payload: ["install.sh"], programs: ["sh"] }],
  ["install -m 0644 files/app.conf /etc/app.conf", { relative: ["files/app.conf"], programs: ["install"] }],
  ["./check.sh", { relative: ["./check.sh"], programs: ["./check.sh"] }],
  ["python3 scripts/check.py --fast", { relative: ["scripts/check.py"], programs: ["python3"] }],
  ["docker compose -f compose.yml up -d", { relative: ["compose.yml"], programs: ["docker"] }],
  ["mysql app < dump.sql", { relative: ["dump.sql"], programs: ["mysql"] }],
  ["curl -fo i.sh https://example.org/i.sh && sh i.sh", { programs: ["curl", "sh"] }],
  ["cd /opt/app && ./run.sh", { programs: ["./run.sh"] }],
  ["(cd /opt/app && make) && sh x.sh", { relative: ["x.sh"], programs: ["make", "sh"] }],
  ["sed -i 's/a/b/' /etc/hosts && git checkout feature/x", { programs: ["git", "sed"] }],
  ["/home/alice/bin/check-agent", { home: ["/home/alice/bin/check-agent"], programs: ["/home/alice/bin/check-agent"] }],
  ["app --config=/Users/bob/app.yaml", { home: ["/Users/bob/app.yaml"], programs: ["app"] }],
  ["sh -c 'test -f /home/x/y && /usr/bin/jq . a.json'", { home: ["/home/x/y"], programs: ["jq", "sh"] }],
  ["ok() { true; }; ok && timeout 5 nc -z localhost 80", { programs: ["nc", "timeout"] }],
  ["ls /home /srv/home/x/y", { programs: ["ls"] }],
  ["test -f 'unclosed", {}],
];

it.each(CASES)("referencesOf lists the payload files, paths and programs in: %s", (text, expected) => {
  expect(referencesOf({ text, field: "apply", shell: "sh" })).toEqual({ ...NONE, ...expected });
});

it("referencesOf lists the payload files, paths and programs in a PowerShell step", () => {
  const text = "Copy-Item $env:PAYLOAD\\w.exe C:\\Users\\alice\\w.exe; if (Test-Path .\\x.txt) { exit 0 }";
  expect(referencesOf({ text, field: "apply", shell: "powershell" })).toEqual({
    payload: ["w.exe"],
    relative: ["./x.txt"],
    home: ["C:\\Users\\alice\\w.exe"],
    programs: ["Copy-Item"],
  });
});
