/** @module Invalid download settings, shared by the contracts of all kinds that download files. */
import type { KindContract } from "./kind-contract.ts";

export const invalidTransfers: KindContract["invalid"] = [
  [{ url: "example.com/a" }, "url"],
  [{ url: "https://me:pw@example.com/a" }, "url"],
  [{ checksum: "sha256:abc" }, "checksum"],
  [{ checksum: `sha512:${"a".repeat(64)}` }, "checksum"],
  [{ checksum_url: "SHA256SUMS" }, "checksum_url"],
  [{ headers: { A: "b\nC: d" } }, "headers"],
  [{ authorization: "a\nb" }, "authorization"],
  [{ secret_headers: { A: "a\nb" } }, "secret_headers"],
  [{ proxy_login: "user" }, "proxy_login"],
  [{ ca_file: "~/ca" }, "ca_file"],
  [{ proxy: "squid" }, "proxy"],
  [{ proxy: "http://me:pw@squid:3128" }, "proxy"],
  [{ proxy: "socks5://me:pw@squid" }, "proxy"],
  [{ attempts: 0 }, "attempts"],
  [{ timeout: 0 }, "timeout"],
];
