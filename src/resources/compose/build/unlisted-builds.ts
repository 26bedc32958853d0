import { abbreviateList } from "../../../kit/text.ts";
import type { ResourceProblem } from "../../contract.ts";
import type { ComposeSpec } from "../compose-spec.ts";
import { type ComposeMap, composeMap } from "../project/compose-value.ts";
import type { ProjectLoader } from "../project/load-project.ts";
import type { ServiceModel } from "../project/stack-model.ts";

/** Reports the services whose `build` is ignored, once for each consequence, with the whole list to paste. */
export function unlistedBuildProblems(
  { build: listed = [] }: ComposeSpec,
  services: readonly ServiceModel[],
  project: ComposeMap,
  loader: ProjectLoader,
): readonly ResourceProblem[] {
  const hasBuild = (name: string): boolean => composeMap(composeMap(project.services)[name]).build !== undefined;
  const unlisted = services.filter(({ name, build }) => build === null && !listed.includes(name) && hasBuild(name));
  const whole = [...listed, ...unlisted.map(({ name }) => name)].join(", ");
  const hint = `Build and push the image in CI, name it with image:, and remove build; or declare the stack with build: [${whole}].`;

  return [...Map.groupBy(unlisted, imageSourceOf)].map(([source, alike]) => {
    const problem = { code: "compose-unsupported", message: describeUnlisted(source, alike), hint };
    const path = ["services", alike[0]?.name ?? "", "build"];
    return loader.place(path, source === "nowhere" ? problem : { ...problem, severity: "warning" });
  });
}

type ImageSource = "nowhere" | "node" | "registry";

function imageSourceOf({ image, pullPolicy }: ServiceModel): ImageSource {
  if (image === "") return "nowhere";
  return pullPolicy === "never" ? "node" : "registry";
}

function describeUnlisted(source: ImageSource, services: readonly ServiceModel[]): string {
  const names = abbreviateList(services.map(({ name }) => name));
  const isSingle = services.length === 1;
  const unlisted = `${isSingle ? "is" : "are"} not under the stack's build`;
  if (source === "nowhere") return `${names} ${isSingle ? "has" : "have"} no image, and ${unlisted}`;

  const image = isSingle ? services[0]?.image : "each image";
  const effect = source === "node" ? "must already be on the node" : "is pulled from its registry";
  return `${names} ${unlisted}, so ${image} ${effect}`;
}
