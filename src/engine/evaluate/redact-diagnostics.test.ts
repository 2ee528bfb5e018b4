import { expect, test } from "vitest";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { at } from "../../values/path.ts";
import { objectValue, stringValue } from "../../values/value.ts";
import { withoutSecrets } from "./redact-diagnostics.ts";

test.each([
  ['No user wwww-data. Did you mean "www-data"? Or make it.', "No user (sensitive value). Or make it."],
  ['No group admm. Did you mean "adm"?', 'No group admm. Did you mean "adm"?'],
])("removes a name suggestion only if it could reveal a secret: %s", (detail, shown) => {
  const object = objectValue({ owner: stringValue("wwww-data"), group: stringValue("admm") });
  const marks = [{ path: at("owner"), marks: new Set(["sensitive"] as const) }];
  expect(withoutSecrets([errorDiagnostic("test-problem", "Unknown", detail)], object, marks)).toMatchObject([
    { detail: shown },
  ]);
});

test("masks a secret in the short reason", () => {
  const object = objectValue({ owner: stringValue("wwww-data") });
  const marks = [{ path: at("owner"), marks: new Set(["sensitive"] as const) }];
  const error = { ...errorDiagnostic("test-problem", "Failed", ""), shortReason: "could not add wwww-data" };
  expect(withoutSecrets([error], object, marks)).toMatchObject([
    { shortReason: "could not add (sensitive value)" },
  ]);
});
