import { abbreviateList } from "../../../kit/text.ts";
import type { Paint } from "../../../output/text/colour.ts";
import type { RebuildGap } from "../machine/rebuild-gaps.ts";
import { paragraph } from "./imported-workloads.ts";

const HEADINGS: Readonly<Record<RebuildGap["kind"], string>> = {
  data: "Data. Give the node a backup, so that a rebuild waits for it.",
  directory: "Code or data that no role declares. Declare it, or back it up.",
  role: "Everything in the roles that only observe. Review each, and write mode: enforce.",
  engine: "Docker, which is a snap here. The library's docker role installs a package, with another data directory.",
  container: "The containers that were left.",
  network: "External networks. Create each with ensure_networks, or with a command above its stack.",
  image: "Images that came from no registry. Push them to one.",
  login: "Logins to registries. Add them under the stack's registries.",
  file: "Files that were left out. Declare each, with a secret_ref for what is secret.",
  checkout: "Git checkouts. Declare each as a git resource.",
  certificate: "Certificates. Declare each as a certificate, or as files.",
  access: "Accounts, and settings of SSH, sudo and the firewall. Declare them, or a new machine has the defaults.",
  source: "Package sources. Declare each as a package_repository.",
  service: "Settings of services, packages and scheduled jobs. Declare them.",
  program: "Programs that no package has installed. Declare each as a file or a download.",
  origin:
    "Possibly these images. Docker's containerd store does not say where they came from, so check that a registry has them.",
  other: "Other files under /etc that were made or edited on the machine. Most are the installer's.",
};

const MAX_OTHER_NAMES = 8;
const MAX_NAMES = 40;

/** Renders a numbered list with one entry for each kind of gap. Data is never abbreviated. */
export function rebuildGapLines(gaps: readonly RebuildGap[], paint: Paint): readonly string[] {
  if (gaps.length === 0) return [];
  const entries = [...Map.groupBy(gaps, ({ kind }) => kind)].flatMap(([kind, own], index) => [
    ...paragraph(`${index + 1}. ${HEADINGS[kind]}`, "  "),
    ...itemsOf(kind, own).flatMap((item) => paragraph(item, "     ")),
  ]);
  return [paint.bold("A rebuilt machine would lack, most important first"), ...entries];
}

function itemsOf(kind: RebuildGap["kind"], gaps: readonly RebuildGap[]): readonly string[] {
  const limit = kind === "data" ? gaps.length : kind === "other" ? MAX_OTHER_NAMES : MAX_NAMES;
  const more = gaps.length > limit ? ["--json lists all."] : [];
  const names = gaps.map(({ name, detail }) => (detail === "" ? name : `${name}: ${detail}`));
  const hasLines = kind === "data" || gaps.some(({ detail }) => detail !== "");
  return [...(hasLines ? names.slice(0, limit) : [abbreviateList(names, limit)]), ...more];
}
