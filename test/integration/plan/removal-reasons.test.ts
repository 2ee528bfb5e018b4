import { test } from "vitest";
import { checkRemovalReasons } from "./removal-reasons.ts";

test("a plan reports why each object is removed", { timeout: 300_000 }, () => checkRemovalReasons());
