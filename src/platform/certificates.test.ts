import { rootCertificates } from "node:tls";
import { expect, it } from "vitest";
import { type Certificate, expiresSoon, findLimitingCertificate, listCertificates } from "./certificates.ts";

const now = new Date("2030-06-01T00:00:00Z");
const inDays = (days: number): Date => new Date(now.getTime() + days * 86_400_000);

const certificate = (lifetime: number, left: number, role: Certificate["role"] = "leaf"): Certificate => ({
  subject: `CN=${left}`,
  fingerprint: "",
  validFrom: inDays(left - lifetime),
  expires: inDays(left),
  role,
});

it("lists the certificates among other text, with CRLF or indentation, and skips a damaged block", () => {
  const damaged = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----";
  const text = `# Roots\n${damaged}\n${rootCertificates.join("\nname\n")}`;
  const all = listCertificates(text.replaceAll("\n", "\r\n  "));
  expect(all).toHaveLength(rootCertificates.length);
  expect(all).toContainEqual({
    subject: "C=US, O=Internet Security Research Group, CN=ISRG Root X1",
    validFrom: new Date("2015-06-04T11:04:38Z"),
    expires: new Date("2035-06-04T11:04:38Z"),
    fingerprint: expect.stringMatching(/^96:BC:EC:06:/),
    role: "authority",
  });
});

it.each([
  [365, 31, false],
  [365, 29, true],
  [90, 28, false],
  [90, 22, true],
  [45, 14, false],
  [45, 13, true],
  [2, 2, true],
  [1, -1, true],
])("a certificate for %d days with %d left expires soon: %s", (lifetime, left, expected) => {
  expect(expiresSoon(certificate(lifetime, left), now)).toBe(expected);
});

it("judges a chain by its leaf, and a bundle by its newest authority", () => {
  const leaf = certificate(90, 60);
  const oldRoot = certificate(3650, -5, "authority");
  const newRoot = certificate(3650, 900, "authority");
  expect(findLimitingCertificate([leaf, oldRoot, newRoot])).toBe(leaf);
  expect(findLimitingCertificate([newRoot, oldRoot])).toBe(newRoot);
  expect(findLimitingCertificate([oldRoot])).toBe(oldRoot);
  expect(findLimitingCertificate([])).toBeUndefined();
});
