import { testRelease } from "./release-tests.ts";

testRelease("0.9.0");
