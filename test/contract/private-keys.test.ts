/** Tests that a private key, and a secret in a file of a module, stay private without a setting that asks for it. */
import { generateKeyPairSync } from "node:crypto";
import { chmodSync, mkdirSync, mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { userInfo } from "node:os";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { renderPlan } from "../../src/cli/render/plan.ts";
import { plainStyle } from "../../src/cli/render/report.ts";
import { createEmbeddedFixture, type EmbeddedFixture, formatDiagnosticEvents } from "./embedded-fixture.ts";

const createKey = () =>
  generateKeyPairSync("ed25519").privateKey.export({ type: "pkcs8", format: "pem" }).toString();
const [key, rotated] = [createKey(), createKey()];
const exposed = "Secret readable by other users";

let embedded: EmbeddedFixture;
/** A directory that every user can enter. */
let root: string;
beforeEach(async () => {
  embedded = await createEmbeddedFixture();
  root = mkdtempSync("/tmp/conn3x-keys-");
  chmodSync(root, 0o755);
  mkdirSync(local("site"));
  writeFileSync(local("site/index.html"), "hello");
  writeFileSync(local("site/tls.key"), key, { mode: 0o600 });
});
afterEach(async () => {
  await embedded.remove();
  rmSync(root, { recursive: true });
});

const local = (name: string) => `${embedded.directory}/${name}`;
const getMode = (name = "f") => (statSync(`${root}/${name}`).mode & 0o777).toString(8);
const step = (kind: string, settings: string) =>
  `step "one" {\n${kind} {\npath = "${root}/f"\n${settings.replaceAll("KEY", `"${local("site/tls.key")}"`).replaceAll("; ", "\n")}\n}\n}`;

async function apply(circuit: string) {
  const { failed, plan } = await embedded.apply(circuit);
  expect(failed, formatDiagnosticEvents(embedded.events)).toEqual([]);
  return {
    plan,
    messages: JSON.stringify([embedded.events, plan.diagnostics], (name, one) => (name === "file" ? 0 : one)),
  };
}

describe.each([
  ["file", "content = file(KEY)"],
  ["file", "content_base64 = filebase64(KEY)"],
  ["file", "source = KEY"],
  ["template", "source = KEY"],
  ["fragments", "parts = { a = file(KEY) }"],
  ["block", 'name = "a"; content = file(KEY); create = true'],
  ["line", "line = jsonencode(file(KEY)); create = true"],
  ["json_value", 'key = ["a"]; value = file(KEY); create = true'],
])("a private key in %s { %s }", (kind, settings) => {
  test("makes a new file private, and appears in no plan", async () => {
    const created = await apply(step(kind, settings));
    expect(getMode()).toBe("600");
    expect(created.messages).not.toContain(exposed);
    writeFileSync(local("site/tls.key"), rotated);
    const updated = await apply(step(kind, settings));
    expect(getMode()).toBe("600");
    const destroyed = await embedded.plan(step(kind, settings), { mode: "destroy" });
    for (const plan of [created.plan, updated.plan, destroyed])
      for (const format of ["circuits", "resources"] as const) {
        const text = renderPlan(plan, { ...plainStyle, format, expand: true });
        for (const one of [key, rotated]) {
          expect(text).not.toContain(one.split("\n")[1]!.slice(24, 44));
          expect(text).not.toContain(Buffer.from(one).toString("base64").slice(72, 92));
        }
      }
  });

  test("leaves the mode of an existing file, with a warning in every plan", async () => {
    await apply(step(kind, settings));
    chmodSync(`${root}/f`, 0o644);
    expect((await apply(step(kind, settings))).messages).toContain(exposed);
    writeFileSync(local("site/tls.key"), rotated);
    const { messages, plan } = await apply(step(kind, settings));
    expect(messages).toContain(exposed);
    expect(renderPlan(plan, { ...plainStyle, format: "circuits", expand: true })).not.toContain(
      key.split("\n")[1]!.slice(24, 44),
    );
    expect(getMode()).toBe("644");
  });
});

test("an explicit mode publishes a key without a warning", async () => {
  expect((await apply(step("file", 'source = KEY; mode = "0644"'))).messages).not.toContain(exposed);
  expect(getMode()).toBe("644");
});

describe("a private key in a tree", () => {
  const tree = (settings = "") => step("tree", `source = "${local("site")}"; ${settings}`);

  test("is refused if it is new and its source is private", async () => {
    await expect(embedded.plan(tree())).rejects.toThrow(`every user of the host can read ${root}/f/tls.key`);
  });

  test("is copied if its source is world-readable", async () => {
    chmodSync(local("site/tls.key"), 0o644);
    expect((await apply(tree())).messages).not.toContain(exposed);
    expect(getMode("f/tls.key")).toBe("644");
  });

  test.each(['file_mode = "0644"', 'file_mode = "0640"', 'exclude = ["*.key"]', 'directory_mode = "0750"'])(
    "is accepted with %s",
    async (settings) => {
      expect((await apply(tree(settings))).messages).not.toContain(exposed);
      expect((await apply(tree(settings))).messages).not.toContain(exposed);
    },
  );

  test("only causes a warning if the host already has the file", async () => {
    chmodSync(local("site/tls.key"), 0o644);
    await apply(tree());
    chmodSync(local("site/tls.key"), 0o600);
    expect((await apply(tree())).messages).toContain(exposed);
    writeFileSync(local("site/tls.key"), rotated);
    expect((await apply(tree())).messages).toContain(exposed);
    expect(getMode("f/tls.key")).toBe("644");
  });

  test("does not open the private file that it adopts", async () => {
    mkdirSync(`${root}/f`, { mode: 0o755 });
    writeFileSync(`${root}/f/tls.key`, key, { mode: 0o600 });
    await expect(embedded.plan(tree())).rejects.toThrow(exposed);
  });
});

describe("default_mode", () => {
  const group = `private_group = "${userInfo().gid}"`;
  const file = (content: string, modes = `default_mode = "0644"; ${group}`) =>
    step("file", `content = ${content}; ${modes}`);
  const changesHost = async (circuit: string) => {
    const { mtimeMs, ctimeMs } = statSync(`${root}/f`);
    const { plan } = await apply(circuit);
    const keepsRevision = renderPlan(plan, { ...plainStyle, format: "resources" }).search(/~ revision/) < 0;
    const now = statSync(`${root}/f`);
    return !keepsRevision || now.mtimeMs !== mtimeMs || now.ctimeMs !== ctimeMs;
  };

  test("applies while the file has no secret, and repairs drift", async () => {
    await apply(file('"a"'));
    expect(getMode()).toBe("644");
    await apply(file('sensitive("hunter-4711")'));
    expect(getMode()).toBe("640");
    expect(await changesHost(file('sensitive("hunter-4711")'))).toBe(false);
    chmodSync(`${root}/f`, 0o644);
    await apply(file('sensitive("hunter-4711")'));
    expect(getMode()).toBe("640");
    await apply(file('"a"'));
    expect(getMode()).toBe("644");
    chmodSync(`${root}/f`, 0o666);
    await apply(file('"a"'));
    expect(getMode()).toBe("644");
  });

  test.each(['"a"', 'sensitive("hunter-4711")'])(
    "replaces mode without changing the host, for %s",
    async (content) => {
      await apply(file(content, 'mode = "0644"'));
      expect(await changesHost(file(content))).toBe(false);
      expect((await apply(file(content))).messages.includes("chmod o=")).toBe(content !== '"a"');
    },
  );

  test("keeps an exposed file private once the user has restricted it", async () => {
    await apply(file('sensitive("hunter-4711")', 'mode = "0644"'));
    await apply(file('sensitive("hunter-4711")'));
    chmodSync(`${root}/f`, 0o640);
    expect((await apply(file('sensitive("hunter-4711")'))).messages).not.toContain(exposed);
    expect(getMode()).toBe("640");
  });

  test("shows only the resulting mode and group in the plan of a new file", async () => {
    const { plan } = await apply(file('sensitive("hunter-4711")'));
    const output = renderPlan(plan, { ...plainStyle, format: "circuits" });
    expect(output).toContain(`mode 0640, group ${userInfo().gid}\n`);
    expect(output).not.toMatch(/default_mode|private_group/);
  });

  test("refuses a secret in a file that must stay public", async () => {
    await expect(embedded.plan(file('sensitive("hunter-4711")', 'default_mode = "0644"'))).rejects.toThrow(
      exposed,
    );
  });
});
