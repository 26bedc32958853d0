import type { OperationBlock } from "../block.ts";
import patch from "../functions/patch.sh";
import testedVersions from "../functions/patch-tested.sh";
import { quoteWords } from "../text.ts";

export const PATCH_FUNCTIONS: string = [patch, testedVersions].join("\n");

export const patchPackages: OperationBlock<"patch-packages"> = ({ receipt, tested = "*", updates, exclude }) =>
  `rc_pa_patch ${quoteWords(receipt, tested, updates, ...exclude)}`;
