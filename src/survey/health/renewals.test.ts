import { rootCertificates } from "node:tls";
import { expect, test } from "vitest";
import { listCertificates } from "../../platform/certificates.ts";
import { numberValue, objectValue, stringValue } from "../../values/value.ts";
import { findRemedy } from "./renewals.ts";

const pem = rootCertificates[0]!;
const now = new Date("2030-06-01T00:00:00Z");
const inDays = (days: number): Date => new Date(now.getTime() + days * 86_400_000);

const createCertificate = (lifetime: number, left: number) => ({
  ...listCertificates(pem)[0]!,
  validFrom: inDays(left - lifetime),
  expires: inDays(left),
});

test.each([
  ["acme", 6, 6, undefined],
  ["acme", 6, 1, "Run certbot renew on the host"],
  ["acme", 90, 22, "Run certbot renew on the host"],
  [undefined, 2, 2, "Renew it, and run conn3x apply"],
  [undefined, 90, 28, undefined],
] as const)("judges a file of the writer %s for %d days with %d left", (writer, lifetime, left, remedy) => {
  expect(findRemedy(createCertificate(lifetime, left), { writer, findByType: () => [], now })).toBe(remedy);
});

test.each([
  [{}, 7, undefined],
  [{}, 2, "Run conn3x apply"],
  [{ renew_days: numberValue(1) }, 2, undefined],
  [{ renew_days: numberValue(5) }, 4, "Run conn3x apply"],
])(
  "reports a step's certificate and its copies once the step would renew it (%#)",
  (settings, left, remedy) => {
    const object = objectValue({ pem: stringValue(pem), valid_days: numberValue(7), ...settings });
    const findByType = (type: string) => [{ type, object }];
    for (const writer of ["step", undefined] as const)
      expect(findRemedy(createCertificate(7, left), { writer, findByType, now })).toBe(remedy);
  },
);
