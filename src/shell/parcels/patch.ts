import type { OperationBlock } from "../block.ts";
import patch from "../functions/patch.sh";
import { words } from "../text.ts";

export const PATCH_FUNCTIONS: string = patch;

export const patchPackages: OperationBlock<"patch-packages"> = ({ receipt, updates, exclude }) =>
  `rc_pa_patch ${words(receipt, updates, ...exclude)}`;
