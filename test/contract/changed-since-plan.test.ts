/**
 * P5: tests a host that changes between plan and apply. The change stops the host, unless the apply itself may have
 * caused it. The rule holds both in the embedded engine, which checks all instances of a host at once, and in a provider
 * that has no plan file.
 */
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  unlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { createProvider } from "../../src/core/create-provider.ts";
import type { Provider } from "../../src/core/provider.ts";
import { type DemoHost, startDemoHost } from "../../src/host/demo/demo-host.ts";
import type { SessionPool } from "../../src/host/ssh/session.ts";
import { createSessionPool } from "../../src/host/ssh/session-pool.ts";
import {
  createDriver,
  normalizeSettings,
  type StoredInstance,
} from "../../src/sdk/testing/engine-simulator.ts";
import { fromPlain, type PlainObject } from "../../src/values/plain-data.ts";
import { schemaType } from "../../src/values/schema/schema.ts";
import { nullValue } from "../../src/values/value.ts";
import { createEmbeddedFixture, type EmbeddedFixture } from "./embedded-fixture.ts";

const changedSince = "Host has changed since the plan";

describe("in the provider", () => {
  let host: DemoHost;
  let keys: string;
  let root: string;
  let provider: Provider;
  const providers: Provider[] = [];

  beforeAll(async () => {
    host = await startDemoHost();
    keys = mkdtempSync(join(tmpdir(), "conn3x-since-"));
    writeFileSync(join(keys, "key"), host.privateKey, { mode: 0o600 });
  });
  beforeEach(() => {
    root = mkdtempSync(join(host.root, "case-"));
    provider = newProcess();
  });
  afterAll(async () => {
    for (const one of providers) await one.close();
    await host.close();
    rmSync(keys, { recursive: true, force: true });
  });

  /** Creates a provider with no memory of earlier calls, like a new provider process. */
  function newProcess(): Provider {
    const one = createProvider({ sessions: createSessionPool() });
    providers.push(one);
    return one;
  }
  const settings = (name: string, more: PlainObject): PlainObject => ({
    path: join(root, name),
    ...more,
    ssh: {
      address: host.address,
      port: host.port,
      user: host.user,
      private_key_file: join(keys, "key"),
      host_key: host.hostKey,
      agent: false,
    },
  });
  const create = (name: string, more: PlainObject): Promise<StoredInstance> =>
    createDriver(provider, "conn3x_file").apply(undefined, settings(name, more));
  /**
   * Plans a change, calls `between`, and applies the plan with another provider. Returns the diagnostics as strings.
   */
  async function applyLater(
    stored: StoredInstance | undefined,
    wanted: PlainObject | undefined,
    between: () => void,
    more: { readonly checked?: boolean; readonly by?: Provider } = {},
  ): Promise<readonly string[]> {
    const schema = provider.schema.resources.get("conn3x_file")!;
    const type = schemaType(schema);
    const planned = await createDriver(provider, "conn3x_file").plan(stored, wanted);
    between();
    const { diagnostics } = await (more.by ?? newProcess()).applyResource({
      type: "conn3x_file",
      prior: stored?.state ?? nullValue(type),
      planned: planned.planned,
      config: wanted === undefined ? nullValue(type) : fromPlain(normalizeSettings(schema, wanted), type),
      plannedPrivate: planned.private,
      ...(more.checked === undefined ? {} : { checked: more.checked }),
    });
    return diagnostics.map(({ summary, detail }) => `${summary}: ${detail}`);
  }
  const content = (name: string) => readFileSync(join(root, name), "utf8");

  test("P5: stops the host without writing if an object matches neither the plan nor the desired state", async () => {
    const a = await create("a", { content: "one" });
    const by = newProcess();
    const said = await applyLater(
      a,
      settings("a", { content: "two" }),
      () => writeFileSync(join(root, "a"), "by hand"),
      { by },
    );
    expect(said).toEqual([
      expect.stringContaining(`${changedSince}: ${join(root, "a")} has changed (content, sha256)`),
    ]);
    expect(content("a")).toBe("by hand");
    // No other object is written to the host in this run.
    const { diagnostics } = await createDriver(by, "conn3x_file").apply(
      undefined,
      settings("b", { content: "new" }),
    );
    expect(diagnostics.map(({ summary }) => summary)).toEqual([changedSince]);
    expect(existsSync(join(root, "b"))).toBe(false);
    // A new plan reads the host again and unblocks it.
    const read = await createDriver(by, "conn3x_file").read(a);
    await createDriver(by, "conn3x_file").apply(read, settings("a", { content: "two" }));
    expect(content("a")).toBe("two");
  });

  test("P5: stops an instance that is still reading when another instance detects a change", async () => {
    const a = await create("a", { content: "one" });
    const pool = createSessionPool();
    let go = () => {};
    let arrived = () => {};
    const isLooking = new Promise<void>((resolve) => {
      arrived = resolve;
    });
    const isHeldUp = new Promise<void>((resolve) => {
      go = resolve;
    });
    const slowly: SessionPool = {
      ...pool,
      session(login) {
        const session = pool.session(login);
        const ask: typeof session.query = async (script) => {
          if (script.text.includes(join(root, "b"))) {
            arrived();
            await isHeldUp;
          }
          return session.query(script);
        };
        return { ...session, login, query: ask };
      },
    };
    const by = createProvider({ sessions: slowly });
    providers.push(by);
    const b = applyLater(undefined, settings("b", { content: "new" }), () => undefined, { by });
    await isLooking;
    const change = () => writeFileSync(join(root, "a"), "by hand");
    expect(await applyLater(a, settings("a", { content: "two" }), change, { by })).toHaveLength(1);
    go();
    expect(await b).toEqual([expect.stringContaining(changedSince)]);
    expect(existsSync(join(root, "b"))).toBe(false);
  });

  test("P5: stops the host if an object to update is missing or an object to delete has changed", async () => {
    const a = await create("a", { content: "one" });
    expect(await applyLater(a, settings("a", { content: "two" }), () => unlinkSync(join(root, "a")))).toEqual(
      [expect.stringContaining("no longer exists")],
    );
    expect(existsSync(join(root, "a"))).toBe(false);
    const b = await create("b", { content: "one" });
    expect(await applyLater(b, undefined, () => writeFileSync(join(root, "b"), "by hand"))).toEqual([
      expect.stringContaining(changedSince),
    ]);
    expect(content("b")).toBe("by hand");
    expect(await applyLater(b, undefined, () => unlinkSync(join(root, "b")))).toEqual([]);
  });

  test("P5: continues if the object is already in the desired state", async () => {
    const a = await create("a", { content: "one" });
    expect(
      await applyLater(a, settings("a", { content: "two" }), () => writeFileSync(join(root, "a"), "two")),
    ).toEqual([]);
  });

  test("P5: stops the host after a write to another file", async () => {
    const a = await create("a", { content: "one" });
    const by = newProcess();
    const write = () => writeFileSync(join(root, "a"), "by hand");
    await createDriver(by, "conn3x_file").apply(undefined, settings("b", { content: "new" }));
    expect(await applyLater(a, settings("a", { content: "two" }), write, { by })).toEqual([
      expect.stringContaining("No further changes will be made to this host."),
    ]);
    expect(content("a")).toBe("by hand");
  });

  test.each([
    ["a command", "conn3x_command", () => ({ run: "true", ssh: settings("a", {}).ssh! })],
    ["a step for the same file", "conn3x_permissions", () => settings("a", { mode: "0640" })],
  ])("P5: converges from the current state after %s", async (_, type, getSettings) => {
    const a = await create("a", { content: "one", mode: "0600" });
    const by = newProcess();
    const { diagnostics } = await createDriver(by, type).apply(undefined, getSettings());
    expect(diagnostics).toEqual([]);
    const write = () => writeFileSync(join(root, "a"), "by hand");
    expect(await applyLater(a, settings("a", { content: "two" }), write, { by })).toEqual([]);
    expect(content("a")).toBe("two");
  });

  test("P5: adopts an object that appeared after the plan if the plan is not available", async () => {
    const wanted = settings("new", { content: "ours" });
    expect(await applyLater(undefined, wanted, () => writeFileSync(join(root, "new"), "theirs"))).toEqual([]);
    expect(content("new")).toBe("ours");
  });

  test("P5: skips the check if the engine has already performed it", async () => {
    const a = await create("a", { content: "one" });
    const write = () => writeFileSync(join(root, "a"), "by hand");
    expect(await applyLater(a, settings("a", { content: "two" }), write, { checked: true })).toEqual([]);
    expect(content("a")).toBe("two");
  });

  test("D5: keeps a change to an ignored setting that was made after the plan", async () => {
    const owned = (text: string) =>
      settings("a", { content: text, mode: "0600", drift: { mode: null, ignore: ["mode"] } });
    const a = await createDriver(provider, "conn3x_file").apply(undefined, owned("one"));
    expect(await applyLater(a, owned("two"), () => chmodSync(join(root, "a"), 0o640))).toEqual([]);
    expect([content("a"), statSync(join(root, "a")).mode & 0o777]).toEqual(["two", 0o640]);
  });

  test("does not delete an object that another instance has written", async () => {
    const a = await create("a", { content: "one" });
    const by = newProcess();
    // This is the order of create_before_destroy: the new instance is created before the old one is deleted.
    const made = await createDriver(by, "conn3x_file").apply(undefined, settings("a", { content: "two" }));
    expect(await applyLater(a, undefined, () => undefined, { by })).toEqual([]);
    expect(content("a")).toBe("two");
    // The instance that wrote the object can still delete it.
    expect(
      await applyLater(made, settings("a", { content: "two", on_remove: "delete" }), () => undefined, { by }),
    ).toEqual([]);
    const read = await createDriver(by, "conn3x_file").read(made);
    await createDriver(by, "conn3x_file").apply(
      await createDriver(by, "conn3x_file").apply(
        read,
        settings("a", { content: "two", on_remove: "delete" }),
      ),
      undefined,
    );
    expect(existsSync(join(root, "a"))).toBe(false);
  });
});

describe("in the embedded engine", () => {
  let embedded: EmbeddedFixture;
  beforeEach(async () => {
    embedded = await createEmbeddedFixture();
    return () => embedded.remove();
  });
  const path = (name: string) => join(embedded.host.root, name);
  const circuit = (text: string, more = "") => `
  step "a" {
    file {
      path    = "${path("a")}"
      content = "${text}"
    }
  }
  step "b" {
    file {
      path    = "${path("b")}"
      content = "${text}"
    }
  }
${more}`;

  test("P5: stops the host before any write if one instance has changed", async () => {
    await embedded.apply(circuit("one"));
    const { failed, notDone } = await embedded.apply(circuit("two"), {
      between: () => writeFileSync(path("b"), "by hand"),
    });
    expect(failed).toMatchObject([{ address: 'conn3x_file.web__b["h1"]', reason: changedSince }]);
    expect(notDone).toEqual(['conn3x_file.web__a["h1"]']);
    expect([readFileSync(path("a"), "utf8"), readFileSync(path("b"), "utf8")]).toEqual(["one", "by hand"]);
  });

  test("P5: stops the host if an object to create appeared after the plan", async () => {
    const { failed } = await embedded.apply(circuit("one"), {
      between: () => writeFileSync(path("b"), "by hand"),
    });
    expect(failed).toMatchObject([{ address: 'conn3x_file.web__b["h1"]', reason: changedSince }]);
    expect(existsSync(path("a"))).toBe(false);
    // The next plan reports the existing file.
    const { plan, failed: none } = await embedded.apply(circuit("one"));
    expect(plan.changes[1]!.decision.found).toBe("different");
    expect(none).toEqual([]);
    expect(readFileSync(path("b"), "utf8")).toBe("one");
  });

  test("P5: stops the host if a file appeared in a purged directory after the plan", async () => {
    const purging = `
  step "d" {
    directory {
      path  = "${path("d")}"
      purge = true
    }
  }`;
    mkdirSync(path("d"));
    writeFileSync(join(path("d"), "shown"), "");
    const { failed } = await embedded.apply(purging, {
      between: () => writeFileSync(join(path("d"), "late"), ""),
    });
    expect(failed).toMatchObject([{ address: 'conn3x_directory.web__d["h1"]', reason: changedSince }]);
    expect(readdirSync(path("d")).sort()).toEqual(["late", "shown"]);
    expect((await embedded.apply(purging)).failed).toEqual([]);
    expect(readdirSync(path("d"))).toEqual([]);
  });

  test("P5: stops the host if a file appeared in the directory of a new purged tree", async () => {
    mkdirSync(path("source"));
    mkdirSync(path("site"));
    writeFileSync(path("source/index"), "");
    const tree = `step "site" {\ntree {\npath = "${path("site")}"\nsource = "${path("source")}"\npurge = true\n}\n}`;
    const { failed } = await embedded.apply(tree, { between: () => writeFileSync(path("site/late"), "") });
    expect(failed).toMatchObject([{ address: 'conn3x_tree.web__site["h1"]', reason: changedSince }]);
    expect(readdirSync(path("site"))).toEqual(["late"]);
    expect((await embedded.apply(tree)).failed).toEqual([]);
  });

  test.each([
    ["a replacement", `path = "ROOT/old"`, ""],
    ["a newly enabled step", `path = "ROOT/new"`, "when = false"],
  ])("P5: stops the host if a file appeared in place of %s", async (_, before, condition) => {
    const step = (setting: string, more: string) =>
      `step "a" {\n${more}\nfile {\n${setting.replace("ROOT", embedded.host.root)}\ncontent = "ours"\n}\n}`;
    await embedded.apply(step(before, condition));
    const { failed } = await embedded.apply(step(`path = "ROOT/new"`, ""), {
      between: () => writeFileSync(path("new"), "theirs"),
    });
    expect(failed).toMatchObject([{ reason: changedSince }]);
    expect(readFileSync(path("new"), "utf8")).toBe("theirs");
  });

  test("P5: stops the host if a file has changed whose new content is unknown", async () => {
    await embedded.apply(circuit("one"));
    const { failed } = await embedded.apply(circuit("${timestamp()}"), {
      between: () => writeFileSync(path("b"), "by hand"),
    });
    expect(failed).toMatchObject([{ address: 'conn3x_file.web__b["h1"]', reason: changedSince }]);
    expect(readFileSync(path("b"), "utf8")).toBe("by hand");
  });

  test("P5: continues if an object is already up to date or was created by an earlier step", async () => {
    const early = `
  step "c" {
    command {
      run = "echo made >'${path("d")}'"
    }
  }
  step "d" {
    file {
      path    = "${path("d")}"
      content = "wanted"
    }
  }`;
    const { failed } = await embedded.apply(circuit("one", early), {
      between: () => writeFileSync(path("b"), "one"),
    });
    expect(failed).toEqual([]);
    expect(readFileSync(path("d"), "utf8")).toBe("wanted");
  });
});
