import type { FileContent } from "../model/file-content.ts";
import type { CheckedFile, CheckedFiles } from "../ports/checked-files.ts";

/** Of this process; who only shows how things are gets them from an earlier one too. */
export const checkedFiles: CheckedFiles = new WeakMap<FileContent, CheckedFile>();
