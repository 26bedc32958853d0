import { isWithin } from "../../kit/paths.ts";
import { abbreviateList } from "../../kit/text.ts";
import type { DataStatus } from "../../model/data/data-status.ts";
import { HOST_PATH, MAX_UNASKED_GIB } from "../../model/data/unasked-storage.ts";
import { type DataSet, storageOf } from "./data-set.ts";

/** Names the writable storage of a stack that its last backup has left out, and about which its role says nothing. */
export function describeUnclassifiedStorage(
  set: Pick<DataSet, "name" | "storage">,
  { uncovered = [] }: DataStatus,
): string | null {
  if (!set.name.startsWith("compose:")) return null;

  const isLeftOut = (line: string): boolean => {
    const storage = set.storage.find(({ nodeKey }) => nodeKey === line);
    if (storage !== undefined) return storage.stated === undefined && storage.use !== "uncovered";

    // Any other path is a share within the storage, unless the role no longer mounts it.
    const holders = set.storage.filter(
      ({ nodeKey = "" }) => isWithin(line, nodeKey) || line.includes(`/${nodeKey}/_data/`),
    );
    const isDecided = holders.some(({ use }) => use === "disposable" || use === "external");
    return line.startsWith("/") && !HOST_PATH.test(line) && holders.length > 0 && !isDecided;
  };

  const foreign = storageOf(set, "uncovered").filter(({ source }) => source === null);
  const keyOf = (line: string): string => set.storage.find(({ nodeKey }) => nodeKey === line)?.key ?? line;
  const keys = [...foreign.map(({ key }) => key), ...uncovered.filter(isLeftOut).map(keyOf)];
  if (keys.length === 0) return null;

  return `no backup has ${abbreviateList(keys)}: a share, another driver or a new path above ${MAX_UNASKED_GIB} GiB needs include, external or disposable under the stack's data`;
}
