import { expect, test, vi } from "vitest";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { kinds } from "../../resources/index.ts";
import { fromPlain } from "../../values/plain-data.ts";
import { schemaType } from "../../values/schema/schema.ts";
import { nullValue } from "../../values/value.ts";
import type { DecodedStep } from "../apply/decoded-step.ts";
import { recordPeer } from "../objects/object-peers.ts";
import { InstanceFailure, type ProviderContext } from "../provider-context.ts";
import { encodePrivate, noPrivateData } from "../stored/private-data.ts";
import { reapplyLaterEdits } from "./apply-edits.ts";
import { getEditHistory } from "./conceal-edits.ts";

const kind = kinds.get("conn3x_archive")!;
const path = "/srv/app/conf";
const edit = JSON.stringify({ type: "conn3x_line", path, settings: { path, line: "a" } });
const planned = fromPlain(
  { ssh: { address: "10.0.0.1", user: "root" }, id: "/srv/app", path: "/srv/app", later_edits: [edit] },
  schemaType(kind.schema),
);
const [prior, plannedPrivate] = [nullValue(planned.type), new Uint8Array()];

/** Returns the part of a context in which another instance of the planned archive has a record of the edit. */
function createContext(seesAllInstances: boolean, isApplied: boolean): ProviderContext {
  const context = {
    kinds,
    engine: seesAllInstances ? "embedded" : "attached",
    configured: { now: { sessions: { get: () => ({ login: { address: "10.0.0.1", port: 22 } }) } } },
    peers: new Map(),
  } as unknown as ProviderContext;
  const editedFiles = new Map([[path, { delivered: "1", edited: "2" }]]);
  recordPeer(context, kind, {
    state: planned,
    private: encodePrivate(kind.schema, { ...noPrivateData, editedFiles }),
    isApplied,
  });
  return context;
}

test.for([
  { seesAllInstances: true, isApplied: false, inherits: true },
  { seesAllInstances: false, isApplied: false, inherits: false },
  { seesAllInstances: false, isApplied: true, inherits: true },
])(
  "a new step inherits only records that the apply also has: %j",
  ({ seesAllInstances, isApplied, inherits }) => {
    const { records } = getEditHistory(
      createContext(seesAllInstances, isApplied),
      kind,
      prior,
      planned,
      plannedPrivate,
    );
    expect(records !== undefined).toBe(inherits);
  },
);

test("a renamed step that fails applies the edits of its predecessor again", async () => {
  const failure = new InstanceFailure(errorDiagnostic("file-not-found", "File not found", ""));
  const read = vi.fn().mockRejectedValue(failure);
  const context = { ...createContext(true, false), stopping: new AbortController().signal, facts: { read } };
  const request = { prior, planned, plannedPrivate };
  const work = { context, kind, request, desired: { later_edits: [edit] } } as unknown as DecodedStep;
  await expect(reapplyLaterEdits(work, failure)).rejects.toBe(failure);
  expect(read.mock.calls.map(([, , object]) => object)).toMatchObject([{ path, line: "a" }]);
});
