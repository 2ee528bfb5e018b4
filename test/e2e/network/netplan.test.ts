import { describeLab } from "../../support/lab/for-tests.ts";
import { defineManagerTests } from "./manager-suite.ts";
import { replace } from "./network-fixture.ts";

describeLab("a change to netplan", () => {
  defineManagerTests("netplan", { error: replace("addresses:", "adresses:"), isChecked: true });
});
