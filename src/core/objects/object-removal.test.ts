import { expect, test } from "vitest";
import { ownObject } from "../../model/created-keys.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import { kinds } from "../../resources/index.ts";
import { noPrivateData } from "../stored/private-data.ts";
import { decideStoredRemoval } from "./object-removal.ts";

const steps = [...kinds.values()].filter((kind): kind is StepKind => kind.role === "step");

/** Returns the reason to keep an object that Conn3x created and that has only default settings. */
const defaultKeepReason = (kind: StepKind) => {
  const unset = Object.fromEntries(Object.keys(kind.schema.attributes).map((name) => [name, null]));
  const { outcome, reason } = decideStoredRemoval(kind, unset, { ...noPrivateData, created: [ownObject] });
  return outcome === "keep" ? reason : undefined;
};

test("keeps packages and services by default, and deletes the files that Conn3x created", () => {
  const reasons = steps.flatMap((kind) => {
    const reason = defaultKeepReason(kind);
    return reason === "no_object" ? [] : [[kind.name, reason]];
  });
  expect(Object.fromEntries(reasons)).toMatchObject({
    file: undefined,
    directory: undefined,
    link: undefined,
    line: undefined,
    package: "default",
    service: "default",
  });
});
