import { expect, test } from "vitest";
import type { PlainObject } from "../../../values/plain-data.ts";
import { validateConfig, withDefaults } from "../../framework/hook-requests.ts";
import {
  buildApplyOperations,
  buildDeleteOperations,
  observeObject,
} from "../../framework/step-lifecycle.ts";
import { present, testObject } from "../../framework/testing/test-object.ts";
import { certificateKind } from "./certificate.ts";
import type { CertificateFacts } from "./facts.ts";

test.each([
  ["/etc/ssl/ca.key", true],
  [null, false],
])("reports data loss on removal only if there is a key file (key_path = %s: %s)", (keyPath, expected) => {
  expect(
    certificateKind.removal?.dataLoss?.onDelete?.({
      prior: withDefaults(certificateKind, { key_path: keyPath }),
    }),
  ).toBe(expected);
});

const certificateStep = (values: PlainObject = {}) =>
  testObject(certificateKind, {
    path: "/ssl/a.crt",
    key_path: "/ssl/a.key",
    common_name: "a.test",
    ...values,
  });
const facts = (values: Partial<CertificateFacts> = {}): CertificateFacts => ({
  pem: undefined,
  holdsKey: false,
  hasOtherContent: false,
  authorityPem: "",
  key: undefined,
  hasOpenssl: true,
  now: 0,
  ...values,
});

test("reports a missing key as drift", () => {
  expect(observeObject(certificateKind, certificateStep(), facts({ pem: "" }))).toMatchObject({
    differing: ["its private key is missing"],
  });
});

test("generates a missing key before it issues the certificate", () => {
  expect(
    buildApplyOperations(certificateKind, { object: certificateStep(), found: present(facts()) }),
  ).toMatchObject([{ purpose: "generate the private key /ssl/a.key" }, { purpose: "issue /ssl/a.crt" }]);
});

test("does not reissue a certificate that the plan left unchanged", () => {
  expect(
    buildApplyOperations(certificateKind, {
      object: certificateStep({ pem: "old" }),
      found: present(facts({ pem: "old" })),
      prior: certificateStep(),
    }),
  ).toEqual([]);
});

test.each([
  [{}, { holdsKey: true }, "file-contains-private-key"],
  [{ ca_path: "/ssl/ca.crt", ca_key_path: "/ssl/ca.key" }, {}, "invalid-certificate-authority"],
])("refuses the settings %j with the facts %j", (values, found, code) => {
  expect(
    buildApplyOperations(certificateKind, { object: certificateStep(values), found: present(facts(found)) }),
  ).toMatchObject([{ code }]);
});

test.each([
  [{ renew_days: 365 }, 1],
  [{ renew_days: 365, is_ca: true }, 0],
  [{ key_path: null }, 1],
])("validates the settings %j with %i errors", (values, count) => {
  expect(validateConfig(certificateKind, certificateStep(values))).toHaveLength(count);
});

test("deletes the certificate, but not a file that contains a key", () => {
  expect(
    buildDeleteOperations(certificateKind, { prior: certificateStep(), found: present(facts({ pem: "" })) }),
  ).toMatchObject([{ purpose: "remove /ssl/a.crt" }]);
  expect(
    buildDeleteOperations(certificateKind, {
      prior: certificateStep(),
      found: present(facts({ pem: "", holdsKey: true })),
    }),
  ).toEqual([]);
});
