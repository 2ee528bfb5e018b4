import type { KindContract } from "../kind-contract.ts";

const file = "/etc/nftables.d/conn3x.nft";
const runs = (rule: string) => () => `nft list table inet conn3x | grep '${rule}'`;

export const contract: KindContract = {
  type: "conn3x_firewall_rule",
  labTest: "kinds/firewall.test.ts",
  valid: { port: "22" },
  invalid: [
    [{ port: "ssh" }, "port"],
    [{ port: "90-80" }, "port"],
    [{ port: "65536" }, "port"],
    [{ port: null }, "port"],
    [{ port: null, action: "limit" }, "port"],
    [{ protocol: "icmp" }, "protocol"],
    [{ port: null, protocol: "udp" }, "protocol"],
    [{ source: "10.0.0.1/8" }, "source"],
    [{ source: "example.com" }, "source"],
    [{ action: "drop" }, "action"],
    [{ backend: "pf" }, "backend"],
    [{ zone: "-x" }, "zone"],
    [{ zone: "dmz", backend: "ufw" }, "zone"],
    [{ state: "x" }, "state"],
    [{ on_remove: "x" }, "on_remove"],
    [{ drift: { mode: "x" } }, "drift.mode"],
  ],
  importedAs: "8080/tcp with nftables",
  labLife: [
    {
      settings: () => ({ backend: "nftables", port: "8080" }),
      known: "backend",
      edited: () => ({ backend: "nftables", port: "8081" }),
      another: () => ({ backend: "ufw", port: "8082" }),
      drift: { script: () => "nft flush ruleset", paths: ["in_sync"] },
      proof: runs("tcp dport 8080 accept"),
      vanish: () => `nft flush ruleset; rm ${file}`,
    },
  ],
  owned: [
    {
      setting: "action",
      lab: true,
      settings: () => ({ backend: "nftables", port: "7070", action: "allow" }),
      byHand: () => `sed -i 's/7070 accept/7070 drop/' ${file} && nft -f ${file}`,
      theirs: runs("7070 drop"),
      beside: { on_remove: "delete" },
    },
    {
      setting: "state",
      lab: true,
      settings: () => ({ backend: "ufw", port: "7071", state: "absent" }),
      byHand: () => "ufw allow 7071/tcp",
      theirs: () => "grep 7071 /etc/ufw/user.rules",
      beside: { on_remove: "keep" },
    },
  ],
};
