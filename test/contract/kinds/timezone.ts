import type { KindContract } from "../kind-contract.ts";
import { labOwnershipCases } from "../lab-ownership-cases.ts";

const settings = { name: "Asia/Tokyo" };
const byHand = "ln -sf ../usr/share/zoneinfo/Asia/Seoul /etc/localtime";

export const contract: KindContract = {
  type: "conn3x_timezone",
  notRemoved: "a host always has a zone",
  labTest: "system/host.test.ts",
  valid: settings,
  invalid: [
    [{ name: "../etc/shadow" }, "name"],
    [{ name: "America/New York" }, "name"],
    [{ drift: { mode: "x" } }, "drift.mode"],
  ],
  labLife: [
    {
      settings: () => settings,
      edited: () => ({ name: "UTC" }),
      drift: { script: () => byHand, paths: ["name"] },
      // Debian 13 no longer has /etc/timezone, and the step must not create it.
      proof: () => `[ $(date +%Z) = JST ] && case $(cat /etc/debian_version) in
12.*) grep -x Asia/Tokyo /etc/timezone ;;
*) [ ! -e /etc/timezone ] ;;
esac`,
      staysWhenRemoved: true,
    },
  ],
  owned: labOwnershipCases({ settings, beside: { when: true } }, { name: [byHand, "[ $(date +%Z) = KST ]"] }),
  leftOut: { vanish: "a host always has a zone", another: "a host has only one zone" },
};
