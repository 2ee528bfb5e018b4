import { expect, test } from "vitest";
import { warningDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { attributeToHost } from "./refresh.ts";

const subject = { address: 'conn3x_command.web__one["web1"]', circuit: "web", member: "one", host: "web1" };

test.each([
  ["host-read-failed", "web / one on web1"],
  ["host-unreachable", undefined],
])("gives a %s warning the step name %s", (code, name) => {
  const { host, stepName } = attributeToHost(warningDiagnostic(code, "Summary", "Detail."), subject);
  expect([host, stepName]).toEqual(["web1", name]);
});
