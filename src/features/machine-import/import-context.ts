import type { RunContext } from "../../engine/node/run-context.ts";
import type { SecretCipher } from "../../ports/secret-cipher.ts";
import type { LoadedDraft } from "./import-draft.ts";
import type { ProjectReading } from "./machine/read-projects.ts";
import type { NodeFiles } from "./projects/node-files.ts";
import type { TrackedSource } from "./projects/proposed-stack.ts";
import type { JoinedNetwork } from "./projects/proxy-networks.ts";
import type { ReadProject } from "./projects/read-project.ts";
import type { TrackedFiles } from "./projects/tracked-source.ts";

export interface ImportContext {
  readonly run: RunContext;
  readonly cipher: SecretCipher;
  readonly node: NodeFiles;
  readonly networks: readonly JoinedNetwork[];
  readonly checkouts: readonly string[];
  readonly sources: TrackedFiles | undefined;
  /** All projects that could be read. */
  readonly all: readonly ReadProject[];
  /** The fleet before any project is added. */
  readonly before: LoadedDraft;
}

/** A project that could be read. */
export interface Candidate extends ProjectReading {
  readonly project: ReadProject;
  /** Its directory among `--sources`, or why it has none. It is undefined without that flag. */
  readonly tracked: TrackedSource | string | undefined;
}
