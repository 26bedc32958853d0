import type { ImageBuild } from "../../../model/node/image-build.ts";
import { quote, quoteWords } from "../../text.ts";
import { printContent } from "../../upload.ts";

/**
 * Renders the build of one image. Compose runs it, because Compose 2 has BuildKit even without buildx. It gets a file of
 * its own with only what the plan has read.
 */
export function renderBuild(stack: string, image: string, build: ImageBuild, login: string | null): string {
  const { service, dockerfile, files, emptyDirectories, settings, platform } = build;
  const definition = { image, platform, build: { context: "context", dockerfile: "../Dockerfile", ...settings } };
  const project = JSON.stringify({ name: stack, services: { [service]: definition } }).replaceAll("$", () => "$$");
  const writes = [
    `printf %s ${quote(project)} >compose.json`,
    `printf %s ${quote(dockerfile)} >Dockerfile`,
    // The context is filtered already, perhaps by another list than the `.dockerignore` in it.
    "echo '#' >Dockerfile.dockerignore",
    ...emptyDirectories.map((name) => `mkdir -p ${quote(`context/${name}`)}`),
    ...files.map(({ name, content }) => {
      const words = quoteWords(`context/${name}`, content.isExecutable === true ? "755" : "644");
      return `{\n${printContent(content)}\n} | rc_st_stage_file ${words}`;
    }),
  ];

  return `{ rc_st_stage_context() {
${writes.map((write) => `${write} || return`).join("\n")}
}
rc_st_build ${quoteWords(image, service)} rc_st_stage_context ${quote(login ?? "")}; }`;
}
