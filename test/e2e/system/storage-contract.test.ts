/** Runs the shared suites for mounts, file systems and LVM on loop devices. */
import { beforeEach, describe } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { labContractSuite } from "../lab-contract.ts";
import { storageCases } from "../removal/cases.ts";
import { defineRemovalTests } from "../removal/removal-suite.ts";
import { setUpStorageDevices, setUpSystemTests } from "./system-fixture.ts";

describeLab("storage kinds", () => {
  const fixture = setUpSystemTests();
  const blank = setUpStorageDevices(fixture, "lvm2");
  labContractSuite(fixture.lab, import.meta.filename);

  describe("on blank devices", () => {
    beforeEach(async () => void (await blank()));
    defineRemovalTests(fixture.lab, storageCases);
  });
});
