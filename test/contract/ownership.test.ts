/**
 * Tests the `drift` block, `when`, adoption and interrupted changes by inspecting the files of an in-process demo host.
 */

import {
  chmodSync,
  existsSync,
  mkdtempSync,
  readFileSync,
  readlinkSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { createProvider } from "../../src/core/create-provider.ts";
import type { Provider } from "../../src/core/provider.ts";
import { type DemoHost, startDemoHost } from "../../src/host/demo/demo-host.ts";
import type { Script } from "../../src/host/shell/script.ts";
import { HostError } from "../../src/host/ssh/host-error.ts";
import type { Session, SessionPool } from "../../src/host/ssh/session.ts";
import { createSessionPool } from "../../src/host/ssh/session-pool.ts";
import { createDriver, type EngineSimulator } from "../../src/sdk/testing/engine-simulator.ts";
import { formatPath } from "../../src/values/path.ts";
import { fromPlain, type PlainObject, toPlain } from "../../src/values/plain-data.ts";
import { schemaType } from "../../src/values/schema/schema.ts";
import { isUnknown, Unknown, type Value } from "../../src/values/value.ts";

let host: DemoHost;
let provider: Provider;
let keys: string;
let path: string;
let driver: EngineSimulator;

beforeAll(async () => {
  host = await startDemoHost();
  keys = mkdtempSync(join(tmpdir(), "conn3x-ownership-"));
  writeFileSync(join(keys, "key"), host.privateKey, { mode: 0o600 });
  provider = createProvider({ sessions: createSessionPool() });
  driver = createDriver(provider, "conn3x_file");
});
afterAll(async () => {
  await provider.close();
  await host.close();
  rmSync(keys, { recursive: true, force: true });
});
beforeEach(() => {
  path = join(mkdtempSync(join(host.root, "case-")), "file");
});

const settings = (more: PlainObject = {}): PlainObject => ({
  path,
  content: "ours\n",
  mode: "0640",
  ssh: {
    bastion: [],
    address: host.address,
    port: host.port,
    user: host.user,
    private_key_file: join(keys, "key"),
    host_key: host.hostKey,
    agent: false,
  },
  ...more,
});
const field = (value: Value, name: string) => toPlain((value.data as ReadonlyMap<string, Value>).get(name)!);
const readMode = () => (statSync(path).mode & 0o7777).toString(8);

describe("drift { ignore }", () => {
  const drift = { ignore: ["mode"] };

  test("D2: sets an ignored setting on create and does not enforce it afterwards", async () => {
    const made = await driver.apply(undefined, settings({ drift }));
    expect(readMode()).toBe("640");
    chmodSync(path, 0o600);
    const read = await driver.read(made);
    const planned = await driver.plan(read, settings({ drift }));
    expect(planned.decision.action).toBe("none");
    expect(planned.decision.drift.map((change) => formatPath(change.path))).toEqual(["mode"]);
  });

  test("D3: keeps the external value when another setting is updated", async () => {
    const made = await driver.apply(undefined, settings({ drift }));
    chmodSync(path, 0o600);
    const changed = await driver.apply(await driver.read(made), settings({ drift, content: "newer\n" }));
    expect(changed.diagnostics).toEqual([]);
    expect(readFileSync(path, "utf8")).toBe("newer\n");
    expect(readMode()).toBe("600");
    expect(changed.decision.reasons).toMatchObject([{ kind: "config", paths: [[{ attribute: "content" }]] }]);
    expect(
      (await driver.plan(await driver.read(changed), settings({ drift, content: "newer\n" }))).decision
        .action,
    ).toBe("none");
  });

  test("D5: keeps an external change made after the plan, and returns the planned value", async () => {
    const made = await driver.apply(undefined, settings({ drift }));
    const edited = settings({ drift, content: "newer\n" });
    const planned = await driver.plan(await driver.read(made), edited);
    chmodSync(path, 0o444);
    const type = schemaType(provider.schema.resources.get("conn3x_file")!);
    const applied = await provider.applyResource({
      type: "conn3x_file",
      prior: made.state,
      config: fromPlain(edited, type),
      planned: planned.planned,
      plannedPrivate: planned.private,
    });
    expect(applied.diagnostics).toEqual([]);
    expect(readMode()).toBe("444");
    expect(field(applied.state, "mode")).toBe("0640");
  });

  test.each<[string, string, PlainObject, PlainObject, (value: string) => void, () => string]>([
    [
      "conn3x_link",
      "target",
      { target: "ours" },
      { force: true },
      (target) => {
        rmSync(path);
        symlinkSync(target, path);
      },
      () => readlinkSync(path),
    ],
    [
      "conn3x_line",
      "line",
      { regexp: "^key = ", line: "key = ours", create: true },
      { backup: true },
      (value) => writeFileSync(path, `key = ${value}\n`),
      () => readFileSync(path, "utf8").slice("key = ".length, -1),
    ],
  ])("D5: %s preserves the %s that it reads during the apply, not the one from the plan", async (...row) => {
    const [name, setting, given, beside, write, read] = row;
    const kind = createDriver(provider, name);
    const { ssh } = settings();
    const config = { path, ...given, drift: { ignore: [setting] }, ssh: ssh! };
    const edited = { ...config, ...beside };
    const made = await kind.apply(undefined, config);
    expect(made.diagnostics).toEqual([]);
    write("seen by the plan");
    const stored = await kind.read(made);
    const planned = await kind.plan(stored, edited);
    expect(planned.decision.action).toBe("update");
    write("written after the plan");
    const applied = await provider.applyResource({
      type: name,
      prior: stored.state,
      config: fromPlain(edited, schemaType(provider.schema.resources.get(name)!)),
      planned: planned.planned,
      plannedPrivate: planned.private,
    });
    expect(applied.diagnostics).toEqual([]);
    expect(read()).toBe("written after the plan");
    expect(field(applied.state, setting)).toEqual(field(planned.planned, setting));
  });

  test("ignores the hash when the content is ignored", async () => {
    const theirs = { ignore: ["content"] };
    const made = await driver.apply(undefined, settings({ drift: theirs }));
    writeFileSync(path, Buffer.from([0xff, 0xfe, 0]));
    const changed = await driver.apply(await driver.read(made), settings({ drift: theirs, mode: "0600" }));
    expect(changed.diagnostics).toEqual([]);
    expect(readFileSync(path)).toEqual(Buffer.from([0xff, 0xfe, 0]));
    expect(readMode()).toBe("600");
  });

  test("keeps the content of a file from source if content is ignored", async () => {
    const source = join(keys, "source");
    writeFileSync(source, "ours\n");
    const given = settings({ content: null, source, drift: { ignore: ["content"] } });
    const made = await driver.apply(undefined, given);
    writeFileSync(path, "by hand\n");
    writeFileSync(source, "newer\n");
    const changed = await driver.apply(await driver.read(made), given);
    expect(changed.diagnostics).toEqual([]);
    expect(readFileSync(path, "utf8")).toBe("by hand\n");
    expect((await driver.plan(await driver.read(changed), given)).decision.action).toBe("none");
  });

  test.each([
    ["path", /identifies the object/],
    ["sha256", /is a read-only attribute/],
    ["on_remove", /not read from the host/],
    ["mdoe", /Did you mean "mode"/],
  ])("D4: explains why %s cannot be ignored", (name, reason) => {
    const type = schemaType(provider.schema.resources.get("conn3x_file")!);
    const found = provider.validateResourceConfig(
      "conn3x_file",
      fromPlain(settings({ drift: { ignore: ["mode", name] } }), type),
    );
    expect(found).toMatchObject([{ severity: "error", detail: expect.stringMatching(reason) }]);
    expect(formatPath(found[0]!.attribute!)).toBe("drift.ignore[1]");
  });
});

describe("drift { mode }", () => {
  const warn = settings;

  test("D1: warn keeps reporting drift without reverting it, even after another setting is applied", async () => {
    const watched = (more: PlainObject = {}) => warn({ drift: { mode: "warn" }, ...more });
    const type = schemaType(provider.schema.resources.get("conn3x_file")!);
    const made = await driver.apply(undefined, watched());
    chmodSync(path, 0o600);
    const plan = async (stored: { state: Value; private: Uint8Array }, config: PlainObject) =>
      provider.planResource({
        type: "conn3x_file",
        prior: stored.state,
        priorPrivate: stored.private,
        config: fromPlain(config, type),
      });
    const read = await driver.read(made);
    const first = await plan(read, watched());
    expect(first.decision.action).toBe("none");
    expect(first.diagnostics).toMatchObject([{ severity: "warning", attribute: [{ attribute: "mode" }] }]);

    const edited = watched({ content: "newer\n" });
    const second = await plan(read, edited);
    const applied = await provider.applyResource({
      type: "conn3x_file",
      prior: read.state,
      config: fromPlain(edited, type),
      planned: second.planned,
      plannedPrivate: second.private,
    });
    expect(applied.diagnostics).toEqual([]);
    expect([readFileSync(path, "utf8"), readMode()]).toEqual(["newer\n", "600"]);
    const third = await plan(await driver.read(applied), edited);
    expect(third.decision.action).toBe("none");
    expect(third.diagnostics).toHaveLength(1);

    const fourth = await plan(await driver.read(applied), watched({ content: "newer\n", mode: "0444" }));
    expect(fourth.decision).toMatchObject({
      action: "update",
      reasons: [{ kind: "config" }, { kind: "drift" }],
    });
  });

  const large = "x".repeat(2 * 1024 * 1024);
  const filePlan = async (stored: { state: Value; private: Uint8Array }, config: PlainObject) => {
    const type = schemaType(provider.schema.resources.get("conn3x_file")!);
    return provider.planResource({
      type: "conn3x_file",
      prior: stored.state,
      priorPrivate: stored.private,
      config: fromPlain(config, type),
    });
  };

  test("warn does not revert content that is too large to display", async () => {
    const watched = settings({ drift: { mode: "warn" } });
    const made = await driver.apply(undefined, watched);
    writeFileSync(path, large);
    const planned = await filePlan(await driver.read(made), watched);
    expect(planned.decision.action).toBe("none");
    expect(planned.diagnostics).toMatchObject([{ severity: "warning" }]);
  });

  test("updates another setting and converges if the ignored content is too large to display", async () => {
    const ignoring = settings({ drift: { ignore: ["content"] } });
    const made = await driver.apply(undefined, ignoring);
    writeFileSync(path, large);
    const read = await driver.read(made);
    expect((await driver.plan(read, ignoring)).decision.action).toBe("none");
    const changed = await driver.apply(read, { ...ignoring, mode: "0600" });
    expect(changed.diagnostics).toEqual([]);
    expect([statSync(path).size, readMode()]).toEqual([large.length, "600"]);
    expect(
      (await driver.plan(await driver.read(changed), { ...ignoring, mode: "0600" })).decision.action,
    ).toBe("none");
  });

  test("warn does not revert the content until the source file is edited", async () => {
    const source = join(keys, "source");
    writeFileSync(source, "ours\n");
    const watched = settings({ content: null, source, drift: { mode: "warn" } });
    const made = await driver.apply(undefined, watched);
    writeFileSync(path, "by hand\n");
    const read = await driver.read(made);
    const planned = await filePlan(read, watched);
    expect(planned.decision.action).toBe("none");
    expect(planned.diagnostics).toHaveLength(1);
    writeFileSync(source, "newer\n");
    const edited = await filePlan(read, watched);
    expect(edited.decision.action).toBe("update");
  });

  test("D1: disabled does not read the host", async () => {
    const blind = settings({ drift: { mode: "disabled" } });
    const made = await driver.apply(undefined, blind);
    chmodSync(path, 0o600);
    const read = await driver.read(made);
    expect(read.state).toEqual(made.state);
    expect((await driver.plan(read, blind)).decision.action).toBe("none");
  });
});

describe("when", () => {
  test("leaves the host and the revision unchanged while false, and creates the object once true", async () => {
    const made = await driver.apply(undefined, settings({ when: false }));
    expect(existsSync(path)).toBe(false);
    expect(toPlain(made.state)).toMatchObject({ skipped: true, sha256: null, owner: null, id: path });
    const revision = field(made.state, "revision");
    const again = await driver.apply(await driver.read(made), settings({ when: false, content: "other\n" }));
    expect(field(again.state, "revision")).toBe(revision);
    expect((await driver.plan(again, settings({ when: false, content: "other\n" }))).decision.action).toBe(
      "none",
    );

    const wanted = await driver.apply(again, settings({ when: true }));
    expect(wanted.diagnostics).toEqual([]);
    expect(readFileSync(path, "utf8")).toBe("ours\n");
    expect(field(wanted.state, "revision")).not.toBe(revision);
    expect(field(wanted.state, "skipped")).toBe(false);
    expect((await driver.plan(await driver.read(wanted), settings())).decision.action).toBe("update");
  });

  test("deletes a created object and keeps an adopted one when it becomes false", async () => {
    const made = await driver.apply(undefined, settings());
    const off = await driver.apply(made, settings({ when: false }));
    expect(off.diagnostics).toEqual([]);
    expect(existsSync(path)).toBe(false);
    expect(field(off.state, "revision")).not.toBe(field(made.state, "revision"));
    expect((await driver.apply(off, undefined)).diagnostics).toEqual([]);

    writeFileSync(path, "ours\n");
    const adopted = await driver.apply(undefined, settings());
    await driver.apply(adopted, settings({ when: false }));
    expect(existsSync(path)).toBe(true);
  });

  test("makes the computed attributes unknown while it is unknown", async () => {
    const planned = await driver.plan(undefined, settings({ when: new Unknown() }));
    const fields = planned.planned.data as ReadonlyMap<string, Value>;
    for (const name of ["skipped", "sha256", "owner", "revision"])
      expect(isUnknown(fields.get(name)!)).toBe(true);
    expect(planned.decision.action).toBe("create");
  });
});

describe("a create", () => {
  test("reports whether an existing object is different or up to date", async () => {
    expect((await driver.plan(undefined, settings())).decision).toMatchObject({ action: "create" });
    expect((await driver.plan(undefined, settings())).decision).not.toHaveProperty("found");
    writeFileSync(path, "theirs\n", { mode: 0o640 });
    expect((await driver.plan(undefined, settings())).decision.found).toBe("different");
    writeFileSync(path, "ours\n");
    chmodSync(path, 0o640);
    const planned = await driver.plan(undefined, settings());
    expect(planned.decision.found).toBe("as_wanted");
  });

  test("owns the object that an interrupted create left on the host", async () => {
    const cutOff = await driver.plan(undefined, settings());
    writeFileSync(path, "ours\n");
    const type = schemaType(provider.schema.resources.get("conn3x_file")!);
    const config = fromPlain(settings(), type);
    const prior = fromPlain(null, type);
    const again = await provider.planResource({
      type: "conn3x_file",
      prior,
      config,
      priorPrivate: cutOff.private,
    });
    const applied = await provider.applyResource({
      type: "conn3x_file",
      prior,
      config,
      planned: again.planned,
      plannedPrivate: again.private,
    });
    expect(applied.diagnostics).toEqual([]);
    await driver.apply(applied, undefined);
    expect(existsSync(path)).toBe(false);
  });

  test("adopts an existing object at the new path of a replacement", async () => {
    const other = `${path}.theirs`;
    writeFileSync(other, "theirs\n");
    const made = await driver.apply(undefined, settings());
    const moved = await driver.apply(made, settings({ path: other }));
    expect(moved.decision).toMatchObject({ action: "replace" });
    expect([existsSync(path), readFileSync(other, "utf8")]).toEqual([false, "ours\n"]);
    await driver.apply(moved, undefined);
    expect(existsSync(other)).toBe(true);
  });

  test("warns during the plan that the host key has changed", async () => {
    const ssh = settings().ssh as PlainObject;
    const hostKey = `SHA256:${"A".repeat(43)}`;
    const type = schemaType(provider.schema.resources.get("conn3x_file")!);
    const response = await provider.planResource({
      type: "conn3x_file",
      prior: fromPlain(null, type),
      config: fromPlain(settings({ ssh: { ...ssh, host_key: hostKey } }), type),
      priorPrivate: new Uint8Array(),
    });
    expect(response.diagnostics).toMatchObject([{ severity: "warning", summary: "Host key has changed" }]);
    expect(response.unseen).toBe(true);
  });
});

describe("an interrupted update", () => {
  const planAgain = async (stored: { state: Value; private: Uint8Array }, unsettled: boolean) => {
    const type = schemaType(provider.schema.resources.get("conn3x_file")!);
    return provider.planResource({
      type: "conn3x_file",
      prior: stored.state,
      priorPrivate: stored.private,
      config: fromPlain(settings(), type),
      unsettled,
    });
  };

  test("renews the revision even though the host is up to date", async () => {
    const made = await driver.apply(undefined, settings());
    expect((await planAgain(made, false)).decision.action).toBe("none");
    const again = await planAgain(made, true);
    expect(again.decision).toMatchObject({ action: "update", reasons: [{ kind: "last_apply_failed" }] });
    expect(isUnknown((again.planned.data as ReadonlyMap<string, Value>).get("revision")!)).toBe(true);
  });

  test("renews the revision once if the connection was lost after reverting drift", async () => {
    const made = await driver.apply(undefined, settings());
    chmodSync(path, 0o600);
    const drifted = await driver.read(made);
    const planned = await driver.plan(drifted, settings());
    const losing = createProvider({ sessions: createDisconnectingPool(/chmod/) });
    const type = schemaType(provider.schema.resources.get("conn3x_file")!);
    const failed = await losing.applyResource({
      type: "conn3x_file",
      prior: drifted.state,
      config: fromPlain(settings(), type),
      planned: planned.planned,
      plannedPrivate: planned.private,
    });
    await losing.close();
    expect(failed.diagnostics).toMatchObject([{ summary: "Connection to the host was lost" }]);
    expect(readMode()).toBe("640");

    const repaired = await driver.apply(await driver.read(failed), settings());
    expect(repaired.decision).toMatchObject({ action: "update", reasons: [{ kind: "last_apply_failed" }] });
    expect(field(repaired.state, "revision")).not.toBe(field(made.state, "revision"));
    expect((await driver.plan(await driver.read(repaired), settings())).decision.action).toBe("none");
  });
});

/** Returns a session pool that loses its connection immediately after a mutation that matches `pattern`. */
function createDisconnectingPool(pattern: RegExp): SessionPool {
  const pool = createSessionPool();
  let lost = false;
  return {
    ...pool,
    session(login) {
      const session = pool.session(login);
      const losing = (carry: Session["query" | "mutate"]) => async (script: Script) => {
        if (lost) throw new HostError("lost", login.host, "the connection was lost", "", true);
        // A query can match too, because it defines shell functions that it never calls.
        lost = carry === session.mutate && pattern.test(script.text);
        return carry(script);
      };
      return { ...session, query: losing(session.query), mutate: losing(session.mutate) };
    },
  };
}

describe("addresses", () => {
  const type = () => schemaType(provider.schema.resources.get("conn3x_file")!);
  const withAddress = (address: string | null) =>
    settings({ ssh: { ...(settings().ssh as PlainObject), address } });

  test.each([
    ["", /must not be empty/],
    ["deploy@10.0.0.1", /Use the user setting instead, and set address to "10.0.0.1"/],
    ["10.0.0.1:2222", /port = 2222 and address = "10.0.0.1"/],
    ["10.0.0.1\n", /whitespace or control characters/],
    ["-oProxyCommand=x", /must not start with "-"/],
  ])("rejects %j without contacting a host", (address, reason) => {
    const found = provider.validateResourceConfig("conn3x_file", fromPlain(withAddress(address), type()));
    expect(found).toMatchObject([{ severity: "error", detail: expect.stringMatching(reason) }]);
  });

  test.each(["10.0.0.1", "host.example", "2001:db8::1", "web1"])("accepts %j", (address) => {
    expect(provider.validateResourceConfig("conn3x_file", fromPlain(withAddress(address), type()))).toEqual(
      [],
    );
  });

  test("fails the plan if the address is missing", async () => {
    const response = await provider.planResource({
      type: "conn3x_file",
      prior: fromPlain(null, type()),
      config: fromPlain(withAddress(null), type()),
      priorPrivate: new Uint8Array(),
    });
    expect(response.diagnostics).toMatchObject([
      { severity: "error", summary: "Missing connection settings" },
    ]);
  });
});
