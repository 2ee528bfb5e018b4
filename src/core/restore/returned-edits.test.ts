import { expect, test, vi } from "vitest";
import type { StepKind } from "../../resources/framework/kind.ts";
import { kinds } from "../../resources/index.ts";
import { fromPlain, type PlainObject } from "../../values/plain-data.ts";
import { schemaType } from "../../values/schema/schema.ts";
import { nullValue } from "../../values/value.ts";
import { getStoreName } from "../objects/restorable-step.ts";
import type { ApplyRequest } from "../provider.ts";
import type { ProviderContext } from "../provider-context.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { RestoreRecords, type RestoringHandler } from "./restore-records.ts";
import { encodeRemovedEdit, listReturnedEdits, removeReturnedEdits } from "./returned-edits.ts";

const kind = kinds.get("conn3x_json_value") as StepKind;
const edit = { id: "/srv/a.json:k", path: "/srv/a.json", restored_by: ["web/reload"] };
const toValue = (object: PlainObject) => fromPlain({ ...edit, ...object }, schemaType(kind.schema));
const encode = (object: PlainObject = {}) =>
  encodeRemovedEdit(kind, { prior: toValue(object), plannedPrivate: new Uint8Array() });
const toBase64 = (json: unknown) => Buffer.from(JSON.stringify(json)).toString("base64");

const createSession = (user: string) =>
  ({
    login: { address: "web1", user },
    query: async () => ({ stdout: Buffer.from(`edit ${encode()}\n`) }),
  }) as unknown as RestoringHandler["session"];

const context = { kinds, plannedChanges: { on: () => ({ instances: [] }) } } as unknown as ProviderContext;
const list = (record: string) =>
  listReturnedEdits(context, { session: createSession("root") } as RestoringHandler, `edit ${record}\n`);

test("keeps an integer that is too large for a double, and omits the login", () => {
  const record = encode({ value: 2n ** 64n + 1n, ssh: { address: "web1" } });
  expect(list(record).map(({ prior }) => plainObject(prior))).toMatchObject([
    { value: 2n ** 64n + 1n, ssh: null },
  ]);
});

test.each([
  ["is cut off", encode().slice(0, 40)],
  ["is not an object", toBase64(null)],
  ["has no instance", toBase64({ type: kind.type })],
  ["has a setting of the wrong type", toBase64({ type: kind.type, object: { ...edit, path: [] } })],
  ["is not an edit", toBase64({ type: "conn3x_file", object: edit })],
  ["edits a file that is never restored", encode({ path: "/etc/sudoers" })],
])("ignores a record that %s", (_, record) => {
  expect(list(record)).toEqual([]);
});

test.each([
  ["root", 1],
  ["app", 0],
])("a step of root repeats a removal that the user %s has stored %i times", async (user, count) => {
  const [session, store] = [createSession("root"), getStoreName("web/reload")];
  const restores = new RestoreRecords();
  restores.getHandler(createSession(user), store);
  const run = {
    ...context,
    engine: "embedded",
    restores,
    configured: { now: { sessions: { get: () => session } } },
    machines: { getId: async () => undefined, getRestoreMarkers: () => [{ store, to: "gone" }] },
    locks: { withLock: (_: string, work: () => Promise<void>) => work() },
  } as unknown as ProviderContext;
  const planned = toValue({ ssh: { address: "web1" } });
  const remove = vi.fn().mockResolvedValue({ diagnostics: [] });
  await removeReturnedEdits(run, { prior: nullValue(planned.type), planned } as ApplyRequest, remove);
  expect(remove).toHaveBeenCalledTimes(count);
});
