import { rootCertificates } from "node:tls";
import { expect, test } from "vitest";
import { listStoredRenewals } from "../../core/index.ts";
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

const lineage = objectValue({ name: stringValue("/etc/letsencrypt/live/shop") });
const renewals = { certbot: listStoredRenewals("conn3x_custom", lineage)[0], nobody: undefined };

test.each([
  ["certbot", 6, 6, undefined],
  ["certbot", 6, 1, "Run certbot renew on the host"],
  ["certbot", 90, 22, "Run certbot renew on the host"],
  ["nobody", 2, 2, "Renew it, and run conn3x apply"],
  ["nobody", 90, 28, undefined],
] as const)("judges a file that %s renews, for %d days with %d left", (renewer, lifetime, left, remedy) => {
  const context = { renewal: renewals[renewer], findByType: () => [], now };
  expect(findRemedy(createCertificate(lifetime, left), context)).toBe(remedy);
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
    const findByType = (type: string) => (type === "conn3x_certificate" ? [{ type, object }] : []);
    for (const renewal of [listStoredRenewals("conn3x_certificate", object)[0], undefined])
      expect(findRemedy(createCertificate(7, left), { renewal, findByType, now })).toBe(remedy);
  },
);
