import { describeLab } from "../../support/lab/for-tests.ts";
import { defineManagerTests } from "./manager-suite.ts";
import { replace } from "./network-fixture.ts";

describeLab("a change to ifupdown", () => {
  defineManagerTests("ifupdown", { error: replace("inet static", "inet statik"), isChecked: true });
});
