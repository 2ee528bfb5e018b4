/**
 * Tests that all kinds give the same hints before an apply. Users and groups in settings are looked up on the host, and
 * the error for a path that starts with `~` suggests an absolute path.
 */
import { describe, expect, test } from "vitest";
import { listRequirements } from "../../src/resources/framework/requirements/check-requirement.ts";
import { kinds } from "../../src/resources/index.ts";
import type { Plain, PlainObject } from "../../src/values/plain-data.ts";
import { showValues } from "../../src/values/schema/schema.ts";
import { contracts } from "./kinds.ts";

const steps = [...kinds.values()].filter((kind) => kind.role === "step");
const settings = steps.flatMap((kind) =>
  Object.entries(kind.schema.attributes)
    .filter(([, { required, optional }]) => required || optional)
    .map(([name, attribute]) => ({ kind, name, attribute, title: `${kind.name}.${name}` })),
);

describe("looks up the user or group on the host", () => {
  const lists = /^(users|groups|members)$/;
  const accounts = /^((create_|key_)?(owner|group)|user|crontab|run_as|domain)$/;
  /** The accounts of these kinds belong to a database or a container image, not to the host. */
  const others = /^(postgresql_|mysql_|container$)/;

  test.each(
    settings.filter(({ kind, name }) => (accounts.test(name) || lists.test(name)) && !others.test(kind.name)),
  )("$title", ({ kind, name }) => {
    const unset = Object.keys(kind.schema.attributes).map((one): [string, Plain] => [one, null]);
    const object: PlainObject = {
      ...Object.fromEntries(unset),
      ...contracts.get(kind.type)!.valid,
      ...(name.startsWith("create_") && { create: true }),
      // Only a command runs as the user.
      ...(kind.name === "wait_for" && { port: null, command: "true" }),
      [name]: lists.test(name) ? ["misspelt"] : "misspelt",
    };
    expect(listRequirements(kind, object, new Map())).toContainEqual(
      expect.objectContaining({ name: "misspelt", setting: name }),
    );
  });
});

describe("suggests an absolute path instead of ~", () => {
  const paths = /^(.*_path|path|cwd|home|creates|target|directory|host_source|unix_socket|.*_file)$/;

  const isOnHost = ({ name, attribute }: (typeof settings)[number]) =>
    paths.test(name) && !attribute.localInputs;

  test.each(settings.filter(isOnHost))("$title", ({ attribute }) => {
    const check = attribute.check as (value: Plain, show: typeof showValues) => string | undefined;
    expect(check("~ann/x", showValues)).toContain('such as "/home/ann/x"');
  });
});
