import { expect, it } from "vitest";
import { isImageReference } from "../../../../../src/resources/compose/project/image-reference.ts";

const DIGEST = `sha256:${"a".repeat(64)}`;

it.each([
  "nginx",
  "a__b/c--d/e.f_g:V1.2-rc_3",
  "Registry.example.org:5000/app:_1",
  "10.0.0.1:5000/app",
  `ghcr.io/acme/app:1@${DIGEST}`,
  DIGEST,
])("%s is an image", (image) => expect(isImageReference(image)).toBe(true));

it.each(["app:feature/login", "ghcr.io/Acme/app", "App", "a//b", "a/", "a___b", "app-:1", "app:.1", "https://a/b"])(
  "%s is no image",
  (image) => expect(isImageReference(image)).toBe(false),
);
