/** Tests certificates, nginx and HAProxy together: their READMEs, package upgrades, other engines and removal. */
import { beforeAll } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import {
  defineApplyAndRepairTests,
  defineUpgradeAndRemovalTests,
  setUpCircuitScenarios,
} from "./circuit-scenarios.ts";
import { installCurl, webScenarios, withHardenedLogins } from "./service-scenarios.ts";

describeLab("ready-made circuits for web services", { timeout: 600_000 }, () => {
  const stage = setUpCircuitScenarios(labHosts(1), webScenarios, withHardenedLogins);

  beforeAll(() => installCurl(stage.host()));

  defineApplyAndRepairTests(stage);

  defineUpgradeAndRemovalTests(stage);
});
