import { describe, expect, test } from "vitest";
import { sshBlock } from "../../host/login/index.ts";
import type { SshLoginSettings } from "../../host/ssh/login/login.ts";
import { fromPlain, type PlainObject } from "../../values/plain-data.ts";
import { schemaType } from "../../values/schema/schema.ts";
import { mapOf, stringType } from "../../values/type.ts";
import { Unknown } from "../../values/value.ts";
import { loginFromBlocks } from "./resolve-ssh-settings.ts";

const block = (settings: PlainObject) => fromPlain(settings, schemaType(sshBlock));

describe("loginFromBlocks", () => {
  test.each<[PlainObject, string]>([
    [{ address: "web1" }, "web1"],
    [{ address: "web1", port: 22 }, "web1"],
    [{ address: "127.0.0.1", port: 2201 }, "127.0.0.1:2201"],
    [{ address: "::1", port: 2201 }, "[::1]:2201"],
    [{ address: "::1" }, "::1"],
  ])("labels the host of %j as %s", (settings, host) => {
    expect(loginFromBlocks(block(settings))).toMatchObject({ host, address: settings.address });
  });

  test("lets later blocks override the settings that they set", () => {
    const login = loginFromBlocks(
      block({ address: "a", user: "one", port: 2201 }),
      undefined,
      block({ user: "two" }),
    );
    expect(login).toMatchObject({ address: "a", user: "two", port: 2201 });
  });

  const gate = { address: "gate", user: "jump", port: 2222 };

  test("keeps the order and the settings of bastions", () => {
    const login = loginFromBlocks(
      block({ address: "a", bastion: [gate, { address: "second", host_key: "k" }] }),
    );
    expect(login).toMatchObject({ bastions: [gate, { address: "second", hostKey: "k" }] });
    expect(Object.keys((login as SshLoginSettings).bastions![1]!)).toEqual(["address", "hostKey"]);
  });

  test("replaces the entire jump path if a later block sets one", () => {
    const outer = block({ address: "a", bastion: [gate, gate] });
    const inner = (settings: PlainObject) => loginFromBlocks(outer, block(settings)) as SshLoginSettings;
    expect(inner({ bastion: [{ address: "other" }] }).bastions).toEqual([{ address: "other" }]);
    expect(inner({ proxy_jump: "none" })).toMatchObject({ proxyJump: "none" });
    expect(inner({ proxy_jump: "none" }).bastions).toBeUndefined();
    expect(inner({ bastion: [], user: "x" }).bastions).toHaveLength(2);
    expect(loginFromBlocks(block({ proxy_command: "c" }), outer)).not.toHaveProperty("proxyCommand");
  });

  test("merges bastion secrets that are supplied separately", () => {
    const entry = fromPlain(
      { password: "p", "bastion/1/password": "q", "bastion/1/passphrase": null },
      mapOf(stringType),
    );
    const login = loginFromBlocks(entry, block({ address: "a", bastion: [gate, { address: "second" }] }));
    expect(login).toMatchObject({ password: "p", bastions: [gate, { address: "second", password: "q" }] });
  });

  test("reports a login with unknown bastions as unknown", () => {
    const problem = { problem: expect.stringContaining("known only after apply"), unknown: true };
    expect(loginFromBlocks(block({ address: "a", bastion: new Unknown() }))).toMatchObject(problem);
    expect(loginFromBlocks(block({ address: "a", bastion: [{ address: new Unknown() }] }))).toMatchObject(
      problem,
    );
  });

  test.each([
    [{}, "No address"],
    [{ address: "a", user: new Unknown() }, "known only after apply"],
  ] as const)("reports a problem for %j: %s", (settings, problem) => {
    expect(loginFromBlocks(block(settings))).toMatchObject({ problem: expect.stringContaining(problem) });
  });
});
