/** Searches for the secrets that steps send to container engines. */
import { describeLab } from "../../support/lab/for-tests.ts";
import { plantedGroups } from "./planted-cases.ts";
import { definePlantedTests } from "./planted-suite.ts";

describeLab("secrets for containers", () =>
  definePlantedTests([plantedGroups.containers, "embedded"], [plantedGroups.compose, "embedded"]),
);
