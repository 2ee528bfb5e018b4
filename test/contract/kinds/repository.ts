import type { KindContract } from "../kind-contract.ts";

const vendor = () => ({
  name: "contract",
  url: "file:/srv/one",
  suites: ["./"],
  enabled: true,
  update_cache: false,
});
const file = "/etc/apt/sources.list.d/contract.sources";
const release = "/var/lib/apt/lists/*srv_one*Release";
const publish = (origin: string) =>
  `printf 'Origin: ${origin}\\nDate: %s\\nSHA256:\\n %s 0 Packages\\n' "$(date -Ru)" "$(sha256sum </dev/null | cut -c-64)" >/srv/one/Release`;

export const contract: KindContract = {
  type: "conn3x_repository",
  labTest: "software/repository.test.ts",
  valid: { name: "a", url: "https://example.com/debian" },
  invalid: [
    [{ name: "a b" }, "name"],
    [{ url: "deb https://example.com stable main" }, "url"],
    [{ suites: ["a b"] }, "suites"],
    [{ components: [""] }, "components"],
    [{ components: ["main"], suites: ["./"] }, "components"],
    [{ architectures: ["a b"] }, "architectures"],
    [{ key: "https://example.com/key" }, "key"],
    [{ key_url: "vendor.gpg" }, "key_url"],
    [{ key_url: "http://example.com/key" }, "key_url"],
    [{ key_checksum: "x", key_url: "https://example.com/key" }, "key_checksum"],
    [{ key_name: "../a" }, "key_name"],
    [{ options: { a: "b\nc" } }, "options"],
    [{ on_remove: "x" }, "on_remove"],
    [{ drift: { mode: "x" } }, "drift.mode"],
  ],
  labLife: [
    {
      settings: vendor,
      known: "name",
      edited: () => ({ ...vendor(), url: "file:/srv/two" }),
      another: () => ({ ...vendor(), name: "other", url: "file:/srv/two" }),
      drift: { script: () => `sed -i s/one/three/ ${file}`, paths: ["rendered"] },
      proof: () => `grep -qx 'URIs: file:/srv/one' ${file}`,
      vanish: () => `rm ${file}`,
    },
  ],
  owned: [
    {
      setting: "enabled",
      prepare: () => `rm -f ${file}`,
      settings: vendor,
      byHand: () => `sed -i 's/Enabled: yes/Enabled: no/' ${file}`,
      theirs: () => `grep -q 'Enabled: no' ${file}`,
      beside: { url: "file:/srv/two" },
      done: () => `grep -q /srv/two ${file}`,
      lab: true,
    },
    {
      setting: "accept_release",
      prepare: () =>
        `rm -f ${file} ${release}; mkdir -p /srv/one; true >/srv/one/Packages; ${publish("Vendor")}`,
      settings: () => ({
        ...vendor(),
        // apt links to the release file of a file: URL, and keeps no copy to compare with.
        url: "copy:/srv/one",
        options: { Trusted: "yes" },
        update_cache: true,
        accept_release: { Origin: "Buyer" },
      }),
      byHand: () => `apt-get update && ${publish("Buyer")}`,
      theirs: () => `grep -qx 'Origin: Vendor' ${release}`,
      beside: { update_cache: false },
      lab: true,
    },
  ],
};
