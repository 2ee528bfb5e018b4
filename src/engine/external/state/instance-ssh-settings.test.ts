/** Tests that the configuration determines the login for reading a stored object. */
import { describe, expect, test } from "vitest";
import { compileFiles } from "../../../compiler/testing/compile-files.ts";
import { providerSchema } from "../../../core/create-provider.ts";
import { SourceFile } from "../../../diagnostics/source.ts";
import { kinds } from "../../../resources/index.ts";
import { getPath } from "../../../values/nested-values.ts";
import { at } from "../../../values/path.ts";
import { fromPlain, type PlainObject } from "../../../values/plain-data.ts";
import { schemaType } from "../../../values/schema/schema.ts";
import { loadKnownConfiguration } from "../plan/static-configuration.ts";
import { createReadLoginResolver } from "./instance-ssh-settings.ts";
import type { EngineStateInstance } from "./state-instances.ts";

const circuit = `
circuit "web" {
  hosts = {
    web1 = { address = "10.0.1.5", host_key = "ssh-ed25519 new" }
    web2 = { address = terraform_data.machine.output }
    new3 = "10.0.1.7"
  }
  ssh {
    user = "deploy"
  }
  moved {
    from = host.web3
    to   = host.new3
  }
  step "note" {
    file {
      path = "/srv/note"
    }
  }
  handler "again" {
    command {
      run = "true"
    }
  }
}
resource "conn3x_file" "counted" {
  path  = "/srv/counted"
  ssh = {
    address = "10.0.1.9"
    user    = "new"
  }
}
`;
const { loaded } = loadKnownConfiguration(
  compileFiles([new SourceFile("main.circuit.hcl", circuit)], { kinds, directory: "." }),
  [],
);

/**
 * Resolves the login for an instance that is stored with the given `ssh` settings. Returns undefined if the stored
 * login applies.
 */
function resolveLogin(address: string, ssh: PlainObject, isDestroy = false) {
  const [, resource, , key] = /^(.*?)(\["?(.*?)"?\])?$/.exec(address)!;
  const [type, name] = resource!.split(".") as [string, string];
  const stored: EngineStateInstance = {
    provider: "",
    resource: resource!,
    type,
    name,
    key: key === undefined ? undefined : /^\d+$/.test(key) ? Number(key) : key,
    schemaVersion: 0,
    attributes: "{}",
    sensitivePaths: "[]",
    private: new Uint8Array(),
  };
  const object = fromPlain({ ssh: { bastion: [], ...ssh } }, schemaType(providerSchema.resources.get(type)!));
  const found = createReadLoginResolver(loaded, isDestroy)([stored])(stored, object);
  if (found === undefined) return undefined;
  const setting = (name: string) => getPath(found.login, at(name))?.data ?? undefined;
  const reported = found.moved === undefined ? {} : { moved: found.moved.summary };
  return { address: setting("address"), user: setting("user"), host_key: setting("host_key"), ...reported };
}

describe("the login for a stored object", () => {
  const web1 = { address: "10.0.1.5", user: "deploy", host_key: "ssh-ed25519 new" };

  test("is the stored login if it matches the configuration", () => {
    expect(resolveLogin('conn3x_file.web__note["web1"]', web1)).toBeUndefined();
  });

  test.each([
    ["key", { ...web1, host_key: "ssh-ed25519 old" }],
    ["user", { ...web1, user: "root" }],
    ["port", { ...web1, host_key: "ssh-ed25519 old", port: 22 }],
  ])("is the configured login if the stored %s differs", (_, stored) => {
    expect(resolveLogin('conn3x_file.web__note["web1"]', stored)).toEqual(web1);
  });

  test("is the host's login in the circuit if the step is no longer configured", () => {
    const stored = { ...web1, host_key: "ssh-ed25519 old" };
    expect(resolveLogin('conn3x_file.web__gone["web1"]', stored)).toEqual(web1);
  });

  test("is the stored login if the host is no longer configured or its address is unknown", () => {
    const stored = { ...web1, address: "10.0.9.9", host_key: "ssh-ed25519 old" };
    for (const address of ['web__note["web9"]', 'web__note["web2"]', 'db__note["web1"]', "elsewhere"])
      expect(resolveLogin(`conn3x_file.${address}`, stored)).toBeUndefined();
  });

  test("is the login of a renamed host with the same address", () => {
    const stored = { ...web1, host_key: "ssh-ed25519 old" };
    expect(resolveLogin('conn3x_file.web__note["web9"]', stored)).toEqual(web1);
    expect(resolveLogin('conn3x_file.db__note["web1"]', stored)).toBeUndefined();
  });

  test("uses the host's new address and includes a warning", () => {
    const stored = { ...web1, address: "10.0.1.4" };
    const moved = "Host address changed";
    expect(resolveLogin('conn3x_file.web__note["web1"]', stored)).toEqual({ ...web1, moved });
    // Handlers leave no objects on the old host, so they need no warning.
    expect(resolveLogin('conn3x_command_action.web__again["web1"]', stored)).toEqual(web1);
    // In destroy mode, an object is deleted at the address where it was created.
    expect(resolveLogin('conn3x_file.web__note["web1"]', stored, true)).toBeUndefined();
  });

  test("follows a moved host and a removed count argument", () => {
    const stored = { address: "10.0.1.7", user: "old" };
    expect(resolveLogin('conn3x_file.web__note["web3"]', stored)).toMatchObject({ user: "deploy" });
    const counted = { address: "10.0.1.9", user: "old" };
    expect(resolveLogin("conn3x_file.counted[0]", counted)).toMatchObject({ user: "new" });
  });
});
