/** Searches for secrets after runs of plain OpenTofu or Terraform. */
import { describeLab } from "../../support/lab/for-tests.ts";
import { plantedGroups } from "./planted-cases.ts";
import { definePlantedTests } from "./planted-suite.ts";

describeLab("secrets that pass through a plain engine", () =>
  definePlantedTests([plantedGroups.basics, "plain"], [plantedGroups.transfers, "plain"]),
);
