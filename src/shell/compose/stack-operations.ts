import type {
  ImagePull,
  NetworkCreation,
  StackFileList,
  StackHashes,
  StackRestart,
  StackValidation,
  SwitchCheck,
} from "../../model/node/stack-change.ts";
import { shippedListPath } from "../../model/node/stack-facts.ts";
import * as simulated from "../../simulation/stacks/stack-operations.ts";
import { STEP_FUNCTIONS } from "../functions/steps.ts";
import { defineOperation, restoreFile } from "../operations/contract.ts";
import { quote, quoteWords } from "../text.ts";
import buildImageScript from "./build/build-image.sh";
import { renderBuild } from "./build/build-image.ts";
import { NOTE_LEFT_DATA } from "./data/left-data.ts";
import checkGrantsScript from "./project/check-grants.sh";
import listFilesScript from "./project/list-files.sh";
import checkStartFirstScript from "./proxy/check-start-first.sh";
import { checkReloads, cover, START_FIRST_FUNCTIONS } from "./proxy/start-first.ts";
import networksScript from "./release/networks.sh";
import noteHashesScript from "./release/note-hashes.sh";
import prepareStackScript from "./release/prepare-stack.sh";
import removeStackScript from "./release/remove-stack.sh";
import stackImagesScript from "./release/stack-images.sh";
import { checkRestarts, MOVE_FUNCTIONS, startServices } from "./release/start-services.ts";
import {
  COMPOSE,
  graceOf,
  grantLines,
  inTurn,
  inTurnOrRejoin,
  open,
  REJOIN_FUNCTIONS,
  RELOAD_FUNCTIONS,
  STORAGE,
} from "./stack-script.ts";

/** It never fails, because the files on the node may be broken, and the change may be what repairs them. */
export const noteHashes = defineOperation<StackHashes>("note-stack-hashes", {
  shell: ({ stack, sources }) =>
    `rc_st_select ${quote(stack)} && rc_st_keep_hooks && rc_st_renew_hashes ${quoteWords(...sources)} || rc_st_forget_failure`,
  functions: [...COMPOSE, noteHashesScript],
  simulate: () => null,
  inverse: () => [],
  flush: "itself",
  runsProgram: true,
});

export const validateStack = defineOperation<StackValidation>("validate-stack", {
  shell: ({ stack, texts, objects, services }) =>
    inTurn([
      open(stack),
      "rc_st_begin_staging",
      ...texts.map(({ name, text }) => `rc_st_stage ${quoteWords(name, text)}`),
      `rc_st_validate ${quote(grantLines(services))}`,
      ...objects.map(
        ({ kind, name, digest, alias = digest }) => `rc_st_keep_settings ${quoteWords(kind, name, digest, alias)}`,
      ),
    ]),
  functions: [...COMPOSE, checkGrantsScript, prepareStackScript],
  simulate: simulated.simulateStackValidation,
  inverse: () => [],
  runsProgram: true,
});

/** Pulls or builds images. Unused ones are removed first, which makes room for the new ones. */
export const pullImages = defineOperation<ImagePull>("pull-images", {
  shell: ({ stack, images }) =>
    inTurn([
      `rc_st_record=$rc_state/stack-${quote(stack)}`,
      '{ grep -qs "^$rc_run " "$rc_st_record.fresh" || rm -f -- "$rc_st_record.fresh"; }',
      `rc_st_prune ${quoteWords(...images.map(({ image }) => image))}`,
      ...images.map(({ image, policy, platform, login, build }) =>
        build === null
          ? `rc_st_pull ${quoteWords(image, policy, platform ?? "", login ?? "")}`
          : renderBuild(stack, image, build, login),
      ),
    ]),
  functions: [...COMPOSE, STEP_FUNCTIONS, stackImagesScript, buildImageScript],
  simulate: simulated.simulateImagePull,
  inverse: () => [],
  runsProgram: true,
});

/** Compose refuses a network that its file defines, unless the labels name that definition. */
function labelOptions(definedBy: string | undefined): readonly string[] {
  if (definedBy === undefined) return [];

  const [project, key] = definedBy.split("/");
  return [`--label=com.docker.compose.project=${project}`, `--label=com.docker.compose.network=${key}`];
}

/** A network stays in a rollback, because another stack may have joined it. */
export const createNetworks = defineOperation<NetworkCreation>("create-networks", {
  shell: ({ networks }) =>
    inTurn([
      "rc_st_await_engine",
      ...networks.map(({ name, subnet, internal, ipv6, defined_by }) => {
        const options = Object.entries({ subnet, internal, ipv6 })
          .filter(([, value]) => value !== undefined)
          .map(([key, value]) => `--${key}=${value}`);
        return `rc_st_ensure_network ${quoteWords(name, ...options, ...labelOptions(defined_by))}`;
      }),
    ]),
  functions: [...COMPOSE, networksScript],
  simulate: simulated.simulateNetworkCreation,
  inverse: () => [],
  runsProgram: true,
});

/** Refuses `start_first` on a node or with an image with which it would lose requests or data, and a change that a proxy could not follow. */
export const checkSwitches = defineOperation<SwitchCheck>("check-start-first", {
  shell: ({ stack, services, reloads }) =>
    inTurn([
      `rc_st_name=${quote(stack)}`,
      ...(services.length === 0 ? [] : ["rc_sw_check_node"]),
      ...services.flatMap(({ name, image, targets, hasPorts, switched = [] }) => [
        `rc_sw_check_volumes ${quoteWords(name, image, ...targets)}`,
        `${hasPorts ? "rc_sw_check_redirect" : "rc_sw_check_networks"} ${quote(name)}`,
        ...switched.map(({ published }) => `rc_sw_check_proxy ${quoteWords(name, published)}`),
      ]),
      ...checkReloads(reloads),
    ]),
  functions: [...COMPOSE, ...START_FIRST_FUNCTIONS, ...RELOAD_FUNCTIONS, checkStartFirstScript],
  simulate: () => null,
  inverse: () => [],
  flush: "itself",
  runsProgram: true,
});

export const listFiles = defineOperation<StackFileList>("list-stack-files", {
  shell: ({ stack, files }) =>
    `rc_st_list_files ${quoteWords(stack, files.map(({ sha256, path }) => `${sha256} ${path}`).join("\n"))}`,
  functions: [listFilesScript],
  simulate: simulated.simulateFileList,
  inverse: ({ stack }) => [restoreFile(shippedListPath(stack))],
  flush: "itself",
});

export const removeStack = defineOperation<{ readonly name: string }>("remove-stack", {
  shell: ({ name }) =>
    inTurn([
      `rc_st_note_left_data ${quote(name)}`,
      `rc_st_take_down ${quote(name)}`,
      'rm -f -- "$rc_st_record" "$rc_st_record.earlier"',
      "rc_st_prune",
      'rm -rf -- "$rc_st_record".*',
    ]),
  functions: [...COMPOSE, ...START_FIRST_FUNCTIONS, ...NOTE_LEFT_DATA, removeStackScript, stackImagesScript],
  simulate: simulated.simulateStackRemoval,
  inverse: () => "removes a stack",
  runsProgram: true,
});

/** Services under `start_first` come last, because the others may be their databases. */
export const restartStack = defineOperation<StackRestart>("restart-stack", {
  shell: ({ stack, services }) => {
    const plain = services.filter(({ switched }) => switched === undefined);
    const hasSwitches = plain.length < services.length;
    const dataHolders = services.filter(({ holdsData }) => holdsData).map(({ name }) => name);

    return inTurnOrRejoin([
      open(stack),
      ...(hasSwitches ? ["rc_sw_lock"] : []),
      `rc_st_need_recorded_storage ${quoteWords(...dataHolders)}`,
      ...checkRestarts(services, plain),
      ...(plain.length === 0 ? [] : restartGroup(plain)),
      ...services.flatMap(restartWithSwitch),
      "rc_st_rejoin_followers",
    ]);
  },
  functions: [
    ...COMPOSE,
    ...STORAGE,
    ...REJOIN_FUNCTIONS,
    ...START_FIRST_FUNCTIONS,
    ...MOVE_FUNCTIONS,
    ...RELOAD_FUNCTIONS,
  ],
  simulate: simulated.simulateStackRestart,
  inverse: () => "restarts a stack",
  runsProgram: true,
  mayStartServices: true,
});

function restartWithSwitch(service: StackRestart["services"][number]): readonly string[] {
  const { name, switched } = service;
  if (switched === undefined) return [];

  return [
    `{ rc_st_pin_image ${quote(name)} || :; }`,
    cover(name, switched),
    ...restartGroup([service]),
    `rc_sw_uncover ${quote(name)}`,
  ];
}

function restartGroup(services: StackRestart["services"]): readonly string[] {
  const names = quoteWords(...services.map(({ name }) => name));
  return [
    `{ rc_st_compose stop ${names} || rc_st_refused; }`,
    ...startServices(services, false),
    `rc_st_settle ${graceOf(services)} '' ${names}`,
  ];
}
