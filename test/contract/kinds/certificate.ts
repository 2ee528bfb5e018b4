import type { KindContract } from "../kind-contract.ts";

const web = (root: string) => ({
  path: `${root}/web.crt`,
  key_path: `${root}/web.key`,
  common_name: "web.test",
  key_mode: "0600",
});

export const contract: KindContract = {
  type: "conn3x_certificate",
  labTest: "software/certificate.test.ts",
  notGenerated: ["key_path"],
  valid: { path: "/a", key_path: "/k", common_name: "a" },
  invalid: [
    [{ path: "a" }, "path"],
    [{ key_path: "k" }, "key_path"],
    [{ key_path: null }, "key_path"],
    [{ key_path: "/a" }, "key_path"],
    [{ csr: "x", key_path: null, ca_path: "/c", ca_key_path: "/d" }, "csr"],
    [{ ca_path: "c", ca_key_path: "/d" }, "ca_path"],
    [{ ca_key_path: "d", ca_path: "/c" }, "ca_key_path"],
    [{ ca_key_path: null, ca_path: "/c" }, "ca_key_path"],
    [{ common_name: "" }, "common_name"],
    [{ subject: { C: "Germany" } }, "subject"],
    [{ dns_names: ["10.0.0.1"] }, "dns_names"],
    [{ dns_names: ["a, DNS:b"] }, "dns_names"],
    [{ ip_addresses: ["a"] }, "ip_addresses"],
    [{ usages: ["x"] }, "usages"],
    [{ valid_days: 0 }, "valid_days"],
    [{ renew_days: 365 }, "renew_days"],
    [{ key_algorithm: "elgamal" }, "key_algorithm"],
    [{ key_owner: "" }, "key_owner"],
    [{ key_group: "" }, "key_group"],
    [{ key_mode: "x" }, "key_mode"],
    [{ on_remove: "x" }, "on_remove"],
    [{ drift: { mode: "x" } }, "drift.mode"],
  ],
  labLife: [
    {
      settings: web,
      known: "path",
      edited: (root) => ({ ...web(root), common_name: "shop.test" }),
      another: (root) => ({ ...web(root), path: `${root}/other.crt` }),
      drift: { script: (root) => `chmod 644 ${root}/web.key`, paths: ["differing[0]"] },
      proof: (root) =>
        `cd ${root} && openssl verify -trusted web.crt -verify_hostname web.test web.crt && [ "$(stat -c %a web.key)" = 600 ]`,
      vanish: (root) => `rm ${root}/web.crt`,
    },
  ],
};
