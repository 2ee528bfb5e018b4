import type { KindContract } from "../kind-contract.ts";

const file = "/etc/nftables.d/conn3x.nft";
const runs = (rule: string) => () => `nft list table inet conn3x | grep '${rule}'`;

export const contract: KindContract = {
  type: "conn3x_firewall_rules",
  labTest: "kinds/firewall.test.ts",
  valid: { rules: ["allow 22/tcp"] },
  invalid: [
    [{ rules: ["22/tcp"] }, "rules"],
    [{ rules: ["allow 70000/tcp"] }, "rules"],
    [{ rules: ["allow 22/icmp"] }, "rules"],
    [{ rules: ["allow all from 10.0.0.1/8"] }, "rules"],
    [{ rules: ["deny all"] }, "rules"],
    [{ rules: ["allow 22/tcp", "deny 22"] }, "rules"],
    [{ backend: "pf" }, "backend"],
    [{ zone: "-x" }, "zone"],
    [{ zone: "dmz", backend: "ufw" }, "zone"],
    [{ on_remove: "x" }, "on_remove"],
    [{ drift: { mode: "x" } }, "drift.mode"],
  ],
  importedAs: "rules with nftables",
  labLife: [
    {
      settings: () => ({ backend: "nftables", rules: ["allow 6060/tcp", "deny 6000-6100/tcp"] }),
      known: "backend",
      edited: () => ({ backend: "nftables", rules: ["deny 6000-6100/tcp", "allow 6062/tcp"] }),
      another: () => ({ backend: "ufw", rules: ["allow 6061/tcp"] }),
      drift: { script: () => "nft flush ruleset", paths: ["in_sync"] },
      proof: runs("tcp dport 6060 accept"),
      vanish: () => `nft flush ruleset; rm ${file}`,
    },
  ],
  owned: [
    {
      setting: "rules",
      lab: true,
      settings: () => ({ backend: "nftables", rules: ["allow 6070/tcp"] }),
      byHand: () => `sed -i 's/6070 accept/6070 drop/' ${file} && nft -f ${file}`,
      theirs: runs("6070 drop"),
      beside: { on_remove: "delete" },
    },
  ],
};
