import { describe, expect, test } from "vitest";
import { providerSchema } from "../../core/create-provider.ts";
import { fromPlain, type PlainObject, toPlain } from "../../values/plain-data.ts";
import { schemaType } from "../../values/schema/schema.ts";
import { DiagnosticCollector } from "../evaluate/diagnostic-collector.ts";
import { loadForEvaluation } from "../evaluate/load-configuration.ts";
import { createFunctions } from "../evaluate/names/functions.ts";
import { getInstanceSubject } from "../evaluate/resources/instance-identity.ts";
import { parseTestConfiguration } from "../testing/configuration.ts";
import { createLoginLookup } from "./ssh-settings-lookup.ts";

const text = `resource "conn3x_file" "web__kept" {
  for_each = { h1 = "192.0.2.1", h2 = "192.0.2.2" }
  path     = "/kept"
  content  = ""
  ssh = {
    address          = each.value
    private_key_file = "renewed"
    become           = true
  }
}`;

function loadLogins() {
  const planTime = new Date();
  const problems = new DiagnosticCollector();
  const functions = createFunctions(".", { planTime });
  const configuration = parseTestConfiguration(text);
  const loaded = loadForEvaluation(
    { configuration, schema: providerSchema, variables: [], functions, planTime },
    problems,
  );
  expect(problems.all).toEqual([]);
  return createLoginLookup(loaded);
}

describe("the login for an instance that was removed from the configuration", () => {
  const stored = (ssh: PlainObject) =>
    fromPlain(
      { path: "/gone", ssh: { private_key_file: "old", ...ssh } },
      schemaType(providerSchema.resources.get("conn3x_file")!),
    );
  const loginForRemoved = (address: string, key: string, ssh: PlainObject) => {
    const login = loadLogins().forRemovedInstance(getInstanceSubject(undefined, address, key), stored(ssh));
    return login === undefined ? undefined : (toPlain(login) as PlainObject);
  };

  test("uses the login of another step on the same host with the stored become settings", () => {
    expect(
      loginForRemoved("conn3x_file.web__gone", "h2", { address: "192.0.2.2", become: false }),
    ).toMatchObject({
      address: "192.0.2.2",
      private_key_file: "renewed",
      become: false,
    });
    expect(loginForRemoved("conn3x_file.web__gone", "h1/key", { address: "192.0.2.1" })).toMatchObject({
      private_key_file: "renewed",
      become: null,
    });
  });

  test.each([
    ["a host that is not configured", "conn3x_file.web__gone", "h3", "192.0.2.3"],
    ["a host whose address has changed", "conn3x_file.web__gone", "h1", "192.0.2.9"],
    ["an instance of another circuit", "conn3x_file.db__gone", "h1", "192.0.2.1"],
    ["a resource outside any circuit", "conn3x_file.gone", "h1", "192.0.2.1"],
  ])("is undefined for %s", (_, address, key, endpoint) => {
    expect(loginForRemoved(address, key, { address: endpoint })).toBeUndefined();
  });
});
