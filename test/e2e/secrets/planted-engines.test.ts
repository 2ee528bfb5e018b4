/** Searches for secrets after runs with `-engine`. The external engines treat the write-only settings of all kinds alike. */
import { describeLab } from "../../support/lab/for-tests.ts";
import { plantedGroups } from "./planted-cases.ts";
import { definePlantedTests } from "./planted-suite.ts";

describeLab("secrets that pass through an external engine", () =>
  definePlantedTests([plantedGroups.basics, "driven"]),
);
