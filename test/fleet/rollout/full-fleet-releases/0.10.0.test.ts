import { testRelease } from "./release-tests.ts";

testRelease("0.10.0");
