import type { OperationBlock } from "../block.ts";
import patch from "../functions/patch.sh";
import { quoteWords } from "../text.ts";

export const PATCH_FUNCTIONS: string = patch;

export const patchPackages: OperationBlock<"patch-packages"> = ({ receipt, updates, exclude }) =>
  `rc_pa_patch ${quoteWords(receipt, updates, ...exclude)}`;
