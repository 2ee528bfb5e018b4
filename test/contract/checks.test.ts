/**
 * U4: every kind rejects values that have the right type but are invalid. Validation names the setting and does not
 * contact any host. Unknown values are accepted.
 */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { createProvider } from "../../src/core/create-provider.ts";
import { unavailableSetting } from "../../src/host/login/unavailable-setting.ts";
import { kinds } from "../../src/resources/index.ts";
import { getPath } from "../../src/values/nested-values.ts";
import { formatPath } from "../../src/values/path.ts";
import {
  fromPlain,
  isPlainObject,
  type Plain,
  type PlainObject,
  toPlain,
} from "../../src/values/plain-data.ts";
import { type BlockSchema, schemaType } from "../../src/values/schema/schema.ts";
import { Unknown } from "../../src/values/value.ts";
import { bundleProgram, type Program } from "../support/program.ts";
import { contracts } from "./kinds.ts";
import { invalidRollbacks } from "./shared-cases.ts";

/** A provider that fails the test if it tries to connect to a host. */
const provider = createProvider({
  sessions: {
    session: () => {
      throw new Error("Validation must not open a session.");
    },
    close: async () => undefined,
  },
});

/** Settings that are invalid for both a host and a bastion, each with the name that the error reports. */
const invalidLoginSettings: readonly [PlainObject, string][] = [
  [{ user: "$(id)" }, "user"],
  [{ host_key_algorithms: "ssh-ed25519,,x" }, "host_key_algorithms"],
  [{ kex_algorithms: "curve25519-sha256," }, "kex_algorithms"],
  [{ ciphers: "aes256-ctr aes128-ctr" }, "ciphers"],
  [{ macs: "no such mac" }, "macs"],
  [{ pubkey_accepted_algorithms: "ssh ed25519" }, "pubkey_accepted_algorithms"],
  [{ required_rsa_size: 100 }, "required_rsa_size"],
  [{ known_hosts_file: unavailableSetting("it is refused") }, "known_hosts_file"],
];

/** Invalid `ssh` blocks that every kind must reject, each with the path that the error reports. */
const invalidSshBlocks: readonly [PlainObject, string][] = [
  ...invalidLoginSettings.map(([login, name]): [PlainObject, string] => [login, `ssh.${name}`]),
  ...invalidLoginSettings.map(([login, name]): [PlainObject, string] => [
    { bastion: [{ address: "b", ...login }] },
    `ssh.bastion[0].${name}`,
  ]),
  [{ address: "" }, "ssh.address"],
  [{ port: 0 }, "ssh.port"],
  [{ port: 70000 }, "ssh.port"],
  [{ host_key_checking: "maybe" }, "ssh.host_key_checking"],
  [{ connect_timeout: -1 }, "ssh.connect_timeout"],
  [{ retries: -1 }, "ssh.retries"],
  [{ command_timeout: -1 }, "ssh.command_timeout"],
  [{ keepalive: -1 }, "ssh.keepalive"],
  [{ trusted_users: ["a:b"] }, "ssh.trusted_users"],
  [{ trusted_groups: ["a:b"] }, "ssh.trusted_groups"],
  [{ become_method: "magic" }, "ssh.become_method"],
  [{ exec_command: [""] }, "ssh.exec_command"],
  [{ transport: "pigeon" }, "ssh.transport"],
  [{ ssh_config_file: unavailableSetting("it is refused") }, "ssh.ssh_config_file"],
  [{ proxy_command: unavailableSetting("it is refused") }, "ssh.proxy_command"],
  [{ proxy_jump: "one,two three" }, "ssh.proxy_jump"],
  [{ proxy_jump: "one:70000" }, "ssh.proxy_jump"],
  [{ bastion: [{ address: "" }] }, "ssh.bastion[0].address"],
  [{ bastion: [{ address: "b", port: 0 }] }, "ssh.bastion[0].port"],
  [{ bastion: [{ address: "b", host_key_checking: "x" }] }, "ssh.bastion[0].host_key_checking"],
];

/** Returns the object with all of its omitted settings set to null. */
function fillWithNulls(schema: BlockSchema, given: PlainObject): PlainObject {
  const attributes = Object.keys(schema.attributes).map((name) => [name, given[name] ?? null]);
  const blocks = Object.entries(schema.blocks).map(([name, block]): [string, Plain] => {
    const value = given[name] ?? null;
    if (block.repeated) {
      const elements = Array.isArray(value) ? value.filter(isPlainObject) : [];
      return [name, elements.map((element) => fillWithNulls(block, element))];
    }
    return [name, isPlainObject(value) ? fillWithNulls(block, value) : value];
  });
  return Object.fromEntries([...attributes, ...blocks]);
}

function findInvalidPaths(type: string, settings: PlainObject) {
  const { schema } = kinds.get(type)!;
  const config = fromPlain(
    fillWithNulls(schema, { ...contracts.get(type)!.valid, ...settings }),
    schemaType(schema),
  );
  return provider
    .validateResourceConfig(type, config)
    .filter(({ severity }) => severity === "error")
    .map(({ attribute }) => formatPath(attribute ?? []));
}

/** Returns all strings in a value, including object keys. */
function collectStrings(value: Plain): readonly string[] {
  if (typeof value === "string") return [value];
  if (Array.isArray(value)) return value.flatMap((element: Plain) => collectStrings(element));
  return isPlainObject(value)
    ? Object.entries(value).flatMap(([key, inner]) => [key, ...collectStrings(inner)])
    : [];
}

/** Returns the paths of all settings that have a `check` function, without list indexes. */
const listValidatedSettings = (schema: BlockSchema, at = ""): readonly string[] => [
  ...Object.entries(schema.attributes).flatMap(([name, { check }]) =>
    check === undefined ? [] : [`${at}${name}`],
  ),
  ...Object.entries(schema.blocks).flatMap(([name, block]) => listValidatedSettings(block, `${at}${name}.`)),
];

/** Places the invalid settings of each handler that can serve as a check into a `check` or `verify` block. */
const listInvalidVerifications = ({ blocks }: BlockSchema, block: string) =>
  Object.entries(blocks[block]?.blocks ?? {}).flatMap(([name, { attributes }]) => {
    const { valid, invalid } = contracts.get(`conn3x_${name}_action`)!;
    return invalid
      .filter(([settings]) => Object.keys(settings).every((setting) => setting in attributes))
      .map(([settings, path]): [PlainObject, string] => [
        { [block]: [{ [name]: [{ ...valid, ...settings }] }] },
        `${block}[0].${name}[0].${path}`,
      ]);
  });

describe.each([...kinds.keys()])("%s", (type) => {
  const ownRows = [
    ...contracts.get(type)!.invalid,
    ...("rollback_timeout" in kinds.get(type)!.schema.attributes ? invalidRollbacks : []),
    ...["check", "verify"].flatMap((block) => listInvalidVerifications(kinds.get(type)!.schema, block)),
  ];
  const sshRows = invalidSshBlocks.map(([ssh, path]): [PlainObject, string] => [
    { ssh: { address: "h", ...ssh } },
    path,
  ]);
  // All kinds share the ssh block, so one kind runs all of its rows.
  const rows = [...ownRows, ...(type === "conn3x_file" ? sshRows : sshRows.slice(0, 1))];

  test("accepts valid settings", () => {
    expect(findInvalidPaths(type, {})).toEqual([]);
    expect(findInvalidPaths(type, { ssh: { address: "h", port: 22 } })).toEqual([]);
  });

  test.each(rows)("U4: rejects %j", (settings, path) =>
    expect(findInvalidPaths(type, settings)).toContain(path),
  );

  test.each(rows)("omits the values of %j from the redacted error message", (settings) => {
    const { schema } = kinds.get(type)!;
    const config = fromPlain(
      fillWithNulls(schema, { ...contracts.get(type)!.valid, ...settings }),
      schemaType(schema),
    );
    for (const { detail, withoutValues = detail, attribute = [] } of provider.validateResourceConfig(
      type,
      config,
    )) {
      const wrongs = collectStrings(toPlain(getPath(config, attribute)!)).filter((text) => text.length > 1);
      for (const text of wrongs) expect(withoutValues).not.toContain(text);
    }
  });

  test("has an invalid test value for every validated setting", () => {
    const named = new Set([...ownRows, ...sshRows].map(([, path]) => path.replace(/\[\d+\]/g, "")));
    expect(listValidatedSettings(kinds.get(type)!.schema).filter((path) => !named.has(path))).toEqual([]);
  });

  test("accepts unknown values", () => {
    const { schema } = kinds.get(type)!;
    const names = Object.keys(schema.attributes).filter((name) => !schema.attributes[name]!.computed);
    for (const name of names) {
      const group = schema.attributes[name]!.oneOf;
      const others = Object.entries(contracts.get(type)!.valid).filter(
        ([other]) => group === undefined || schema.attributes[other]!.oneOf !== group,
      );
      const settings = { ...fillWithNulls(schema, {}), ...Object.fromEntries(others), [name]: new Unknown() };
      const config = fromPlain(settings, schemaType(schema));
      const diagnostics = provider.validateResourceConfig(type, config);
      expect(
        diagnostics.filter(({ severity }) => severity === "error").map(({ detail }) => `${name}: ${detail}`),
      ).toEqual([]);
    }
  });
});

describe("the CLI", () => {
  let program: Program;
  let server: Server;
  let directory: string;
  let connections = 0;
  beforeAll(async () => {
    program = await bundleProgram();
    directory = mkdtempSync(join(tmpdir(), "conn3x-checks-"));
    server = createServer((socket) => {
      connections++;
      socket.destroy();
    });
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  });
  afterAll(() => {
    server.close();
    rmSync(directory, { recursive: true });
  });

  const steps = {
    mode: 'file {\n      path = "/a"\n      content = "x"\n      mode = "999"\n    }',
    port: "wait_for {\n      port = 0\n    }",
    path: 'directory {\n      path = "relative"\n    }',
    masked: 'service {\n      name = "x"\n      masked = true\n      running = true\n    }',
    line: 'line {\n      path = "/a"\n      regexp = "a"\n    }',
  };

  test.each(Object.entries(steps))(
    "U4: rejects an invalid %s without connecting to the host",
    async (name, step) => {
      const { port } = server.address() as { readonly port: number };
      // Planning this valid step would connect to the host, so validation must fail first.
      const fine = 'step "fine" {\n    file {\n      path = "/fine"\n      content = "x"\n    }\n  }';
      writeFileSync(
        join(directory, "main.circuit.hcl"),
        `circuit "web" {\n  hosts = { web1 = { address = "127.0.0.1", port = ${port} } }\n  ${fine}\n  step "wrong" {\n    ${step}\n  }\n}\n`,
      );
      for (const args of [["validate"], ["plan"], ["apply", "-auto-approve"]]) {
        const { status, stderr, stdout } = await program.run(args, { cwd: directory });
        expect([args[0], status, connections]).toEqual([args[0], 1, 0]);
        expect(stdout + stderr).toContain(name);
        expect(stderr).toContain('step "wrong"');
      }
    },
  );
});
