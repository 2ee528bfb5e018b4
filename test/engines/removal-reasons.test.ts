import { test } from "vitest";
import { checkRemovalReasons } from "../integration/plan/removal-reasons.ts";
import { findEngines, withTitles } from "./engine.ts";

test.for(withTitles(findEngines()))(
  "%s: a plan reports why each object is removed",
  { timeout: 600_000 },
  ([, { program }]) => checkRemovalReasons(`-engine=${program}`),
);
