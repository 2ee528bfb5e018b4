import { expect, test } from "vitest";
import { warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { pathKey } from "../../model/key.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { declareInstance } from "../testing/declared-instance.ts";
import { omitClaimedWarnings } from "./omit-claimed-warnings.ts";

const path = "/etc/systemd/system/app.service.d/a.conf";
const dropIn = { name: "app.service", drop_in: "a", content: "" };

test.each<[string, PlainObject, boolean]>([
  ["systemd_unit", dropIn, false],
  ["file", { path, content: "" }, false],
  ["tree", { path: "/etc/systemd/system/app.service.d", files: { "a.conf": "file 0644 0" } }, false],
  ["systemd_unit", { ...dropIn, drop_in: "b" }, true],
  ["systemd_unit", { ...dropIn, skipped: true }, true],
  ["systemd_unit", { ...dropIn, ssh: { address: "10.0.0.2" } }, true],
  ["directory", { path: "/etc/systemd/system/app.service.d" }, true],
])("a warning about a drop-in beside a %s with %j is shown: %s", (kind, settings, isShown) => {
  const unit = declareInstance("systemd_unit", "unit", { name: "app.service", content: "" });
  const instances = [unit, declareInstance(kind, "other", settings)].map(({ resource, type, after }) => ({
    address: resource,
    type,
    object: after,
  }));
  const warning = {
    ...warningDiagnostic("unit-overridden", "", ""),
    address: unit.resource,
    key: pathKey(path),
  };
  expect(omitClaimedWarnings([warning], () => instances)).toEqual(isShown ? [warning] : []);
});
