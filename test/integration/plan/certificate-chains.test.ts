/** Tests which certificate limits the use of a file, with chains that OpenSSL has issued. */
import { X509Certificate } from "node:crypto";
import { expect, test } from "vitest";
import { findCertificate } from "../../../src/core/read/find-certificate.ts";
import { createIssuer } from "../../support/certificate-chain.ts";

test("counts the issuers of a leaf, but no unrelated or superseded authority", () => {
  const issue = createIssuer();
  const unrelated = issue("other", { days: 1, isCa: true });
  const namesake = issue("middle", { days: 900, isCa: true, key: "another" });
  const oldRoot = issue("root", { days: 2, isCa: true });
  const root = issue("root", { days: 900, isCa: true });
  const oldMiddle = issue("middle", { days: 3, isCa: true, issuer: "root" });
  const middle = issue("middle", { days: 400, isCa: true, issuer: "root" });
  const leaf = issue("leaf", { days: 200, issuer: "middle" });
  const expectLimit = (file: readonly string[], pem: string, role: string) =>
    expect(findCertificate(file.join(""))).toMatchObject({
      fingerprint: new X509Certificate(pem).fingerprint256,
      role,
    });
  expectLimit([leaf, oldMiddle], oldMiddle, "issuer");
  expectLimit([namesake, oldMiddle, root, leaf], oldMiddle, "issuer");
  expectLimit([leaf, middle, oldRoot], oldRoot, "issuer");
  expectLimit([leaf, oldMiddle, middle, oldRoot, root, unrelated], leaf, "leaf");
  expectLimit([leaf, oldRoot], leaf, "leaf");
  expectLimit([oldMiddle, root], root, "authority");
});

test("reads a certificate in DER format", () => {
  const { raw, validToDate } = new X509Certificate(createIssuer()("leaf", { days: 2 }));
  expect(findCertificate(raw)?.expires).toEqual(validToDate);
  expect(findCertificate(raw.subarray(0, 100))).toBeUndefined();
});
