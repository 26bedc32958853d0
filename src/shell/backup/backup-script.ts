import { HOST_PATH, MAX_UNASKED_GIB } from "../../model/data/unasked-storage.ts";
import runHooksScript from "../compose/run-hooks.sh";
import followUnitsScript from "../services/follow-units.sh";
import addressScript from "./address.sh";
import copyOutScript from "./copy-out.sh";
import dataFilesScript from "./data-files.sh";
import drillScript from "./drill.sh";
import drillCopyScript from "./drill-copy.sh";
import dumpScript from "./dump.sh";
import extractScript from "./extract.sh";
import fileListsScript from "./file-lists.sh";
import firstStartScript from "./first-start.sh";
import frameScript from "./frame.sh";
import handOverScript from "./hand-over.sh";
import loadScript from "./load.sh";
import lostStorageScript from "./lost-storage.sh";
import mainScript from "./main.sh";
import ownersScript from "./owners.sh";
import planSwapScript from "./plan-swap.sh";
import readBackScript from "./read-back.sh";
import releaseScript from "./release.sh";
import replacedScript from "./replaced.sh";
import repositoryScript from "./repository.sh";
import restoreScript from "./restore.sh";
import retentionScript from "./retention.sh";
import retireScript from "./retire.sh";
import roomScript from "./room.sh";
import runResticScript from "./run-restic.sh";
import saveScript from "./save.sh";
import savedCodeScript from "./saved-code.sh";
import stageScript from "./stage.sh";
import stallScript from "./stall.sh";
import stopOrderScript from "./stop-order.sh";
import storageScript from "./storage.sh";
import swapScript from "./swap.sh";
import watchResticScript from "./watch-restic.sh";
import writersScript from "./writers.sh";

/** The script that a node's timer runs. It is in no digest, so only a change of the backup or of data, or an operator's command, replaces it. */
export const BACKUP_SCRIPT = [
  frameScript,
  `host_paths='${HOST_PATH.source.replaceAll("\\/", "/")}'`,
  `max_unasked_gib=${MAX_UNASKED_GIB}`,
  followUnitsScript,
  runHooksScript,
  watchResticScript,
  runResticScript,
  addressScript,
  repositoryScript,
  dataFilesScript,
  storageScript,
  stallScript,
  lostStorageScript,
  saveScript,
  savedCodeScript,
  dumpScript,
  loadScript,
  retentionScript,
  extractScript,
  fileListsScript,
  readBackScript,
  stopOrderScript,
  writersScript,
  replacedScript,
  planSwapScript,
  roomScript,
  stageScript,
  ownersScript,
  swapScript,
  retireScript,
  restoreScript,
  firstStartScript,
  handOverScript,
  releaseScript,
  drillScript,
  drillCopyScript,
  copyOutScript,
  mainScript,
].join("\n");
