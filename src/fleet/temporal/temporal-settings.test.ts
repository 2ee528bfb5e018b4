import { describe, expect, test } from "vitest";
import type { Configuration } from "../../compiler/index.ts";
import { omitTemporalVariables, readTemporalSettings } from "./temporal-settings.ts";

const configuration = {
  fleet: { temporal: { address: "temporal:7233", namespace: "operations" } },
} as Configuration;
const read = (environment: NodeJS.ProcessEnv) => readTemporalSettings(configuration, environment);

describe("readTemporalSettings", () => {
  test("uses the temporal block without TLS by default", () => {
    expect(read({})).toEqual({
      namespace: "operations",
      connection: { address: "temporal:7233", tls: false },
    });
  });

  test("prefers the environment to the block", () => {
    expect(read({ TEMPORAL_ADDRESS: "proxy:443", TEMPORAL_NAMESPACE: "test" })).toMatchObject({
      namespace: "test",
      connection: { address: "proxy:443" },
    });
  });

  test("enables TLS for an API key unless TEMPORAL_TLS disables it", () => {
    expect(read({ TEMPORAL_API_KEY: "key\n" }).connection).toMatchObject({ apiKey: "key", tls: {} });
    expect(read({ TEMPORAL_API_KEY: "key", TEMPORAL_TLS: "false" }).connection.tls).toBe(false);
  });

  test.each([
    [{ TEMPORAL_TLS_CLIENT_CERT_DATA: "certificate" }, "needs a certificate and its key"],
    [{ TEMPORAL_TLS: "yes" }, "must be true or false"],
    [{ TEMPORAL_API_KEY: "hunter2", CONN3X_TEMPORAL_API_KEY_FILE: "file" }, "Unset one of them"],
    [{ CONN3X_TEMPORAL_API_KEY_FILE: "hunter2" }, "Could not read the file"],
  ])("rejects %j without quoting a value", (environment, message) => {
    expect(() => read(environment)).toThrow(message);
    expect(() => read(environment)).not.toThrow("hunter2");
  });

  test("suggests -local if there is no address", () => {
    expect(() => readTemporalSettings({ fleet: {} } as Configuration, {})).toThrow("-local");
  });
});

test("omitTemporalVariables removes the credentials for Temporal", () => {
  expect(
    omitTemporalVariables({ TEMPORAL_API_KEY: "a", CONN3X_TEMPORAL_API_KEY_FILE: "b", PATH: "c" }),
  ).toEqual({ PATH: "c" });
});
