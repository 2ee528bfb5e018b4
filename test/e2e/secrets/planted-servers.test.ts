/** Searches for the secrets that steps send to HTTP servers and databases. */
import { describeLab } from "../../support/lab/for-tests.ts";
import { plantedGroups } from "./planted-cases.ts";
import { definePlantedTests } from "./planted-suite.ts";

describeLab("secrets for servers", () =>
  definePlantedTests(
    [plantedGroups.transfers, "embedded"],
    [plantedGroups.postgresql, "embedded", "driven"],
    [plantedGroups.mariadb, "embedded"],
  ),
);
