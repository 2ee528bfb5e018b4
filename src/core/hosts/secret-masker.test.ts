/**
 * Tests that the provider's diagnostics contain none of the secrets from its requests, even if a program on the host
 * prints them. External engines display diagnostics unchanged and cannot mask them.
 */

import { describe, expect, test } from "vitest";
import { contracts } from "../../../test/contract/kinds.ts";
import { providerBlock } from "../../host/login/index.ts";
import { HostError, type Session, type SessionPool } from "../../host/ssh/index.ts";
import { kinds } from "../../resources/index.ts";
import { fromPlain, type PlainObject } from "../../values/plain-data.ts";
import { schemaType } from "../../values/schema/schema.ts";
import { nullValue } from "../../values/value.ts";
import { createProvider } from "../create-provider.ts";
import { scriptedSession } from "../testing/session.ts";
import { operationError } from "./host-diagnostics.ts";
import { createSecretMasker } from "./secret-masker.ts";

/** One secret for each type of setting that the provider treats as sensitive. */
const secrets = {
  password: "login-HUSH's",
  passphrase: "phrase HUSH\nof two lines",
  become: "become-HUSH",
  circuit: "circuit-HUSH",
  stdin: 'stdin-"HUSH"',
  environment: "env-HUSH",
  content: "content-HUSH\nsecond-HUSH",
};
/** A secret that is too short to be masked in diagnostics about other objects. */
const shortSecret = "HUS4";
const leakedOutput = Object.values(secrets).join(" and ");

/** Creates a session pool in which every program fails and prints all secrets. */
function leakingSessions(fails: "status" | "connection"): SessionPool {
  const answer = { status: 3, stdout: Buffer.from(leakedOutput), stderr: Buffer.from(leakedOutput) };
  const leak = async () => {
    if (fails === "connection")
      throw new HostError("unreachable", "web1", `the proxy command said ${leakedOutput}`);
    return answer;
  };
  const session: Session = {
    ...scriptedSession(),
    query: leak,
    mutate: leak,
    run: leak,
    put: async ({ path }) => {
      throw new HostError("invalid", "web1", `${path} did not pass: ${leakedOutput}`);
    },
  };
  return {
    session: () => session,
    warnings: () => [],
    close: async () => undefined,
  } as unknown as SessionPool;
}

const ssh = { address: "web1", password: secrets.password, become_password: secrets.become };
const settings: Readonly<Record<string, PlainObject>> = {
  conn3x_file: { path: "/etc/x", secret_content: secrets.content, validate: "check %s" },
  conn3x_command: {
    run: "x",
    stdin: secrets.stdin,
    secret_environment: { A: secrets.environment, B: shortSecret },
  },
  conn3x_command_action: { run: "x", stdin: secrets.stdin, secret_environment: { A: secrets.environment } },
  conn3x_ansible: { role: "./none", secret_vars: { a: secrets.environment } },
  conn3x_directory: { path: "/srv/x" },
  conn3x_link: { path: "/srv/x", target: "/y" },
  conn3x_line: { path: "/etc/x", line: "x" },
  conn3x_package: { name: "x" },
  conn3x_service: { name: "x", running: true },
  conn3x_service_action: { name: "x", action: "reload" },
  conn3x_wait_for_action: { command: "x", timeout: 1, interval: 1 },
  conn3x_wait_for: { command: "x", timeout: 1, interval: 1 },
  conn3x_reboot: {},
  conn3x_facts: {},
};

/** Builds a complete object of a resource type, with null for each setting that is not given. */
function buildObject(type: string, set: PlainObject): PlainObject {
  const { attributes, blocks } = kinds.get(type)!.schema;
  const none = Object.keys(attributes).map((name) => [name, null]);
  const empty = Object.entries(blocks).map(([name, { repeated }]) => [name, repeated ? [] : null]);
  const login = Object.fromEntries(
    [...Object.keys(blocks.ssh!.attributes), ...Object.keys(blocks.ssh!.blocks)].map((name) => [
      name,
      blocks.ssh!.blocks[name]?.repeated ? [] : null,
    ]),
  );
  return { ...Object.fromEntries([...none, ...empty]), ...set, ssh: { ...login, ...ssh } };
}

const expectNoSecrets = (answers: readonly { readonly summary: string; readonly detail: string }[]) => {
  const text = answers.map(({ summary, detail }) => `${summary}\n${detail}`).join("\n");
  for (const part of Object.values(secrets).flatMap((secret) => secret.split("\n")))
    expect(text).not.toContain(part);
  return text;
};

describe.each(["status", "connection"] as const)("when programs fail with a %s error", (fails) => {
  test("masks a short secret in diagnostics about its own object", () => {
    const provider = createProvider({ sessions: leakingSessions(fails) });
    const { schema } = kinds.get("conn3x_command")!;
    const config = fromPlain(
      buildObject("conn3x_command", { run: "x", creates: shortSecret, stdin: shortSecret }),
      schemaType(schema),
    );
    const output = JSON.stringify(provider.validateResourceConfig("conn3x_command", config));
    expect(output).toContain("must be an absolute path");
    expect(output).not.toContain(shortSecret);
  });

  test.each([...kinds.keys()])("reveals no secret in the diagnostics of %s", async (type) => {
    const { schema } = kinds.get(type)!;
    const provider = createProvider({ sessions: leakingSessions(fails) });
    const block = Object.fromEntries(
      [...Object.keys(providerBlock.attributes), ...Object.keys(providerBlock.blocks)].map((name) => [
        name,
        null,
      ]),
    );
    provider.configure(
      fromPlain(
        { ...block, circuit_logins: { a: { password: secrets.circuit } } },
        schemaType(providerBlock),
      ),
    );
    // The secrets of other resources must be masked too.
    for (const other of ["conn3x_file", "conn3x_command"]) {
      const { schema: theirs } = kinds.get(other)!;
      const passphrase = { passphrase: secrets.passphrase };
      const object = buildObject(other, settings[other]!);
      const value = { ...object, ssh: { ...(object.ssh as PlainObject), ...passphrase } };
      provider.validateResourceConfig(other, fromPlain(value, schemaType(theirs)));
    }
    const config = fromPlain(
      buildObject(type, {
        ...(settings[type] ?? contracts.get(type)!.valid),
        ...("stdin" in schema.attributes ? settings.conn3x_command : {}),
      }),
      schemaType(schema),
    );
    const nothing = nullValue(schemaType(schema));
    const none = new Uint8Array();
    const plan = await provider.planResource({ type, prior: nothing, priorPrivate: none, config } as never);
    const apply = await provider.applyResource({
      type,
      prior: nothing,
      priorPrivate: none,
      config,
      planned: plan.planned,
      plannedPrivate: plan.private,
    } as never);
    const read = await provider.readResource({ type, current: config, private: none } as never);
    const end = await provider.applyResource({
      type,
      prior: config,
      priorPrivate: none,
      config: nothing,
      planned: nothing,
      plannedPrivate: none,
    } as never);
    const text = expectNoSecrets([
      ...plan.diagnostics,
      ...apply.diagnostics,
      ...read.diagnostics,
      ...end.diagnostics,
    ]);
    expect(text).not.toContain("bug in Conn3x");
    // An assertion and the record of a maintenance block do not connect.
    if (fails === "connection" && !["conn3x_assert", "conn3x_maintenance_action"].includes(type))
      expect(text).toContain("(sensitive value)");
  });
});

test("masks a secret in the short reason of a failed operation", () => {
  const error = operationError({
    host: "web1",
    purpose: `add ${secrets.become}`,
    status: 1,
    output: [],
    advice: [],
  });
  const [masked] = createSecretMasker({}).hide([error], [secrets.become]);
  expect(masked!.shortReason).toMatch(/^could not add .* \(exit status 1\)$/);
  expect(JSON.stringify(masked)).not.toContain(secrets.become);
});

test.each(["\u001b", "␛"])("masks a secret that is split by colour codes that start with %j", (esc) => {
  const detail = `${esc}[01;31m${esc}[Kcorrect${esc}[m${esc}[K-horse-battery`;
  const error = { severity: "error", code: "operation-failed", summary: "Failed", detail } as const;
  const [masked] = createSecretMasker({}).hide([error], ["correct-horse-battery"]);
  expect(masked!.detail).toBe(`${esc}[01;31m${esc}[K(sensitive value)`);
});
