import { describe, expect, test } from "vitest";
import { compileFiles } from "../../../compiler/testing/compile-files.ts";
import { providerSchema } from "../../../core/create-provider.ts";
import { SourceFile } from "../../../diagnostics/source.ts";
import { kinds } from "../../../resources/index.ts";
import { parseJson } from "../../../values/json/json-text.ts";
import { unmarkDeep } from "../../../values/marks.ts";
import { at, formatPath } from "../../../values/path.ts";
import { toPlain } from "../../../values/plain-data.ts";
import { isUnknown, type Value } from "../../../values/value.ts";
import type { PlannedChange } from "../../plan.ts";
import { createProviderLog } from "../provider/provider-side-channel.ts";
import { capturedEngines, capturedPlan } from "../testing/captured-output.ts";
import { buildPlan } from "./build-plan.ts";
import { createSubjectResolver } from "./instance-identities.ts";
import { loadKnownConfiguration } from "./static-configuration.ts";

const restart = 'conn3x_command_action.web__restart["web1"]';
const keptDirectory = 'conn3x_directory.web__kept["web1"]';
const note = 'conn3x_file.web__note["web1"]';
const page = (key: string) => `conn3x_link.web__page["web1/${key}"]`;

/** Summarises a change as its address, its action and the kinds of its reasons. */
const summariseChange = ({ address, decision: { action, reasons } }: PlannedChange) => [
  address,
  action,
  ...reasons.map(({ kind }) => kind),
];
const toUnmarkedPlain = (value: Value | undefined) => value && toPlain(unmarkDeep(value).value);

describe.each(capturedEngines)("%s", (engine) => {
  test("lists deletions first and other changes in configuration order, each with its reason", () => {
    const { changes, mode, outputs, stateChanged } = capturedPlan(engine, "replace");
    expect(changes.map(summariseChange)).toEqual([
      [keptDirectory, "delete", "removed"],
      [note, "replace", "cannot_update"],
      [page("b"), "none"],
      [restart, "replace", "cannot_update"],
      ["terraform_data.seen", "update", "config"],
    ]);
    expect([mode, stateChanged]).toEqual(["normal", false]);
    expect(
      outputs.map(({ name, before, after, sensitive }) => [
        name,
        toUnmarkedPlain(before),
        sensitive,
        after === before,
      ]),
    ).toEqual([
      ["secret", "x", true, true],
      ["seen", expect.stringMatching(/^[0-9a-f]{16}$/), false, false],
    ]);
    expect(isUnknown(outputs[1]!.after!)).toBe(true);
  });

  test("reports the circuit, member, role and host of each change, and marks imports, forgotten objects and replacements", () => {
    const { changes } = capturedPlan(engine, "replace");
    const byAddress = new Map(changes.map((change) => [change.address, change]));
    expect(byAddress.get(page("b"))).toMatchObject({
      circuit: "web",
      member: "page",
      role: "step",
      host: "web1",
      importing: "web/web1:/srv/page-b",
    });
    expect(byAddress.get(restart)).toMatchObject({
      circuit: "web",
      member: "restart",
      role: "handler",
      host: "web1",
    });
    expect(byAddress.get("terraform_data.seen")).toMatchObject({ circuit: undefined, host: undefined });
    expect(byAddress.get(keptDirectory)?.decision.keeps).toBe("forgotten");
    expect(byAddress.get(note)?.decision.requiresReplace.map(formatPath)).toEqual(["path"]);
    expect(byAddress.get(note)?.prior).toMatchObject({ schemaVersion: 0, tainted: false });
  });

  test("gives objects the types from their schema, and preserves unknown values and sensitivity marks", () => {
    const change = capturedPlan(engine, "replace").changes.find(({ address }) => address === note)!;
    expect(toPlain(unmarkDeep(change.before).value)).toMatchObject({
      path: "/srv/note",
      mode: expect.any(String),
      validate: null,
    });
    const after = unmarkDeep(change.after);
    expect(toPlain(after.value)).toMatchObject({ path: "/srv/note2", content: "edited" });
    expect(after.paths.map(({ path }) => formatPath(path))).toEqual(
      // The digest of sensitive content is also sensitive.
      expect.arrayContaining(["content", "sha256"]),
    );
    const revision = (after.value.data as ReadonlyMap<string, Value>).get("revision")!;
    expect(isUnknown(revision)).toBe(true);
    // A decision must not reveal a sensitive value.
    const edit = change.decision.edits.find(({ path }) => formatPath(path) === "content");
    expect(unmarkDeep(edit!.after!).paths).not.toEqual([]);
  });

  test("a refresh-only plan lists drifted, missing and unchanged instances", () => {
    const { changes, stateChanged } = capturedPlan(engine, "drift");
    expect(changes.map(summariseChange)).toEqual([
      [keptDirectory, "none"],
      [note, "none", "drift"],
      [page("a"), "none", "gone"],
      [restart, "none"],
      ["terraform_data.seen", "none"],
    ]);
    expect(stateChanged).toBe(true);
    expect(toUnmarkedPlain(changes[0]?.after)).toMatchObject({ path: "/srv/kept", on_remove: "keep" });
  });

  test("a destroy plan deletes the steps in reverse order with the reason destroy", () => {
    expect(capturedPlan(engine, "destroy").changes.map(summariseChange)).toEqual(
      ["terraform_data.seen", restart, page("b"), note, keptDirectory].map((address) => [
        address,
        "delete",
        "destroy",
      ]),
    );
  });
});

test("reports a changed host address as the reason why an object is missing", () => {
  const object = (address: string) => ({ path: "/srv/a", ssh: { address, bastion: [] } });
  const planReasons = (address: string) => {
    const parts = { address: "conn3x_file.a", mode: "managed", type: "conn3x_file", name: "a" };
    const drift = { actions: ["delete"], before: object("10.0.1.5"), after: null };
    const change = { actions: ["create"], before: null, after: object(address) };
    const plan = {
      resource_drift: [{ ...parts, change: drift }],
      resource_changes: [{ ...parts, change }],
    };
    const configuration = compileFiles([new SourceFile("main.tf", "")], { kinds, directory: "." });
    const { loaded } = loadKnownConfiguration(configuration, []);
    const { changes } = buildPlan(parseJson(JSON.stringify(plan)), {
      configured: loaded,
      configuration,
      schema: providerSchema,
      mode: "normal",
      log: createProviderLog(),
      subjects: createSubjectResolver(configuration),
    });
    return changes[0]!.decision.reasons;
  };
  expect(planReasons("10.0.1.6")).toEqual([{ kind: "config", paths: [at("ssh", "address")] }]);
  expect(planReasons("10.0.1.5")).toEqual([{ kind: "gone" }]);
});
