import followUnitsScript from "../services/follow-units.sh";
import dataFilesScript from "./data-files.sh";
import drillScript from "./drill.sh";
import drillCopyScript from "./drill-copy.sh";
import dumpScript from "./dump.sh";
import extractScript from "./extract.sh";
import frameScript from "./frame.sh";
import handOverScript from "./hand-over.sh";
import mainScript from "./main.sh";
import releaseScript from "./release.sh";
import repositoryScript from "./repository.sh";
import restoreScript from "./restore.sh";
import retentionScript from "./retention.sh";
import saveScript from "./save.sh";
import stallScript from "./stall.sh";
import storageScript from "./storage.sh";
import watchResticScript from "./watch-restic.sh";

/** The script that a node's timer runs. It is in no digest, so only a change of the backup or of data, or an operator's command, replaces it. */
export const BACKUP_SCRIPT = [
  frameScript,
  followUnitsScript,
  watchResticScript,
  repositoryScript,
  dataFilesScript,
  storageScript,
  stallScript,
  saveScript,
  dumpScript,
  retentionScript,
  extractScript,
  restoreScript,
  handOverScript,
  releaseScript,
  drillScript,
  drillCopyScript,
  mainScript,
].join("\n");
