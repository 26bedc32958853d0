import type { FileContent } from "../model/file-content.ts";
import type { Artifact } from "../model/upgrade-operation.ts";

/** Downloads an artifact to the controller for nodes that cannot fetch it. On failure it returns a one-line message. */
export type Download = (artifact: Artifact) => Promise<FileContent | string>;
