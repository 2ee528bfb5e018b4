import type { KindContract } from "../kind-contract.ts";
import { labOwnershipCases } from "../lab-ownership-cases.ts";

const settings = { name: "one.example.com" };
const byHand = "hostname localhost";

export const contract: KindContract = {
  type: "conn3x_hostname",
  notRemoved: "a host always has a name",
  labTest: "system/host.test.ts",
  valid: settings,
  invalid: [
    [{ name: "a_b" }, "name"],
    [{ name: "a-" }, "name"],
    [{ name: "a..b" }, "name"],
    [{ drift: { mode: "x" } }, "drift.mode"],
  ],
  labLife: [
    {
      settings: () => settings,
      edited: () => ({ name: "two" }),
      drift: { script: () => byHand, paths: ["name"] },
      proof: () => "[ $(hostname) = one.example.com ] && grep -x one.example.com /etc/hostname",
      staysWhenRemoved: true,
    },
  ],
  owned: labOwnershipCases(
    { settings, beside: { when: true } },
    { name: [byHand, "[ $(hostname) = localhost ]"] },
  ),
  leftOut: { vanish: "a host always has a name", another: "a host has only one name" },
};
