import { describeLab } from "../../support/lab/for-tests.ts";
import { defineManagerTests } from "./manager-suite.ts";
import { replace } from "./network-fixture.ts";

describeLab("a change to NetworkManager", () => {
  defineManagerTests("NetworkManager", { error: replace("[ipv4]", "[ipv4"), isChecked: false });
});
