import type { KindContract } from "../kind-contract.ts";
import { labOwnershipCases } from "../lab-ownership-cases.ts";

/** The lab test defines custom locales that are quick to generate. */
const settings = { name: "xx_XX.ISO-8859-1", default: true };

export const contract: KindContract = {
  type: "conn3x_locale",
  labTest: "system/host.test.ts",
  valid: settings,
  invalid: [
    [{ name: "en_US.UTF-8 UTF-8" }, "name"],
    [{ on_remove: "x" }, "on_remove"],
    [{ drift: { mode: "x" } }, "drift.mode"],
  ],
  labLife: [
    {
      settings: () => settings,
      known: "name",
      edited: () => ({ ...settings, default: false }),
      another: () => ({ name: "yy_YY.ISO-8859-1" }),
      drift: { script: () => "update-locale LANG=C", paths: ["default"] },
      proof: () =>
        "locale -a | grep xx_XX && grep ^xx_XX /etc/locale.gen && grep ^LANG=xx_XX /etc/default/locale",
      vanish: () => "localedef --delete-from-archive xx_XX.iso88591",
    },
  ],
  owned: labOwnershipCases(
    { settings },
    { default: ["update-locale LANG=C", "grep -x LANG=C /etc/default/locale"] },
  ),
};
