/** Tests the import of existing objects. An import must not cause a replacement or trigger a handler. */

import { spawnSync } from "node:child_process";
import { mkdirSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { createProvider } from "../../src/core/create-provider.ts";
import type { Provider } from "../../src/core/provider.ts";
import { type DemoHost, startDemoHost } from "../../src/host/demo/demo-host.ts";
import { sshBlock } from "../../src/host/login/index.ts";
import { createSessionPool } from "../../src/host/ssh/session-pool.ts";
import { createDriver } from "../../src/sdk/testing/engine-simulator.ts";
import { isWhollyKnown } from "../../src/values/nested-values.ts";
import { fromPlain, type PlainObject, toPlain } from "../../src/values/plain-data.ts";
import { schemaType } from "../../src/values/schema/schema.ts";

let host: DemoHost;
let provider: Provider;
let ssh: PlainObject;

beforeAll(async () => {
  host = await startDemoHost({ units: ["web.service"] });
  const key = join(host.root, "login-key");
  writeFileSync(key, host.privateKey, { mode: 0o600 });
  mkdirSync(join(host.root, "a b:c"), { mode: 0o750 });
  writeFileSync(join(host.root, "a b:c/file"), "content\n", { mode: 0o644 });
  symlinkSync("file", join(host.root, "a b:c/link"));
  provider = createProvider({ sessions: createSessionPool() });
  const defaults = { private_key_file: key, host_key: host.hostKey, agent: false };
  const logins = { "here/one": { address: host.address, user: host.user }, "secret/web1": { password: "x" } };
  const settings = { ssh: { ...defaults, port: host.port }, circuit_logins: logins };
  provider.configure(fromPlain(settings, schemaType(provider.schema.provider)));
  ssh = { address: host.address, port: host.port, user: host.user };
});
afterAll(async () => {
  await provider.close();
  await host.close();
});

const buildImportId = (identity: string) => `ssh://${host.user}@${host.address}:${host.port}${identity}`;

describe("import", () => {
  test("connects to a circuit's host with the login from the engine or from circuit_logins", async () => {
    const path = join(host.root, "a b:c/file");
    const login = fromPlain({ ...ssh, bastion: [] }, schemaType(sshBlock));
    for (const [id, known] of [
      [`web/web1:${path}`, login],
      [`here/one:${path}`, undefined],
    ] as const) {
      const { imported, diagnostics } = await provider.importResource("conn3x_file", id, known);
      expect(diagnostics).toEqual([]);
      expect(toPlain(imported[0]!.state)).toMatchObject({ path, content: "content\n" });
      const read = await createDriver(provider, "conn3x_file").read(imported[0]!);
      expect(toPlain(read.state)).toMatchObject({ path });
    }
  });

  test.each<[string, () => string, () => PlainObject]>([
    [
      "file",
      () => join(host.root, "a b:c/file"),
      () => ({ path: join(host.root, "a b:c/file"), content: "content\n" }),
    ],
    ["directory", () => join(host.root, "a b:c"), () => ({ path: join(host.root, "a b:c"), mode: "0750" })],
    [
      "link",
      () => join(host.root, "a b:c/link"),
      () => ({ path: join(host.root, "a b:c/link"), target: "file" }),
    ],
    ["service", () => "/web", () => ({ name: "web", running: false })],
  ])("plans no changes for an imported %s", async (kind, identity, settings) => {
    const type = `conn3x_${kind}`;
    const { imported, diagnostics } = await provider.importResource(type, buildImportId(identity()));
    expect(diagnostics).toEqual([]);
    const [instance] = imported;
    expect(isWhollyKnown(instance!.state)).toBe(true);
    expect(toPlain(instance!.state)).toMatchObject({
      ...settings(),
      revision: expect.stringMatching(/^[0-9a-f]{16}$/),
    });

    const driver = createDriver(provider, type);
    const read = await driver.read(instance!);
    expect((await driver.plan(read, { ...settings(), ssh })).decision).toMatchObject({ action: "none" });
    // An imported object is kept when its resource is destroyed.
    await driver.apply(read, undefined);
    expect(spawnSync("ls", [join(host.root, "a b:c/file")]).status).toBe(0);
  });

  test.each<[string, Buffer, PlainObject]>([
    ["text", Buffer.from("a\0b\n"), { content: "a\0b\n" }],
    ["invalid UTF-8", Buffer.from([0xff, 0, 0x78]), { content_base64: "/wB4" }],
    // An "e" and a combining acute accent, which engines normalize to one character.
    ["text that engines would normalize", Buffer.from("e\u0301"), { content_base64: "ZcyB" }],
    ["content that is too large to display", Buffer.alloc(1024 * 1024 + 1, "x"), {}],
  ])("imports %s so that the next apply does not rewrite the file", async (_, bytes, form) => {
    const path = join(host.root, "form");
    writeFileSync(path, bytes);
    const { imported, diagnostics } = await provider.importResource("conn3x_file", buildImportId(path));
    expect(diagnostics).toEqual([]);
    const none = { content: null, content_base64: null };
    expect(toPlain(imported[0]!.state)).toMatchObject({ ...none, ...form });
    const driver = createDriver(provider, "conn3x_file");
    const read = await driver.read(imported[0]!);
    expect(toPlain(read.state)).toMatchObject({ ...none, ...form });
    const { ino } = statSync(path);
    const body = "content" in form || "content_base64" in form ? form : { source: path };
    const applied = await driver.apply(read, { path, ...body, ssh });
    expect(applied.decision.action).toBe("source" in body ? "update" : "none");
    expect(statSync(path).ino).toBe(ino);
  });

  test("X1: attributes differences to the import until the first apply", async () => {
    const path = join(host.root, "imported");
    writeFileSync(path, "found\n");
    const { imported } = await provider.importResource("conn3x_file", buildImportId(path));
    const driver = createDriver(provider, "conn3x_file");
    const applied = await driver.apply(await driver.read(imported[0]!), { path, content: "wanted\n", ssh });
    const changed = { kind: "config", paths: [[{ attribute: "content" }]] };
    expect(applied.decision.reasons).toEqual([{ ...changed, imported: true }]);
    const edited = await driver.plan(await driver.read(applied), { path, content: "edited\n", ssh });
    expect(edited.decision.reasons).toEqual([changed]);
  });

  test.each<[string, () => string, string]>([
    ["file", () => buildImportId(join(host.root, "missing")), "Cannot import non-existent object"],
    ["file", () => buildImportId(host.root), "Cannot import non-existent object"],
    ["service", () => buildImportId("/nosuch"), "Cannot import non-existent object"],
    ["file", () => "web1:/etc/motd", "Invalid import ID"],
    ["file", () => "web/web9:/etc/motd", "Invalid import ID"],
    ["file", () => "secret/web1:/etc/motd", "Invalid import ID"],
    ["file", () => `here/one:${join(host.root, "missing")}`, "Cannot import non-existent object"],
    ["service", () => buildImportId("/a b"), "Invalid import ID"],
    ["file", () => "ssh://web1:99999/etc/motd", "Invalid import ID"],
    ["command", () => buildImportId("/x"), "Resource type does not support import"],
    ["service_action", () => buildImportId("/web"), "Resource type does not support import"],
    ["file", () => "ssh://$(id)@127.0.0.1:1/etc/motd", "Invalid import ID"],
    ["file", () => "ssh://a;id/etc/motd", "Invalid import ID"],
    ["file", () => "ssh://127.0.0.1:1/etc/motd", "Host is unreachable"],
  ])("rejects an import of %s: %s", async (kind, id, summary) => {
    const { imported, diagnostics } = await provider.importResource(`conn3x_${kind}`, id());
    expect(imported).toEqual([]);
    expect(diagnostics).toMatchObject([{ severity: "error", summary }]);
  });

  test.each([
    ["file", "/no/such/file", "PATH."],
    ["service", "/a b", "NAME or ~USER/NAME."],
    // These are the IDs that the state shows, which differ from the import IDs.
    ["authorized_key", "/~alice/.ssh/authorized_keys:0123abcd", "USER/KEY"],
    ["known_host", "/etc/ssh/ssh_known_hosts:git.example.com", "NAME or USER/NAME."],
    ["ssh_config_option", "/etc/ssh/ssh_config:*:compression", "HOST/KEYWORD or"],
    ["mysql_grant", "/shop@localhost on orders.*", "USER@HOST/DATABASE/TABLE"],
    ["postgresql_grant", "/shop on database orders", "ROLE/DATABASE/ON"],
  ])("%s: the error for %s shows the expected ID format", async (kind, identity, form) => {
    for (const id of [buildImportId(identity), identity]) {
      const { diagnostics } = await provider.importResource(`conn3x_${kind}`, id);
      expect(diagnostics[0]?.detail).toContain(
        `For ${kind}, the part of the import ID after the host is ${form}`,
      );
    }
  });
});
