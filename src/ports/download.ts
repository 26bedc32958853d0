import type { FileContent } from "../model/file-content.ts";
import type { Artifact } from "../model/upgrade-operation.ts";

/** Fetches a program to this machine, for nodes that cannot. A text says why it could not: one line. */
export type Download = (artifact: Artifact) => Promise<FileContent | string>;
