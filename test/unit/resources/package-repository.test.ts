import { expect, it } from "vitest";
import { textContent } from "../../../src/model/text-content.ts";
import { driftFinding } from "../../../src/resources/drift-finding.ts";
import { resourceType } from "../../../src/resources/index.ts";
import { caseFacts, declare } from "../../support/resources/resource-case.ts";

it("package_repository strips the BOM and CRLF line endings from a signing key", () => {
  const key = "-----BEGIN PGP PUBLIC KEY BLOCK-----\n\nAAAA\n-----END PGP PUBLIC KEY BLOCK-----\n";
  const declared = declare({ type: "package_repository", name: "v", url: "file:/a", suites: ["./"] });
  const resource = { ...declared, content: textContent(`\ufeff${key.replaceAll("\n", "\r\n")}`) };
  const [action] = resourceType("package_repository").actions(
    resource,
    driftFinding("write", ["missing"]),
    caseFacts(),
  );
  expect(action?.operations[0]).toMatchObject({
    path: "/usr/share/keyrings/rollcall-v.asc",
    content: { sha256: textContent(key).sha256 },
  });
});
