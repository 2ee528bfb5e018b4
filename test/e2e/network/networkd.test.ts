import { describeLab } from "../../support/lab/for-tests.ts";
import { defineManagerTests } from "./manager-suite.ts";
import { replace } from "./network-fixture.ts";

describeLab("a change to systemd-networkd", () => {
  defineManagerTests("systemd-networkd", { error: replace("[Network]", "[Network"), isChecked: false });
});
